package singlenode

import (
	"os"
	"slices"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// withAllFeatures returns a Chroma that wants every composed resource of today's release.
func withAllFeatures(t *testing.T) (assessment, feature.Table) {
	t.Helper()
	xr := &unstructured.Unstructured{}
	const text = `{kind: Chroma, spec: {storage: {size: 1Gi}, gateway: {}, backup: {schedule: "@daily", continuous: {}},
  access: {clients: [{name: app}], allowFrom: [{podSelector: {}}]}}, status: {restore: {id: a, replacement: BackingUp}}}`
	if err := yaml.Unmarshal([]byte(text), &xr.Object); err != nil {
		t.Fatal(err)
	}
	w, err := observe(reconcile.Request{XR: xr, Name: "demo", Namespace: "default", Seed: []byte("seed")})
	if err != nil {
		t.Fatal(err)
	}
	return assessment{world: w, blueprint: blueprint{spec: &w.chroma.Spec}, volume: pvc.Volume{UID: "pvc"}}, w.table()
}

func TestEachRefusalHasContent(t *testing.T) {
	a, table := withAllFeatures(t)
	for _, row := range table {
		if row.Refusal != "" && (!row.Wanted || a.contents()[row.Role] == "") {
			t.Errorf("%s: the refusal %s needs a content, and withAllFeatures must want the resource", row.Role, row.Refusal)
		}
	}
}

func TestAdmissionPolicyCoversResources(t *testing.T) {
	const file, name = "../../../package/cluster/admission.yaml", "chroma-objects"
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var rules []admissionv1.NamedRuleWithOperations
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		if !strings.Contains(document, "\n  name: "+name+"\n") {
			continue
		}
		var policy admissionv1.ValidatingAdmissionPolicy
		if err := yaml.Unmarshal([]byte(document), &policy); err != nil {
			t.Fatal(err)
		}
		if policy.Spec.MatchConstraints != nil {
			rules = append(rules, policy.Spec.MatchConstraints.ResourceRules...)
		}
	}
	_, table := withAllFeatures(t)
	for _, row := range table {
		resource, _ := meta.UnsafeGuessKindToResource(schema.FromAPIVersionAndKind(row.APIVersion, row.Kind))
		if !slices.ContainsFunc(rules, func(rule admissionv1.NamedRuleWithOperations) bool {
			return slices.Contains(rule.APIGroups, resource.Group) && slices.Contains(rule.Resources, resource.Resource)
		}) {
			t.Errorf("add %s to the policy %s in %s", resource.GroupResource(), name, file)
		}
	}
}
