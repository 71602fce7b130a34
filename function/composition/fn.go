// Package composition answers the calls of Crossplane.
package composition

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/composition/observe"
	"github.com/function-chroma/function-chroma/function/composition/respond"
	"github.com/function-chroma/function-chroma/function/composition/schema"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/singlenode"
	"github.com/function-chroma/function-chroma/function/decider/vald/config"
	"github.com/function-chroma/function-chroma/function/decider/vald/lifecycle"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/quantity"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// Function composes Chroma and Vald. The same request at the same time gives the same response.
type Function struct {
	fnv1.UnimplementedFunctionRunnerServiceServer

	log         logging.Logger
	environment settings.Environment
	defaults    definition.Defaults
	now         func() time.Time
	// seed lasts as long as the process, so that a repeated request gets the same tokens.
	seed     []byte
	checker  Checker
	readFile func(path string) ([]byte, error)
}

// Checker of the Postgres and the bucket of a distributed Chroma. It never blocks a call for long: a check can be pending.
type Checker func(ctx context.Context, request reconcile.Request, targets distributed.Targets) distributed.Checks

// New function.
func New(log logging.Logger, environment settings.Environment, now func() time.Time) (*Function, error) {
	defaults, err := definition.NewDefaults()
	if err != nil {
		return nil, fmt.Errorf("cannot read the definitions of the API: %w", err)
	}
	return &Function{log: log, environment: environment, defaults: defaults, now: now, seed: []byte(rand.Text() + rand.Text())}, nil
}

// CheckWith sets what checks Postgres and the bucket. Without it, all checks stay pending.
func (f *Function) CheckWith(checker Checker) { f.checker = checker }

// ReadWith sets how the function reads the file of Vald's default template. Without it, no file is read.
func (f *Function) ReadWith(readFile func(path string) ([]byte, error)) { f.readFile = readFile }

// RunFunction answers one call. After a Fatal result Crossplane changes nothing and writes no status, so it is only for
// requests that cannot be read.
func (f *Function) RunFunction(ctx context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	return f.RunWith(ctx, req, f.Decide), nil
}

// A Decider computes the result of a request.
type Decider func(context.Context, reconcile.Request) (reconcile.Result, error)

// RunWith answers one call with another Decider. The plugin's simulation wraps Decide, to answer its questions and see its findings.
func (f *Function) RunWith(ctx context.Context, req *fnv1.RunFunctionRequest, decide Decider) *fnv1.RunFunctionResponse {
	log := f.log.WithValues("tag", req.GetMeta().GetTag())
	rsp, err := f.run(ctx, req, decide)
	if err != nil {
		log.Info("Cannot answer", "error", err.Error())
		return respond.Fatal(req, err)
	}
	log.Debug("Answered", "resources", len(rsp.GetDesired().GetResources()))
	return rsp
}

func (f *Function) run(ctx context.Context, req *fnv1.RunFunctionRequest, decide Decider) (*fnv1.RunFunctionResponse, error) {
	with, err := settings.Parse(req.GetInput().AsMap(), f.environment)
	if err != nil {
		return nil, err
	}
	request, err := observe.Request(req, with, f.now())
	if err != nil {
		return nil, err
	}
	request.Seed = f.seed
	result, err := decide(ctx, request)
	if err != nil {
		return nil, err
	}
	if result, err = schema.Fit(request, result); err != nil {
		return nil, err
	}
	return respond.To(req, request, result)
}

// Decide about plain values. The plugin calls it, because findings are not part of the response.
func (f *Function) Decide(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	// An XR lacks defaults when crossplane render sends it, or when it is older than a field.
	f.defaults.Default(request.XR.Object)
	gvk := request.XR.GroupVersionKind()
	switch {
	case gvk.Group == vald.Group && gvk.Kind == vald.Kind:
		return f.decideVald(request)
	case gvk.Group == chroma.Group && (gvk.Kind == chroma.Kind || gvk.Kind == chroma.KindXChroma):
		if err := quantity.Check(request.XR.Object["spec"], "spec"); err != nil {
			return reconcile.Result{}, fmt.Errorf("cannot read %s %q: %w", gvk.Kind, request.XR.GetName(), err)
		}
		if mode, _, _ := unstructured.NestedString(request.XR.Object, "spec", "mode"); mode == string(chroma.ModeDistributed) {
			return distributed.Decide(request, f.check(ctx, request))
		}
		return singlenode.Decide(request)
	}
	return reconcile.Result{}, fmt.Errorf("cannot compose %s: this function composes Chroma and ValdOperatorRelease", gvk)
}

func (f *Function) decideVald(request reconcile.Request) (reconcile.Result, error) {
	if f.readFile != nil {
		var err error
		vald := &request.Settings.Vald
		vald.DefaultTemplateFile, err = config.ReadTemplate(vald.Config, vald.Environment, f.readFile)
		if err != nil {
			return reconcile.Result{}, err
		}
	}
	return lifecycle.Decide(request)
}

// check the Postgres and the bucket of a distributed Chroma.
func (f *Function) check(ctx context.Context, request reconcile.Request) distributed.Checks {
	targets, ok := distributed.Ask(request)
	if !ok || f.checker == nil {
		return distributed.Checks{}
	}
	return f.checker(ctx, request, targets)
}
