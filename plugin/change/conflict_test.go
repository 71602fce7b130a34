package change

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/internal/exit"
)

func parse(t *testing.T, text string) map[string]any {
	t.Helper()
	var out map[string]any
	if err := yaml.Unmarshal([]byte(text), &out); err != nil {
		t.Fatal(err)
	}
	return out
}

func chromaWith(metadata string) string {
	return `{kind: Chroma, metadata: {namespace: apps, name: demo, ` + metadata + `}, spec: {hibernate: true}}`
}

func secretWith(metadata string) string {
	return `{apiVersion: v1, kind: Secret, metadata: {namespace: apps, name: tokens, ` + metadata + `}, data: {shop: czNjcmV0}}`
}

func owns(manager, fields string) string {
	return `managedFields: [{manager: ` + manager + `, operation: Apply, fieldsV1: ` + fields + `}]`
}

// appliedByClient is the metadata after Argo CD has applied a manifest, and manages some more fields.
func appliedByClient(manifest string, fields ...string) string {
	const key = "kubectl.kubernetes.io/last-applied-configuration"
	return `annotations: {` + key + `: '` + manifest + `'}, managedFields: [{manager: argocd-controller, operation: Update, ` +
		`fieldsV1: {"f:metadata": {"f:annotations": {"f:` + key + `": {}}}, ` + strings.Join(fields, "") + `}}]`
}

const (
	hibernate = `{"f:spec": {"f:hibernate": {}}}`
	parent    = `ownerReferences: [{kind: VectorStore, name: shop, controller: true}], `
	generator = `ownerReferences: [{kind: ExternalSecret, name: vault, controller: true}], `
	composer  = "apiextensions.crossplane.io/composed/1a2b"
)

