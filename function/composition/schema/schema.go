// Package schema removes the status fields that the CompositeResourceDefinition on the cluster does not declare.
//
// A new function can run before the new definitions are installed. The API server refuses the whole status because of one
// undeclared field. The function asks for the schema only after such a refusal, because the schema is large.
package schema

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Fit the status of a result to the definition: ask for the schema if it may lack fields, and leave these out.
func Fit(request reconcile.Request, result reconcile.Result) (reconcile.Result, error) {
	wrapped, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&struct {
		Status any `json:"status"`
	}{result.Status})
	if err != nil {
		return reconcile.Result{}, fmt.Errorf("cannot encode the status: %w", err)
	}
	status := wrapped["status"]
	result.Status = status // Encoded once.
	before := protocol.ConditionOf(request.XR, string(finding.DefinitionCurrent))
	older := before.Type != "" && before.Reason != string(finding.StatusDeclared)
	// The result differs between the calls of a reconciliation. A question that came and went would cost a call each time.
	hasAsked := request.Schema != nil && request.Required[askDefinition].Answered
	if !older && !hasAsked && !needsSchema(request, result) {
		return result, nil
	}
	requirements := map[string]reconcile.Requirement{askDefinition: definitionOf(request.XR)}
	maps.Copy(requirements, result.Requirements)
	result.AskSchema, result.Requirements = true, requirements
	inEffect := schemaInEffect(request)
	if inEffect == nil {
		return result, nil
	}
	found := fit(status, inEffect)
	if declared := found.Level() == finding.Good; older || !declared {
		result.Conditions = append(slices.Clone(result.Conditions), protocol.Condition(finding.DefinitionCurrent, protocol.Status(declared), found))
	}
	return result, nil
}

// fit a status in place, and say what is left out.
//
// Without one field of the version record, all of it is left out: an incomplete record never equals the one on the PVC,
// and both would be written forever. Without a record, the running server stays and no other is started.
func fit(status any, schema map[string]any) finding.Finding {
	properties, _ := schema["properties"].(map[string]any)
	declared, ok := properties["status"].(map[string]any)
	if !ok {
		return finding.New(finding.StatusDeclared, nil) // It is the schema of another kind.
	}
	withDeclaredNames(status, declared)
	left := leaveOut(status, declared, "status")
	record := ledger.StatusFields()
	if slices.ContainsFunc(left, func(path string) bool { return slices.Contains(record, fieldOf(path)) }) {
		content, _ := status.(map[string]any)
		for _, field := range record {
			if _, written := content[field]; written {
				delete(content, field)
				left = append(left, "status."+field)
			}
		}
	}
	if len(left) == 0 {
		return finding.New(finding.StatusDeclared, nil)
	}
	slices.Sort(left)
	return finding.New(finding.DefinitionOlder, finding.Facts{"fields": strings.Join(slices.Compact(left), ", ")})
}

// fieldOf the status that a path lies in.
func fieldOf(path string) string {
	field, _, _ := strings.Cut(strings.TrimPrefix(path, "status."), ".")
	return strings.TrimSuffix(field, "[]")
}

// leaveOut what a schema does not declare, and return the paths.
func leaveOut(value any, schema map[string]any, path string) []string {
	if preserve, _ := schema["x-kubernetes-preserve-unknown-fields"].(bool); preserve {
		return nil
	}
	switch v := value.(type) {
	case map[string]any:
		return leaveOutOfMap(v, schema, path)
	case []any:
		items, ok := schema["items"].(map[string]any)
		if !ok {
			return nil
		}
		var left []string
		for _, item := range v {
			left = append(left, leaveOut(item, items, path+"[]")...)
		}
		return left
	}
	return nil
}

func leaveOutOfMap(value, schema map[string]any, path string) []string {
	properties, _ := schema["properties"].(map[string]any)
	further, open := schema["additionalProperties"].(map[string]any)
	var left []string
	for key, item := range value {
		declared, ok := properties[key].(map[string]any)
		_, isList := item.([]any)
		switch {
		case ok && isList && declared["type"] == "object": // The API server would refuse the other type.
			delete(value, key)
			left = append(left, path+"."+key)
		case ok:
			left = append(left, leaveOut(item, declared, path+"."+key)...)
		case open:
			left = append(left, leaveOut(item, further, path+"[]")...)
		case schema["additionalProperties"] == true:
		default:
			delete(value, key)
			left = append(left, path+"."+key)
		}
	}
	return left
}
