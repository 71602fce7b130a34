package change

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/previous"
	"github.com/function-chroma/function-chroma/internal/cluster"
)

// A Writer is a kind of field manager, by what happens to a value that the plugin writes.
type Writer int

const (
	// User has edited the field once.
	User Writer = iota
	// File was applied by a user, and can be applied again.
	File
	// Controller restores its own value, as GitOps tools do.
	Controller
)

// WritersOf a field other than the plugin, sorted by name.
func WritersOf(object *unstructured.Unstructured, path ...string) map[Writer][]string {
	out := map[Writer][]string{}
	for _, owner := range previous.Owners(object, path...) {
		if kind := kindOf(owner.Manager); owner.Manager != cluster.Manager && !slices.Contains(out[kind], owner.Manager) {
			out[kind] = append(out[kind], owner.Manager)
		}
	}
	for _, names := range out {
		slices.Sort(names)
	}
	return out
}

// kindOf a writer by its name. Unknown writers count as controllers.
func kindOf(name string) Writer {
	files := []string{"kubectl", "kubectl-client-side-apply", "kubectl-server-side-apply", "oc", "helm", "Terraform", "HashiCorp", "pulumi-kubernetes"}
	// node-fetch is Lens, and Mozilla is any dashboard in a browser.
	users := []string{"before-first-apply", "node-fetch", "Mozilla", "k9s", "headlamp", "curl"}
	switch {
	case slices.Contains(files, name):
		return File
	case slices.Contains(users, name), strings.HasPrefix(name, "kubectl-"):
		return User
	}
	return Controller
}
