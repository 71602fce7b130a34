package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/composition/observe"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/predict"
)

// An Answer of the function about the objects as they are.
type Answer struct {
	Conditions []v1.Condition
	// Desired are the roles that should exist.
	Desired []string
	// Status that the function would write.
	Status map[string]any
	Ready  bool
	// Image is the verdict on the image of a single-node Chroma. Nil: its spec is invalid.
	Image *reconcile.ImageVerdict
}

// Condition of a type; its fields are empty when there is none.
func (a *Answer) Condition(kind string) v1.Condition {
	if a == nil {
		return v1.Condition{}
	}
	return Find(a.Conditions, kind)
}

// Ask the function what it decides about the object as it is or, with a change, as it would be. Nothing is written, and the
// function's own network checks are off.
func (v *View) Ask(ctx context.Context, client *cluster.Client, change func(xr *unstructured.Unstructured) error) (*Answer, error) {
	return v.askAbout(ctx, client, change, everything)
}

// AskAboutImage is Ask for the verdict on the image alone. If the user may read only the Chroma, the function judges by its status.
func (v *View) AskAboutImage(ctx context.Context, client *cluster.Client, change func(xr *unstructured.Unstructured) error) (*Answer, error) {
	return v.askAbout(ctx, client, change, onlyImage)
}

// AskAboutAgent is Ask for a decision that needs the agent. Only the function knows its own image, so that of the running agent stands in.
func (v *View) AskAboutAgent(ctx context.Context, client *cluster.Client, change func(xr *unstructured.Unstructured) error) (*Answer, error) {
	return v.askAbout(ctx, client, change, withAgent)
}

// A subject of a question to the function.
type subject int

const (
	everything subject = iota
	onlyImage
	withAgent
)

func (v *View) askAbout(ctx context.Context, client *cluster.Client, change func(*unstructured.Unstructured) error, about subject) (*Answer, error) {
	environment := settings.Environment{ChecksDisabled: true}
	switch {
	case v.xrError != nil:
		return nil, fmt.Errorf("cannot ask the function: %w", v.xrError)
	case v.XR == nil:
		return nil, errors.New("cannot ask the function: Crossplane has not created the composite yet")
	}
	if v.function == nil {
		// It reads the definitions of the API when it is created, which is worth doing once.
		function, err := composition.New(logging.NewNopLogger(), environment, func() time.Time { return v.Now })
		if err != nil {
			return nil, fmt.Errorf("cannot ask the function: %w", err)
		}
		v.function = function
	}
	request, err := v.request(change, environment)
	if err != nil {
		return nil, fmt.Errorf("cannot ask the function: %w", err)
	}
	if assumed := v.assumedPolicy(ctx, client); assumed != nil {
		request.Observed[chroma.RoleNetworkPolicy] = assumed
	}
	agent := &request.Settings.Agent
	if about == withAgent && agent.Unavailable() {
		agent.Image, _ = agentOf(v.Pod)["image"].(string)
	}
	result, err := predict.Prediction{
		Decide: v.function.Decide, Source: v.source(client, about),
		Enough: func(result reconcile.Result) bool { return about == onlyImage && result.Image != nil },
	}.Run(ctx, request)
	if err != nil {
		return nil, fmt.Errorf("cannot ask the function: %w", err)
	}
	if agent.Unavailable() && !agent.Disabled { // Only the function in the cluster can say that it has no agent.
		result.Conditions = slices.DeleteFunc(result.Conditions, func(c reconcile.Condition) bool {
			return c.Reason == finding.RestoreNeedsAgent || c.Reason == finding.GatewayNeedsAgent
		})
	}
	// The Pods of a restore and of the steps depend on the agent's image, which only the function in the cluster knows.
	result.Conditions = slices.DeleteFunc(result.Conditions, func(c reconcile.Condition) bool {
		needsImage := c.Type == finding.DataRestored || c.Type == finding.ContinuousBackupReady
		return needsImage && c.Message != ConditionOf(v.XR, string(c.Type)).Message
	})
	result.Conditions = slices.DeleteFunc(result.Conditions, func(c reconcile.Condition) bool { // The plugin reads no composed Secrets.
		stored := finding.Reason(ConditionOf(v.XR, string(c.Type)).Reason)
		return stored == finding.ClientSecretTaken || stored == finding.ClientSecretRefused
	})
	if ConditionOf(v.XR, string(finding.BackupReady)).Reason == string(finding.BackupCannotStart) {
		result.Conditions = slices.DeleteFunc(result.Conditions, func(c reconcile.Condition) bool {
			return c.Type == finding.BackupReady && c.Reason != finding.BackupCannotStart // The plugin reads no Jobs.
		})
	}
	return answerOf(result)
}

