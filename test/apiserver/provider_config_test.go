//go:build tools

package apiserver

import (
	"fmt"
	"testing"

	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/package/cluster"
)

// writersOfObjects are all users. The ServiceAccount core is a Crossplane with another name, and team has all permissions of Crossplane.
const writersOfObjects = `
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: objects},
 rules: [{apiGroups: [kubernetes.m.crossplane.io], resources: ["*"], verbs: ["*"]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: objects},
 roleRef: {kind: ClusterRole, name: objects}, subjects: [{kind: Group, name: "system:authenticated"}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: composites},
 rules: [{apiGroups: [chroma.chromadotnet.org], resources: [chromas, chromas/status], verbs: ["*"]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: composites}, roleRef: {kind: ClusterRole, name: composites},
 subjects: [{kind: ServiceAccount, namespace: platform, name: core}, {kind: ServiceAccount, namespace: default, name: team}]}
`

func TestOnlyCrossplaneUsesProviderConfig(t *testing.T) {
	t.Parallel()
	const (
		crossplane, renamed = "system:serviceaccount:platform:crossplane", "system:serviceaccount:platform:core"
		provider, team      = "system:serviceaccount:platform:provider-kubernetes-0a1b", "system:serviceaccount:default:team"
		elsewhere           = "system:serviceaccount:crossplane-system:crossplane"
		ours, theirs        = "{kind: ClusterProviderConfig, name: function-chroma}", "{kind: ClusterProviderConfig, name: default}"
		mayNotUse           = "Only Crossplane may use"
		mayNotChange        = "Only Crossplane may change"
	)
	s := startWith(t, append(kinds(t),
		open("kubernetes.m.crossplane.io", "v1alpha1", "ObservedObjectCollection", "observedobjectcollections", extv1.NamespaceScoped)))
	manifests, err := cluster.Render(cluster.Parameters{Namespace: "platform"})
	if err != nil {
		t.Fatal(err)
	}
	for _, object := range objectsIn(t, string(manifests.Before)) {
		if object.GetName() == "chroma-provider-config" {
			s.create(t, object)
		}
	}
	for _, object := range objectsIn(t, writersOfObjects) {
		s.create(t, object)
	}
	object := func(kind, name, config string) *unstructured.Unstructured {
		return objectsIn(t, fmt.Sprintf(`{apiVersion: kubernetes.m.crossplane.io/v1alpha1, kind: %s, metadata: {namespace: default, name: %s},
			spec: {providerConfigRef: %s, watch: false, forProvider: {manifest: {kind: PersistentVolumeClaim, metadata: {name: demo-1}}}}}`, kind, name, config))[0]
	}
	dry := []string{metav1.DryRunAll}

	// The first case is a refusal, which shows that the policy is in effect.
	for _, tc := range []struct {
		name         string
		by           *server
		kind, config string
		refusal      string
	}{
		{"User", s.as("jane"), "Object", ours, mayNotUse},
		{"Administrator", s, "Object", ours, mayNotUse},
		{"PermissionsOfCrossplane", s.as(team), "Object", ours, mayNotUse},
		{"OtherNamespace", s.as(elsewhere), "Object", ours, mayNotUse},
		{"Provider", s.as(provider), "Object", ours, mayNotUse},
		{"Collection", s.as("jane"), "ObservedObjectCollection", ours, mayNotUse},
		{"Crossplane", s.as(crossplane), "Object", ours, ""},
		{"RenamedCrossplane", s.as(renamed), "Object", ours, ""},
		{"OtherConfig", s.as("jane"), "Object", theirs, ""},
		{"NoConfig", s.as("jane"), "Object", "null", ""},
		{"ConfigOfNamespace", s.as("jane"), "Object", "{kind: ProviderConfig, name: function-chroma}", ""},
	} {
		wantRefusal(t, tc.name, tc.refusal, func() error {
			wanted := object(tc.kind, "new", tc.config)
			_, err := tc.by.of(wanted).Create(t.Context(), wanted, metav1.CreateOptions{DryRun: dry})
			return err
		})
	}

	composed, foreign := object("Object", "composed", ours), object("Object", "foreign", theirs)
	for _, existing := range []*unstructured.Unstructured{composed, foreign} {
		if _, err := s.as(crossplane).of(existing).Create(t.Context(), existing, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	const (
		otherPVC   = `{"spec": {"forProvider": {"manifest": {"metadata": {"namespace": "other"}}}}}`
		references = `{"spec": {"references": [{"patchesFrom": {"name": "a"}, "toFieldPath": "metadata.namespace"}]}}`
		finalizer  = `{"metadata": {"finalizers": ["example.org/a"]}, "spec": {"readiness": {"policy": "SuccessfulCreate"}}}`
	)
	for _, tc := range []struct {
		name, by       string
		of             *unstructured.Unstructured
		patch, refusal string
	}{
		{"Manifest", "jane", composed, otherPVC, mayNotChange},
		{"NewField", "jane", composed, references, mayNotChange},
		{"RemovedField", "jane", composed, `{"spec": {"watch": null}}`, mayNotChange},
		{"ToOurConfig", "jane", foreign, `{"spec": {"providerConfigRef": {"name": "function-chroma"}}}`, mayNotChange},
		{"FromOurConfig", "jane", composed, `{"spec": {"providerConfigRef": {"name": "default"}}}`, mayNotChange},
		{"DefaultsOfUser", "jane", composed, finalizer, mayNotChange},
		{"ManifestOfProvider", provider, composed, otherPVC, mayNotChange},
		{"ReferencesOfProvider", provider, composed, references, mayNotChange},
		{"DefaultsOfProvider", provider, composed, finalizer, ""},
		{"ManagementPolicies", "jane", composed, `{"spec": {"managementPolicies": ["Observe"]}}`, ""},
		{"Metadata", "jane", composed, `{"metadata": {"finalizers": ["example.org/a"], "labels": {"a": "b"}}}`, ""},
		{"Crossplane", crossplane, composed, otherPVC, ""},
		{"RenamedCrossplane", renamed, composed, otherPVC, ""},
		{"OtherConfig", "jane", foreign, otherPVC, ""},
	} {
		wantRefusal(t, tc.name, tc.refusal, func() error {
			_, err := s.as(tc.by).of(tc.of).Patch(t.Context(), tc.of.GetName(), types.MergePatchType, []byte(tc.patch), metav1.PatchOptions{DryRun: dry})
			return err
		})
	}
	if err := s.as("jane").of(composed).Delete(t.Context(), composed.GetName(), metav1.DeleteOptions{}); err != nil {
		t.Errorf("a deletion: %v", err)
	}
}
