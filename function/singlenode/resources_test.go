package singlenode

import (
	"os"
	"slices"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestRowsOfResourcesTakeEffect(t *testing.T) {
	for _, row := range composedResources() {
		if !slices.Contains([]finding.ConditionType{"", finding.ServerReady, finding.BackupReady, finding.GatewayReady}, row.condition) {
			t.Errorf("%s: the function reports no conflict or refusal in the condition %s", row.role, row.condition)
		}
		if row.refusal != "" && (row.content == nil || row.condition == "") {
			t.Errorf("%s: the refusal %s needs a content and a condition", row.role, row.refusal)
		}
	}
}

func TestAdmissionPolicyCoversResources(t *testing.T) {
	const file, name = "../../package/cluster/admission.yaml", "chroma-objects"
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
	for _, row := range composedResources() {
		resource, _ := meta.UnsafeGuessKindToResource(schema.FromAPIVersionAndKind(row.apiVersion, row.kind))
		if !slices.ContainsFunc(rules, func(rule admissionv1.NamedRuleWithOperations) bool {
			return slices.Contains(rule.APIGroups, resource.Group) && slices.Contains(rule.Resources, resource.Resource)
		}) {
			t.Errorf("add %s to the policy %s in %s", resource.GroupResource(), name, file)
		}
	}
}