func (v *View) request(change func(*unstructured.Unstructured) error, environment settings.Environment) (reconcile.Request, error) {
	xr := v.XR.DeepCopy()
	if change != nil {
		if err := change(xr); err != nil {
			return reconcile.Request{}, err
		}
	}
	with, err := settings.Parse(v.Input(), environment)
	if err != nil {
		return reconcile.Request{}, err
	}
	if xr, err = asSent(xr); err != nil {
		return reconcile.Request{}, err
	}
	request := observe.New(xr, with, v.Now)
	for role, object := range v.Observed {
		request.Observed[role], err = asSent(object)
		if err != nil {
			return reconcile.Request{}, err
		}
	}
	return request, nil
}

// source reads the objects that the function asks for from the API server.
func (v *View) source(client *cluster.Client, about subject) predict.Source {
	return func(ctx context.Context, name string, wanted reconcile.Requirement) ([]*unstructured.Unstructured, error) {
		kind := schema.FromAPIVersionAndKind(wanted.APIVersion, wanted.Kind)
		assumed := []*unstructured.Unstructured{untyped.New(kind, wanted.Namespace, wanted.Name, nil)}
		if name == backup.AskJobs { // They only explain a condition, which is not worth another permission.
			return nil, nil
		}
		if name == reconcile.AskPolicies {
			return v.otherPolicies(ctx, client)
		}
		if name == reconcile.AskRepository { // The plugin does not read the credentials of the backups.
			if ConditionOf(v.XR, string(finding.BackupReady)).Reason == string(finding.BackupNeedsSecret) {
				return nil, nil
			}
			return assumed, nil
		}
		objects, err := v.ask(ctx, client, kind, wanted.Namespace, wanted.Name, labels.Set(wanted.Labels).String())
		switch forbidden := apierrors.IsForbidden(err); {
		case forbidden && v.SingleNode() && (kind == cluster.Secret() || kind == cluster.ServiceAccount()):
			v.SecretAssumed = v.SecretAssumed || kind == cluster.Secret() // The function reads only the name.
			return assumed, nil
		case forbidden && name == chroma.RoleNetworkPolicy: // The status says that there is none: see assumedPolicy.
			return nil, nil
		case forbidden && name == backup.AskAccount:
			return assumed, nil
		case forbidden && kind == cluster.Node() && wanted.Name != "":
			return v.inferNode(wanted.Name), nil
		case forbidden && about == onlyImage:
			return nil, nil
		case forbidden && wanted.Namespace == "":
			return nil, fmt.Errorf("%w. %s", err, adviceOnRole)
		case err != nil:
			return nil, err
		}
		for i := range objects {
			objects[i], err = asSent(objects[i])
			if err != nil {
				return nil, err
			}
		}
		return objects, nil
	}
}

// asSent copies an object as Crossplane sends it: all numbers are float64.
func asSent(object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	out := &unstructured.Unstructured{}
	return out, convert(object.Object, &out.Object)
}

func convert(from, into any) error {
	text, err := json.Marshal(from)
	if err == nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		return fmt.Errorf("cannot convert an object: %w", err)
	}
	return nil
}

func answerOf(result reconcile.Result) (*Answer, error) {
	out := &Answer{Ready: result.Ready, Image: result.Image}
	for _, resource := range result.Resources {
		out.Desired = append(out.Desired, resource.Role)
	}
	slices.Sort(out.Desired)
	for _, c := range result.Conditions {
		out.Conditions = append(out.Conditions,
			v1.Condition{Type: string(c.Type), Status: string(c.Status), Reason: string(c.Reason), Message: c.Message, Finding: c.Finding})
	}
	return out, convert(result.Status, &out.Status)
}
