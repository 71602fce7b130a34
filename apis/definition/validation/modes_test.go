package validation

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/function-chroma/function-chroma/apis/definition"
)

// releasedSingleNodeFields are those that commit 3e111a46 accepted in mode distributed, with a value. Never add one.
var releasedSingleNodeFields = map[string]string{
	"image":                      "image: docker.io/chromadb/chroma:1.5.9",
	"product":                    "product: chroma",
	"imagePullPolicy":            "imagePullPolicy: Always",
	"pvcDeletionPolicy":          "pvcDeletionPolicy: Delete",
	"storage.size":               "storage: {size: 1Gi}",
	"storage.storageClass":       "storage: {storageClass: fast}",
	"resources.limits":           "resources: {limits: {memory: 1Gi}}",
	"resources.requests":         "resources: {requests: {memory: 1Gi}}",
	"config.maxPayloadSizeBytes": "config: {maxPayloadSizeBytes: 1}",
	"config.corsAllowOrigins":    "config: {corsAllowOrigins: ['*']}",
	"service.type":               "service: {type: NodePort}",
	"service.annotations":        "service: {annotations: {a: b}}",
	"nodeSelector":               "nodeSelector: {pool: chroma}",
	"tolerations":                "tolerations: [{operator: Exists}]",
	"priorityClassName":          "priorityClassName: high",
}

func TestDistributedAcceptsReleasedFields(t *testing.T) {
	const withoutLog = "storage: {keepLog: false}"
	cases := map[string]ruleCase{
		"KeepLogKept": {
			reason: "Commit 8ec12a0e accepted it below an existing storage, and any other change must stay possible.",
			old:    distributed("") + withoutLog, spec: distributed("frontend: {replicas: 2}") + withoutLog,
		},
		"KeepLogAdded": {
			reason: "An update is checked like a creation.",
			old:    distributed("") + "storage: {}", spec: distributed("") + withoutLog, want: "spec.storage.keepLog: Forbidden",
		},
	}
	for path, line := range releasedSingleNodeFields {
		cases[path] = ruleCase{reason: "A release accepted the field.", spec: distributed("") + line}
		cases[path+"/Added"] = ruleCase{reason: "A release accepted the change.", old: distributed(""), spec: distributed("") + line}
	}
	checkRules(t, cases)
}

// TestDistributedRefusesNewFields finds each new field of the spec that a distributed Chroma would ignore silently.
func TestDistributedRefusesNewFields(t *testing.T) {
	crd, err := definition.CustomResourceDefinition(definition.KindChroma)
	if err != nil {
		t.Fatal(err)
	}
	spec := crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]
	for _, effective := range []string{
		"mode", "distributed", "crossplane", "access", "backup", "gateway", "telemetry",
		"imagePullSecrets", "podMetadata", "serviceAccountName",
	} {
		delete(spec.Properties, effective)
	}
	var check func(path []string, node extv1.JSONSchemaProps)
	check = func(path []string, node extv1.JSONSchemaProps) {
		if _, released := releasedSingleNodeFields[strings.Join(path, ".")]; released {
			return
		}
		if len(path) > 0 && refusedInDistributed(t, path, sample(t, node)) {
			return
		}
		if len(node.Properties) == 0 {
			t.Errorf("mode distributed accepts spec.%s: add a rule to ChromaSpec that refuses it", strings.Join(path, "."))
		}
		for _, name := range slices.Sorted(maps.Keys(node.Properties)) {
			check(append(slices.Clone(path), name), node.Properties[name])
		}
	}
	check(nil, spec)
}

func refusedInDistributed(t *testing.T, path []string, value any) bool {
	t.Helper()
	object := chroma(t, "Chroma", "demo", distributed(""))
	path = append([]string{"spec"}, path...)
	if err := unstructured.SetNestedField(object, value, path...); err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(validator(t, definition.KindChroma).Validate(object, nil), func(problem *field.Error) bool {
		return problem.Field == strings.Join(path, ".") && strings.Contains(problem.Detail, "only for mode single-node")
	})
}

// sample is a value that is not the default, and has enough of the right form that the API server evaluates the rules.
func sample(t *testing.T, node extv1.JSONSchemaProps) any {
	t.Helper()
	usual := ""
	if node.Default != nil {
		usual = string(node.Default.Raw)
	}
	for _, choice := range node.Enum {
		if string(choice.Raw) != usual {
			var value any
			if err := json.Unmarshal(choice.Raw, &value); err != nil {
				t.Fatal(err)
			}
			return value
		}
	}
	switch node.Type {
	case "object":
		object := map[string]any{}
		for _, name := range node.Required {
			object[name] = sample(t, node.Properties[name])
		}
		return object
	case "array":
		return []any{sample(t, *node.Items.Schema)}
	case "boolean":
		return usual != "true"
	case "string":
		return "a"
	}
	return int64(7)
}