func TestWhoUndoesAnEdit(t *testing.T) {
	const wake, revoke, add = `{spec: {hibernate: false}}`, `{data: {shop: null}}`, `{data: {blog: s3cret}}`
	const inChroma, inSecret = "For a lasting change, edit the source of chroma apps/demo: ", "For a lasting change, edit the source of secret apps/tokens: "
	toWake, toRevoke := inChroma+"set spec.hibernate to false", inSecret+"remove the key shop"
	for name, tc := range map[string]struct {
		object, fields string
		want           Conflict
	}{
		"Nobody":     {chromaWith(""), wake, Conflict{}},
		"User":       {chromaWith(owns("kubectl-edit", hibernate)), wake, Conflict{}},
		"OldPlugin":  {chromaWith(owns("kubectl-chroma", hibernate)), wake, Conflict{}},
		"OtherField": {chromaWith(owns("kustomize-controller", `{"f:spec": {"f:image": {}}}`)), wake, Conflict{}},
		"SetBeforeCommit": {
			chromaWith(strings.Replace(owns("kustomize-controller", `{"f:spec": {"f:image": {}}}`), "[",
				`[{manager: chroma-plugin, operation: Update, fieldsV1: `+hibernate+`}, `, 1)),
			wake, Conflict{Unapplied, "kustomize-controller", toWake},
		},
		"SameValue":    {chromaWith(owns("kustomize-controller", hibernate)), `{spec: {hibernate: true}}`, Conflict{}},
		"Flux":         {chromaWith(owns("kustomize-controller", hibernate)), wake, Conflict{Controller, "kustomize-controller", toWake}},
		"File":         {chromaWith(owns("helm", hibernate)), wake, Conflict{File, "helm", toWake}},
		"Unknown":      {chromaWith(owns("scheduler", hibernate)), wake, Conflict{Program, "scheduler", toWake}},
		"Parent":       {chromaWith(parent + owns(composer, hibernate)), wake, Conflict{Controller, "the Composition of VectorStore shop", toWake}},
		"ParentOmits":  {chromaWith(parent + owns(composer, `{"f:spec": {"f:image": {}}}`)), wake, Conflict{}},
		"CommittedToo": {chromaWith(appliedByClient(`{"spec":{"hibernate":true}}`)), wake, Conflict{Controller, "argocd-controller", toWake}},
		"BackToGit":    {chromaWith(appliedByClient(`{"spec":{"hibernate":false}}`)), wake, Conflict{}},
		"Default":      {chromaWith(appliedByClient(`{"spec":{}}`, `"f:spec": {"f:hibernate": {}}`)), wake, Conflict{}},
		"UnknownManifest": {
			chromaWith(strings.Replace(owns("helm-controller", hibernate), "Apply", "Update", 1)), wake, Conflict{Program, "helm-controller", toWake},
		},
		"DroppedKey": {secretWith(appliedByClient(`{"stringData":{"blog":"a"}}`, `"f:data": {"f:shop": {}}`)), revoke, Conflict{}},
		"Annotation": {
			chromaWith(`annotations: {a.org/allow: "true"}, ` + owns("argocd-controller", `{"f:metadata": {"f:annotations": {"f:a.org/allow": {}}}}`)),
			`{metadata: {annotations: {a.org/allow: null, a.org/other: null}}}`,
			Conflict{Controller, "argocd-controller", inChroma + "remove metadata.annotations[a.org/allow]"},
		},
		"Deletion":          {chromaWith(owns("kustomize-controller", hibernate)), "", Conflict{Controller, "kustomize-controller", inChroma + "remove the object"}},
		"DeletionOfOwn":     {chromaWith(owns("apiextensions.crossplane.io/composite", hibernate)), "", Conflict{}},
		"Key":               {secretWith(owns("kustomize-controller", `{"f:data": {"f:shop": {}}}`)), revoke, Conflict{Controller, "kustomize-controller", toRevoke}},
		"StringData":        {secretWith(owns("argocd-controller", `{"f:stringData": {"f:shop": {}}}`)), revoke, Conflict{Controller, "argocd-controller", toRevoke}},
		"AppliedStringData": {secretWith(appliedByClient(`{"stringData":{"shop":"s3cret"}}`)), revoke, Conflict{Controller, "argocd-controller", toRevoke}},
		"NewKeyStays":       {secretWith(owns("kustomize-controller", `{"f:data": {"f:shop": {}}}`)), add, Conflict{}},
		"NewKeyOfParent":    {secretWith(parent + owns(composer, `{"f:data": {"f:shop": {}}}`)), add, Conflict{}},
		"GeneratedSecret":   {secretWith(generator), add, Conflict{Controller, "ExternalSecret vault", inSecret + "set the key blog"}},
	} {
		edit := Edit{Object: &unstructured.Unstructured{Object: parse(t, tc.object)}, Fields: parse(t, tc.fields)}
		if diff := cmp.Diff(tc.want, edit.Conflict()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestOnlyCertainConflictIsRefused(t *testing.T) {
	const note, refusal = "note", "refusal"
	for caution, want := range map[Caution][]string{
		RefuseIfUndone: {note, note, refusal}, RefuseInDoubt: {note, refusal, refusal}, NeverRefuse: {note, note, note},
	} {
		for force, want := range map[bool][]string{false: want, true: {note, note, note}} {
			var got []string
			for _, manager := range []string{"helm", "scheduler", "argocd-controller"} {
				edit := SpecEdit(&unstructured.Unstructured{Object: parse(t, chromaWith(owns(manager, hibernate)))}, "hibernate", false)
				edit.Caution = caution
				switch notes, err := (&Options{Force: force}).Weigh(edit); {
				case exit.CodeOf(err) == exit.Refused:
					got = append(got, refusal)
				case len(notes) == 1:
					got = append(got, note)
				}
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("caution %d, force %t: -want, +got:\n%s", caution, force, diff)
			}
		}
	}
}

func TestManifestLacksKey(t *testing.T) {
	for name, tc := range map[string]struct {
		metadata string
		want     bool
	}{
		"NoManifest":        {owns("kubectl-create", `{"f:data": {"f:shop": {}}}`), false},
		"Client":            {appliedByClient(`{"data":{"shop":"YQ=="}}`), false},
		"ClientStringData":  {appliedByClient(`{"stringData":{"shop":"a"}}`), false},
		"RemovedFromClient": {appliedByClient(`{"stringData":{"blog":"a"}}`), true},
		"OfOtherKind":       {appliedByClient(`{"kind":"ExternalSecret","spec":{}}`), false},
		"Server":            {owns("argocd-controller", `{"f:stringData": {"f:shop": {}}}`), false},
		"RemovedFromServer": {owns("argocd-controller", `{"f:stringData": {"f:blog": {}}}`), true},
		"LastOneRemoved":    {owns("kubectl", `{"f:type": {}}`), true},
	} {
		if got := ManifestLacks(&unstructured.Unstructured{Object: parse(t, secretWith(tc.metadata))}, "data", "shop"); got != tc.want {
			t.Errorf("%s: want %t, got %t", name, tc.want, got)
		}
	}
}
