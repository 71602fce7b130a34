package change

import (
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/internal/cluster"
)

// A Writer is a kind of field manager, by what happens to a value that the plugin writes. The later ones are more
// likely to undo it.
type Writer int

const (
	// User has edited the field once.
	User Writer = iota
	// Unapplied is a GitOps tool whose manifest may have the field. Such a tool skips a commit that equals the cluster,
	// so a value that a user has set first never becomes the tool's own.
	Unapplied
	// File was applied by a user, and can be applied again.
	File
	// Program is unknown. It may restore its own value.
	Program
	// Controller restores its own value, as GitOps tools and Crossplane do.
	Controller
)

// WritersOf a field other than the plugin, sorted by name.
func WritersOf(object *unstructured.Unstructured, path ...string) map[Writer][]string {
	out := map[Writer][]string{}
	for _, owner := range previous.Owners(object, path...) {
		kind, name := kindOf(owner.Manager), nameOf(owner.Manager, object)
		if owner.Manager != cluster.Manager && !slices.Contains(out[kind], name) {
			out[kind] = append(out[kind], name)
		}
	}
	for _, names := range out {
		slices.Sort(names)
	}
	return out
}

// kindOf a writer by its name.
func kindOf(name string) Writer {
	controllers := []string{
		"argocd-controller", "argocd-application-controller", "kustomize-controller", "helm-controller", "fleetagent",
		"configsync.gke.io",
	}
	files := []string{
		"kubectl", "kubectl-client-side-apply", "kubectl-server-side-apply", "oc", "helm", "Terraform", "HashiCorp",
		"pulumi-kubernetes",
	}
	// node-fetch is Lens, and Mozilla is any dashboard in a browser.
	users := []string{"before-first-apply", "node-fetch", "Mozilla", "k9s", "headlamp", "curl", cluster.Manager}
	switch {
	case slices.Contains(controllers, name), strings.HasPrefix(name, previous.ManagerPrefix):
		return Controller
	case slices.Contains(files, name):
		return File
	case slices.Contains(users, name), strings.HasPrefix(name, "kubectl-"):
		return User
	}
	return Program
}

// nameOf a writer for users. Crossplane's own name for a composite is a hash.
func nameOf(manager string, object *unstructured.Unstructured) string {
	if !strings.HasPrefix(manager, previous.ManagerPrefix) {
		return manager
	}
	if owner := metav1.GetControllerOf(object); owner != nil {
		return "the Composition of " + owner.Kind + " " + owner.Name
	}
	return "a Composition"
}

// ServerSideApplier is the field manager that has last applied the manifest of an object on the server. Empty: none.
func ServerSideApplier(object *unstructured.Unstructured) string {
	var last metav1.ManagedFieldsEntry
	for _, entry := range object.GetManagedFields() {
		kind := kindOf(entry.Manager)
		if isApply(entry) && (kind == File || kind == Controller) && !entry.Time.Before(last.Time) {
			last = entry
		}
	}
	return last.Manager
}

func isApply(entry metav1.ManagedFieldsEntry) bool {
	return entry.Operation == metav1.ManagedFieldsOperationApply && entry.Subresource == ""
}

func appliesOnServer(object *unstructured.Unstructured, manager string) bool {
	return slices.ContainsFunc(object.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager == manager && isApply(entry)
	})
}

// clientSideAppliers are the field managers whose manifest is LastApplied.
func clientSideAppliers(object *unstructured.Unstructured) (managers []string) {
	for _, owner := range previous.Owners(object, "metadata", "annotations", corev1.LastAppliedConfigAnnotation) {
		if !appliesOnServer(object, owner.Manager) {
			managers = append(managers, owner.Manager)
		}
	}
	return managers
}

// LastApplied is the manifest of the last apply on a client, as by kubectl and Argo CD. It is nil without one.
func LastApplied(object *unstructured.Unstructured) map[string]any {
	var manifest map[string]any
	if json.Unmarshal([]byte(object.GetAnnotations()[corev1.LastAppliedConfigAnnotation]), &manifest) != nil {
		return nil
	}
	// An ExternalSecret copies its own annotations to its Secret.
	if kind, named := manifest["kind"]; named && kind != object.GetKind() {
		return nil
	}
	return manifest
}

// ManifestLacks says whether an object has an applied manifest, and that manifest lacks a field.
func ManifestLacks(object *unstructured.Unstructured, path ...string) bool {
	applier, manifest := ServerSideApplier(object), LastApplied(object)
	isApplier := func(owner previous.Owner) bool { return owner.Manager == applier }
	for _, spelling := range spellings(object, path) {
		if applier != "" && slices.ContainsFunc(previous.Owners(object, spelling...), isApplier) ||
			applier == "" && valueAt(manifest, spelling) != nil {
			return false
		}
	}
	return applier != "" || manifest != nil
}

// spellings of a field in a manifest. The API server moves the keys of a Secret from stringData to data.
func spellings(object *unstructured.Unstructured, path []string) [][]string {
	if isSecretData(object, path) {
		return [][]string{path, append([]string{"stringData"}, path[1:]...)}
	}
	return [][]string{path}
}

func isSecretData(object *unstructured.Unstructured, path []string) bool {
	return object.GroupVersionKind() == cluster.Secret() && path[0] == "data"
}

// valueAt a path, or nil.
func valueAt(object map[string]any, path []string) any {
	value, _, _ := unstructured.NestedFieldNoCopy(object, path...)
	return value
}
