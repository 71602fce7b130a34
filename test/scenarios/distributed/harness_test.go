// Package distributed_test drives a distributed Chroma in a simulated cluster with Pods: an oracle checks each reconciliation
// and each write.
package distributed_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/function-sdk-go/logging"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/workloads"
)

const (
	namespace = simulator.Namespace
	name      = "demo"
	rival     = "rival"
	older     = "93652ec"
	newer     = "52ce844"
	mirror    = "mirror.example.com/chroma"

	password  = "a-password-of-postgres"
	secretKey = "a-key-of-the-bucket"
)

func kindChroma() schema.GroupVersionKind { return v1alpha1.GroupVersionKind() }
func kindSecret() schema.GroupVersionKind { return store.Kind("v1", "Secret") }
func kindPod() schema.GroupVersionKind    { return store.Kind("v1", "Pod") }
func kindJob() schema.GroupVersionKind    { return store.Kind("batch/v1", "Job") }
func kindObject() schema.GroupVersionKind {
	return store.Kind("kubernetes.m.crossplane.io/v1alpha1", "Object")
}
func kindMemberList() schema.GroupVersionKind { return store.Kind("chroma.cluster/v1", "MemberList") }

// A mistake of a mutant: in its request, or in its response.
type mistake struct {
	request  func(*fnv1.RunFunctionRequest)
	response func(*fnv1.RunFunctionRequest, *fnv1.RunFunctionResponse)
}

// A system is a simulated cluster with a distributed Chroma in it.
type system struct {
	*simulator.Cluster
	*faults.Faults
	*workloads.Workloads

	function simulator.Function
	mistake  mistake
	oracle   *oracle
	// spec of the Chroma, spec.distributed.
	spec map[string]any
	// more has other fields of the spec.
	more map[string]any
	// checks of Postgres and the bucket.
	checks distributed.Checks
	// storage says whether the work queue has its storage when it starts.
	storage bool
	passes  []*simulator.Reconciliation
	// brief tests do not watch the system for twenty minutes after it gets ready.
	brief bool
	// rounds of half a minute in which the system must get ready after all faults end.
	rounds int
	// writes of Crossplane.
	writes int
	// asked counts the calls of the function.
	asked int
}

// failure is how a violation ends a test, or the run of a mutant.
type failure interface {
	Fatalf(format string, args ...any)
}

func newSystem(t failure, seed uint64, made mistake) *system {
	s := &system{mistake: made, storage: true, rounds: 40, spec: map[string]any{
		"version":       older,
		"postgres":      map[string]any{"host": "postgres", "credentialsSecret": map[string]any{"name": "pg"}},
		"objectStorage": map[string]any{"s3": map[string]any{"endpoint": "http://10.0.0.1:9000", "credentialsSecret": map[string]any{"name": "s3"}}},
	}}
	s.oracle = newOracle(t, s)
	s.fix()
	allowed := image.DefaultRepositories()
	for _, of := range image.DefaultRepositories() {
		if _, repository, found := strings.Cut(of, "docker.io/chromadb/"); found {
			allowed = append(allowed, mirror+"/"+repository)
		}
	}
	function, err := composition.New(logging.NewNopLogger(), settings.Environment{AllowedImages: allowed}, func() time.Time { return s.Now() })
	if err != nil {
		t.Fatalf("%v", err)
	}
	function.CheckWith(s.check)
	s.function = function
	input, err := structpb.NewStruct(map[string]any{
		"apiVersion": "chroma.fn.crossplane.io/v1beta1", "kind": "Input",
		"agent": map[string]any{"image": "registry.example.org/function-chroma:v1.0.0"},
	})
	if err != nil {
		t.Fatalf("%v", err)
	}
	s.Cluster, err = simulator.New(simulator.Config{
		Seed: seed, Crossplane: crossplane.New(lineOf(seed)), Nodes: []string{"node-1", "node-2"},
		Composites: []simulator.Composite{{Kind: kindChroma(), Function: s, Input: input}},
		Changed:    s.changed, Called: s.askAgain, Reconciled: s.passed,
	})
	if err != nil {
		t.Fatalf("%v", err)
	}
	s.Faults, s.Workloads = faults.Of(s.Cluster), workloads.Add(s.Cluster)
	s.secrets(password)
	return s
}

// lineOf Crossplane for a seed. The stories have the seed 1, and the oldest line.
func lineOf(seed uint64) crossplane.Line {
	return crossplane.Lines()[(seed+1)%uint64(len(crossplane.Lines()))]
}

// RunFunction with the mistake of a mutant.
func (s *system) RunFunction(ctx context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	shown := req
	if s.mistake.request != nil {
		shown = proto.CloneOf(req)
		s.mistake.request(shown)
	}
	rsp, err := s.function.RunFunction(ctx, shown)
	if err == nil && s.mistake.response != nil {
		s.mistake.response(req, rsp)
	}
	return rsp, err
}

// askAgain repeats some calls with the whole request, as the plugin would make them. The response must be the same.
func (s *system) askAgain(call simulator.Call) {
	if s.asked++; call.Err != nil || s.asked%64 != 0 || s.mistake.request != nil || s.mistake.response != nil {
		return
	}
	got, err := s.function.RunFunction(context.Background(), call.Request)
	if err != nil {
		s.oracle.t.Fatalf("%v", err)
	}
	if !proto.Equal(call.Response, got) {
		s.oracle.t.Fatalf("the whole request has another answer: %s", cmp.Diff(call.Response, got, protocmp.Transform()))
	}
}

