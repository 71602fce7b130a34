package scenarios

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// composed objects of the Chroma demo.
func (w *world) composed() []*unstructured.Unstructured {
	xr := w.xr("demo")
	return slices.DeleteFunc(w.Objects(), func(o *unstructured.Unstructured) bool { return xr == nil || !metav1.IsControlledBy(o, xr) })
}

// disown an object, as a backup tool does that restores it.
func (w *world) disown(o *unstructured.Unstructured) error {
	return w.Edit(o.GroupVersionKind(), o.GetNamespace(), o.GetName(), simulator.ManagerEdit, func(o *unstructured.Unstructured) { o.SetOwnerReferences(nil) })
}

// removeOwners from the composed objects. A change of the spec can follow before Crossplane has seen it.
func (r *run) removeOwners(c *choice) bool {
	composed := r.composed()
	for _, o := range composed {
		r.must(r.disown(o))
	}
	if len(composed) > 0 && c.coin() {
		pick(c, []func(*choice) bool{r.upgrade, r.switchBackup, r.switchHibernation})(c)
	}
	return len(composed) > 0
}

// TestObjectWithoutOwnerIsDeleted although Crossplane 2.4 deletes only what it controls. The result equals that with owners.
func TestObjectWithoutOwnerIsDeleted(t *testing.T) {
	skip.Below(t, level.All)
	backup := func(c *chroma.Chroma) {
		c.Spec.Backup = &chroma.Backup{Schedule: "0 3 * * *", RepositorySecret: chroma.SecretReference{Name: "backups"}}
	}
	cases := map[string]*unstructured.Unstructured{
		"BackupsOff":  chromaOf("demo", image158, nil),
		"Upgrade":     chromaOf("demo", image159, backup),
		"Hibernation": chromaOf("demo", image158, func(c *chroma.Chroma) { backup(c); c.Spec.Hibernate = true }),
	}
	for name, changed := range cases {
		for _, line := range crossplane.Lines() {
			t.Run(name+"/"+string(line), func(t *testing.T) {
				play := func(disowned bool) (result []string) {
					w := newWorld(t, func(config *simulator.Config) { config.Crossplane = crossplane.New(line) })
					w.apply(chromaOf("demo", image158, backup))
					w.settle()
					for _, o := range w.composed() {
						if disowned {
							w.must(w.disown(o))
						}
					}
					w.apply(changed)
					w.settle()
					for _, o := range w.Objects() {
						result = append(result, o.GetKind()+"/"+o.GetName())
					}
					return append(result, "running: "+w.running("demo"))
				}
				if diff := cmp.Diff(play(false), play(true)); diff != "" {
					t.Errorf("-with owners, +without:\n%s", diff)
				}
			})
		}
	}
}
