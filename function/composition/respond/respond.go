// Package respond encodes the result of a reconciliation as a RunFunctionResponse.
package respond

import (
	"fmt"
	"maps"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// To a request with a result. Desired resources of earlier steps of the pipeline are kept.
func To(req *fnv1.RunFunctionRequest, to reconcile.Request, result reconcile.Result) (*fnv1.RunFunctionResponse, error) {
	target := fnv1.Target_TARGET_COMPOSITE
	if to.ClaimBacked {
		target = fnv1.Target_TARGET_COMPOSITE_AND_CLAIM
	}
	// The response shares the desired state with the request, which must not change.
	desired := make(map[string]*fnv1.Resource, len(result.Resources)+len(req.GetDesired().GetResources()))
	maps.Copy(desired, req.GetDesired().GetResources())
	for _, object := range result.Resources {
		manifest, err := toStruct(object.Manifest)
		if err != nil {
			return nil, fmt.Errorf("cannot encode the composed resource %q: %w", object.Role, err)
		}
		prune(manifest)
		desired[object.Role] = &fnv1.Resource{Resource: manifest, Ready: ready(object.Ready)}
	}

	status, err := toStruct(map[string]any{"status": result.Status})
	if err != nil {
		return nil, fmt.Errorf("cannot encode the status: %w", err)
	}
	// Crossplane requires the kind beside the status.
	status.Fields["apiVersion"] = structpb.NewStringValue(to.XR.GetAPIVersion())
	status.Fields["kind"] = structpb.NewStringValue(to.XR.GetKind())
	if version := to.XR.GetResourceVersion(); version != "" && sameReferences(to.XR, desired, req.GetObserved().GetResources()) {
		metadata := &structpb.Struct{Fields: map[string]*structpb.Value{"resourceVersion": structpb.NewStringValue(version)}}
		status.Fields["metadata"] = structpb.NewStructValue(metadata)
	}
	rsp := &fnv1.RunFunctionResponse{
		Meta:         &fnv1.ResponseMeta{Tag: req.GetMeta().GetTag(), Ttl: durationpb.New(result.TTL)},
		Context:      req.GetContext(),
		Desired:      &fnv1.State{Composite: &fnv1.Resource{Resource: status, Ready: ready(result.Ready)}, Resources: desired},
		Requirements: requirements(to, result),
	}
	statuses := map[metav1.ConditionStatus]fnv1.Status{
		metav1.ConditionTrue: fnv1.Status_STATUS_CONDITION_TRUE, metav1.ConditionFalse: fnv1.Status_STATUS_CONDITION_FALSE,
		metav1.ConditionUnknown: fnv1.Status_STATUS_CONDITION_UNKNOWN,
	}
	for _, condition := range result.Conditions {
		rsp.Conditions = append(rsp.Conditions, &fnv1.Condition{
			Type: string(condition.Type), Status: statuses[condition.Status], Reason: string(condition.Reason),
			Message: &condition.Message, Target: target.Enum(),
		})
	}
	for _, event := range result.Events {
		severity := fnv1.Severity_SEVERITY_NORMAL
		if event.Warning {
			severity = fnv1.Severity_SEVERITY_WARNING
		}
		name := string(event.Reason)
		rsp.Results = append(rsp.Results, &fnv1.Result{Severity: severity, Message: event.Message, Reason: &name, Target: target.Enum()})
	}
	return rsp, nil
}

// Fatal response to a request that cannot be read.
func Fatal(req *fnv1.RunFunctionRequest, err error) *fnv1.RunFunctionResponse {
	return &fnv1.RunFunctionResponse{
		Meta: &fnv1.ResponseMeta{Tag: req.GetMeta().GetTag()}, Context: req.GetContext(), Desired: req.GetDesired(),
		Results: []*fnv1.Result{{Severity: fnv1.Severity_SEVERITY_FATAL, Message: err.Error(), Target: fnv1.Target_TARGET_COMPOSITE.Enum()}},
	}
}

// sameReferences says whether Crossplane leaves its references to composed resources unchanged. Then the composite still has the
// observed resourceVersion when Crossplane writes the status. If Crossplane's cache is out of date, it would restore old
// conditions. With the resourceVersion in the response, the API server refuses this write. References can also name resources
// that do not exist: a Pod that was deleted, or that the API server refused.
func sameReferences(xr *unstructured.Unstructured, desired, observed map[string]*fnv1.Resource) bool {
	return len(reconcile.References(xr)) == len(observed) && maps.EqualFunc(desired, observed, func(_, _ *fnv1.Resource) bool { return true })
}

// requirements of the next call, nil without any.
func requirements(to reconcile.Request, result reconcile.Result) *fnv1.Requirements {
	if len(result.Requirements) == 0 && !result.AskSchema {
		return nil
	}
	out := &fnv1.Requirements{Resources: make(map[string]*fnv1.ResourceSelector, len(result.Requirements))}
	for name, requirement := range result.Requirements {
		out.Resources[name] = selector(requirement)
	}
	if result.AskSchema {
		out.Schemas = map[string]*fnv1.SchemaSelector{reconcile.AskSchema: {ApiVersion: to.XR.GetAPIVersion(), Kind: to.XR.GetKind()}}
	}
	return out
}

func ready(is bool) fnv1.Ready {
	if is {
		return fnv1.Ready_READY_TRUE
	}
	return fnv1.Ready_READY_FALSE
}

func selector(requirement reconcile.Requirement) *fnv1.ResourceSelector {
	out := &fnv1.ResourceSelector{ApiVersion: requirement.APIVersion, Kind: requirement.Kind}
	if requirement.Namespace != "" {
		out.Namespace = &requirement.Namespace
	}
	if requirement.Name != "" {
		out.Match = &fnv1.ResourceSelector_MatchName{MatchName: requirement.Name}
		return out
	}
	out.Match = &fnv1.ResourceSelector_MatchLabels{MatchLabels: &fnv1.MatchLabels{Labels: requirement.Labels}}
	return out
}

// toStruct encodes an apply configuration, a status or a map. Apply configurations have only the fields that are set.
func toStruct(value any) (*structpb.Struct, error) {
	plain, ok := value.(map[string]any)
	if !ok {
		var err error
		if plain, err = runtime.DefaultUnstructuredConverter.ToUnstructured(value); err != nil {
			return nil, fmt.Errorf("cannot convert it: %w", err)
		}
	}
	return structpb.NewStruct(plain) //nolint:wrapcheck // The caller says what cannot be encoded.
}

// prune nulls: the types of Kubernetes encode an empty creationTimestamp in every Pod template.
func prune(manifest *structpb.Struct) {
	fields := manifest.GetFields()
	for key, value := range fields {
		if _, isNull := value.GetKind().(*structpb.Value_NullValue); isNull {
			delete(fields, key)
			continue
		}
		if nested := value.GetStructValue(); nested != nil {
			prune(nested)
		}
	}
}