// check gives the results for the targets.
func (s *system) check(_ context.Context, _ reconcile.Request, targets distributed.Targets) distributed.Checks {
	answers := s.checks
	if targets.Postgres == nil {
		answers.Postgres, answers.Revision = finding.Finding{}, ""
	} else if answers.Postgres.Reason == finding.CheckPassed && answers.Database == "" {
		answers.Database = "1/" + targets.Postgres.Database // One server, whatever name it has.
	}
	if targets.ObjectStorage == nil {
		answers.ObjectStorage = finding.Finding{}
	}
	return answers
}

func (s *system) changed(change store.Change) {
	if s.Cluster == nil {
		return // The cluster is still being created.
	}
	if change.Actor == simulator.ActorCrossplane {
		s.writes++
	}
	// A work queue that starts without its storage never gets ready. Only the function restarts it.
	if pod := change.After; !s.storage && change.Outcome == store.OutcomeCreated && pod.GetKind() == "Pod" && pod.GetLabels()["app"] == "work-queue-service" {
		s.SetSilent(namespace, pod.GetName())
	}
	s.oracle.changed(change)
}

func (s *system) passed(p *simulator.Reconciliation) {
	if s.passes = append(s.passes, p); len(s.passes) > 8 {
		s.passes = s.passes[1:]
	}
	s.oracle.passed(p)
}

// fix lets Postgres and the bucket work again.
func (s *system) fix() {
	good := finding.Finding{Reason: finding.CheckPassed}
	s.checks, s.storage = distributed.Checks{Postgres: good, ObjectStorage: good, Revision: "20250101000000"}, true
}

func (s *system) secrets(postgres string) {
	s.secret("pg", map[string]string{"username": "chroma", "password": postgres})
	s.secret("pg-2", map[string]string{"username": "chroma", "password": postgres})
	s.secret("s3", map[string]string{"accessKeyId": "AKIA", "secretAccessKey": secretKey})
}

func (s *system) secret(called string, values map[string]string) {
	data := map[string]any{}
	for key, value := range values {
		data[key] = base64.StdEncoding.EncodeToString([]byte(value))
	}
	of := &unstructured.Unstructured{Object: map[string]any{"data": data}}
	of.SetGroupVersionKind(kindSecret())
	of.SetNamespace(namespace)
	of.SetName(called)
	s.must(s.Apply(of))
}

// apply the Chroma with its current spec, unless one of this name is being deleted.
func (s *system) apply(called string) {
	if live := s.Get(kindChroma(), namespace, called); live != nil && live.GetDeletionTimestamp() != nil {
		return
	}
	spec := map[string]any{"mode": "distributed", "distributed": s.spec}
	maps.Copy(spec, s.more)
	raw, err := json.Marshal(map[string]any{
		"apiVersion": kindChroma().GroupVersion().String(), "kind": kindChroma().Kind,
		"metadata": map[string]any{"name": called, "namespace": namespace},
		"spec":     spec,
	})
	s.must(err)
	of := &unstructured.Unstructured{}
	s.must(of.UnmarshalJSON(raw))
	s.must(s.Apply(of))
}

// create the Chroma in a version, and let it get ready.
func (s *system) create(version string) {
	s.spec["version"] = version
	s.apply(name)
	s.Advance(2 * time.Minute)
}

func (s *system) delete(called string) {
	if s.Get(kindChroma(), namespace, called) != nil {
		s.must(s.Delete(kindChroma(), namespace, called, metav1.DeletePropagationBackground))
	}
}

func (s *system) must(err error) {
	if err != nil {
		s.oracle.t.Fatalf("%v", err)
	}
}

// chroma in the cluster. Nil: it does not exist.
func (s *system) chroma() *unstructured.Unstructured { return s.Get(kindChroma(), namespace, name) }

func (s *system) condition(kind finding.ConditionType) (status string, because finding.Reason, message string) {
	status, why, message := simulator.Condition(s.chroma(), string(kind))
	return status, finding.Reason(why), message
}

// is says that the Chroma runs a version and is ready.
func (s *system) is(version string) bool {
	status, _, _ := s.condition("Ready")
	runs, _, _ := unstructured.NestedString(s.chroma().Object, "status", "version")
	return status == "True" && runs == version
}

// story of the last reconciliations, for the message of a failed test.
func (s *system) story() string {
	var out strings.Builder
	for _, p := range s.passes {
		fmt.Fprintf(&out, "reconciliation of %s at %s: %s %v\n", p.Composite.Name, p.At.Format("15:04:05.000"), p.Outcome, p.Err)
		if len(p.Calls) > 0 {
			for _, c := range p.Calls[len(p.Calls)-1].Response.GetConditions() {
				fmt.Fprintf(&out, "    %s=%s %s: %s\n", c.GetType(), c.GetStatus(), c.GetReason(), c.GetMessage())
			}
		}
		for _, w := range p.Writes {
			fmt.Fprintf(&out, "  %s %s %s %s %v %v\n", w.Verb, w.Outcome, w.Key, w.Subresource, w.Differences(), w.Err)
		}
	}
	if s.chroma() != nil {
		_, because, message := s.condition("ServerReady")
		_, blocked, why := s.condition("UpgradeBlocked")
		fmt.Fprintf(&out, "ServerReady: %s %s\nUpgradeBlocked: %s %s\n", because, message, blocked, why)
	}
	return out.String()
}

// fatal is a failure of a test that tells the story.
type fatal struct {
	testing.TB

	of func() string
}

func (f fatal) Fatalf(format string, args ...any) {
	f.Helper()
	f.TB.Fatalf(format+"\n%s", append(args, f.of())...)
}
