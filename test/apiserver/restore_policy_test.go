//go:build tools

package apiserver

import (
	"fmt"
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
)

// grant a user some rules in the namespace default.
func grant(user, rules string) string {
	return fmt.Sprintf(`
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: %[1]s, namespace: default}, rules: [%[2]s]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: %[1]s, namespace: default},
 roleRef: {kind: Role, name: %[1]s}, subjects: [{kind: User, name: %[1]s}]}`, user, rules)
}

// TestRestoreOfOtherNamespaceNeedsSecret begins with a refusal, which shows that the policy is in effect.
func TestRestoreOfOtherNamespaceNeedsSecret(t *testing.T) {
	t.Parallel()
	s := start(t)
	policies, err := os.ReadFile("../../package/cluster/admission.yaml")
	if err != nil {
		t.Fatal(err)
	}
	s.define(t, derived(t, definition.KindXChroma)...)
	// The reader passes the rule on ServiceAccounts, which refuses escapes too.
	users := usersOfSettings + grant("reader", `{apiGroups: [""], resources: [secrets], resourceNames: [mine], verbs: [get]},
  {apiGroups: ["*"], resources: ["*/podsettings"], verbs: [update]}`) +
		grant("editor", `{apiGroups: [""], resources: [secrets], verbs: [get]}`) +
		grant("restorer", `{apiGroups: [batch], resources: [jobs], verbs: [create]}`)
	for _, object := range objectsIn(t, string(policies)+"---"+users) {
		s.create(t, object)
	}
	const (
		needsShared, needsAll = "permission to get the Secret shared", "permission to get all Secrets"
		crossplane            = "system:serviceaccount:crossplane-system:crossplane"
	)
	dry := []string{metav1.DryRunAll}
	restored := func(name, of, secret string) *unstructured.Unstructured {
		return objectsIn(t, "{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, metadata: {namespace: default, name: "+name+
			"}, spec: {storage: {size: 1Gi, source: {backup: {of: "+of+", repositorySecret: {name: "+secret+"}}}}}}")[0]
	}
	requestOf := func(of, secret string) string {
		return fmt.Sprintf(`{"id":"1","of":%q,"snapshot":"latest","repositorySecret":%q}`, of, secret)
	}
	wantPatch := func(name, user, refusal string, of *unstructured.Unstructured, patch string, subresources ...string) {
		t.Helper()
		wantRefusal(t, name+" of "+of.GetKind(), refusal, func() error {
			_, err := s.as(user).of(of).Patch(t.Context(), of.GetName(), types.MergePatchType, []byte(patch), metav1.PatchOptions{DryRun: dry}, subresources...)
			return err
		})
	}
	annotating := func(request string) string {
		return fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationRestore, request)
	}
	demo, composite := restored("demo", "other/old", "shared"), restored("demo", "other/old", "shared")
	composite.SetKind(v1alpha1.KindXChroma)
	composite.SetNamespace("")
	vald := objectsIn(t, "{apiVersion: vald.vdaas.org/v1, kind: ValdOperatorRelease, metadata: {namespace: default, name: demo}, spec: "+
		"{infrastructure: [], vectorEngine: {name: a, vald: {agent: {ngt: {dimension: 2}}, gateway: {indexReplica: 1}}}}}")[0]
	existing := []*unstructured.Unstructured{demo, vald, composite}
	for _, object := range existing {
		object.SetAnnotations(map[string]string{v1alpha1.AnnotationRestore: requestOf("other/old", "shared")})
		s.create(t, object)
	}

	for _, tc := range []struct{ name, user, of, secret, refusal string }{
		{"OtherNamespace", "tenant", "other/demo", "shared", needsShared},
		{"SimilarNamespace", "tenant", "default2/demo", "shared", needsShared},
		{"BareName", "tenant", "demo", "shared", needsShared},
		{"OwnNamespace", "tenant", "default/demo", "shared", ""},
		{"ReadsThisSecret", "reader", "other/demo", "mine", ""},
		{"ReadsAnotherSecret", "reader", "other/demo", "shared", needsShared},
		{"ReadsAllSecrets", "editor", "demo", "shared", ""},
		{"BareNameOfPlugin", "restorer", "demo", "shared", ""},
		{"OtherNamespaceOfPlugin", "restorer", "other/demo", "shared", needsShared},
		{"Crossplane", crossplane, "other/demo", "shared", ""},
	} {
		wantRefusal(t, tc.name, tc.refusal, func() error {
			object := restored("new", tc.of, tc.secret)
			_, err := s.as(tc.user).of(object).Create(t.Context(), object, metav1.CreateOptions{DryRun: dry})
			return err
		})
		request := requestOf(tc.of, tc.secret)
		wantPatch(tc.name, tc.user, tc.refusal, demo, annotating(request))
		wantPatch(tc.name, tc.user, tc.refusal, vald, annotating(request))
		status := fmt.Sprintf(`{"status":{"restore":{"id":"1","phase":"Checking","data":"InUse","time":"2026-01-01T00:00:00Z","request":%q}}}`, request)
		wantPatch(tc.name+" in the status", tc.user, tc.refusal, demo, status, "status")
	}
	for name, tc := range map[string]struct{ request, refusal string }{
		"Cancel":        {`{"id":"1","cancel":true}`, ""},
		"NoJSON":        {`"of`, ""},
		"Spaces":        {"{\"of\"\n:\t\"other/a\", \"repositorySecret\" : \"shared\"}", needsShared},
		"TwoHosts":      {`{"of":"default/a","of":"other/a","of":"default/a","repositorySecret":"shared"}`, needsShared},
		"TwoSecrets":    {`{"podMetadata":{"labels":{"repositorySecret":"mine"}},"of":"other/a","repositorySecret":"shared"}`, needsAll},
		"EscapedKey":    {`{"\u006ff":"other/a","repositorySecret":"shared"}`, needsAll},
		"EscapedSecret": {`{"of":"other/a","repositorySecret":"mine","repository\u0053ecret":"shared"}`, needsAll},
		"EscapedValue":  {`{"of":"other/a","repositorySecret":"mine\u0032"}`, "permission to get"},
		"EscapeOfGo":    {`{"of":"default/a","repositorySecret":"shared","choice":{"tenants":["a\u0026b","of"]}}`, ""},
		"Largest":       {requestOf("other/a", "mine") + strings.Repeat(" ", 250_000), ""},
	} {
		wantPatch(name, "reader", tc.refusal, demo, annotating(tc.request))
	}
	wantPatch("EscapedSlash", "restorer", needsShared, demo, annotating(`{"of":"other\u002fa","repositorySecret":"shared"}`))
	for _, object := range existing {
		wantPatch("Unchanged", "tenant", "", object, `{"metadata":{"labels":{"a":"b"}}}`)
	}
	wantPatch("Request", "editor", needsShared+" in all namespaces", composite, annotating(requestOf("default/demo", "shared")))
	wantPatch("OtherClaim", "editor", needsShared, composite,
		`{"spec":{"claimRef":{"apiVersion":"chroma.chromadotnet.org/v1alpha1","kind":"Chroma","namespace":"default","name":"demo"}}}`)
}
