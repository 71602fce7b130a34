package simulator_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
)

func secret(name string, labels map[string]any) *unstructured.Unstructured {
	return object(store.Kind("v1", "Secret"), simulator.Namespace, name, map[string]any{"metadata": map[string]any{"labels": labels}})
}

// requiring replaces the requirements of the fake.
func requiring(selectors map[string]*fnv1.ResourceSelector) answer {
	return func(_ *fnv1.RunFunctionRequest, r *fnv1.RunFunctionResponse) { r.Requirements.Resources = selectors }
}

// settledWith a line of Crossplane.
func settledWith(t *testing.T, line crossplane.Line, f *fake, objects ...*unstructured.Unstructured) *cluster {
	t.Helper()
	c := newFake(t, f, func(config *simulator.Config) { config.Crossplane = crossplane.New(line) })
	applied(t, c, append(objects, server("demo", newer))...)
	f.calls = nil
	return c
}

func TestRequiredResourcesAreWatched(t *testing.T) {
	byLabel := selector("Secret", simulator.Namespace, "")
	byLabel.Match = &fnv1.ResourceSelector_MatchLabels{MatchLabels: &fnv1.MatchLabels{Labels: map[string]string{"of": "demo"}}}
	cases := map[string]struct {
		line    crossplane.Line
		changed *unstructured.Unstructured
		events  int
	}{
		"NotIn23":         {crossplane.Line23, secret("named", map[string]any{"a": "b"}), 0},
		"ByName":          {crossplane.Line24, secret("named", map[string]any{"a": "b"}), 2},
		"ByLabel":         {crossplane.Line24, secret("new", map[string]any{"of": "demo"}), 1},
		"LosesItsLabel":   {crossplane.Line24, secret("labeled", map[string]any{"of": "other"}), 1},
		"NoSelectorFinds": {crossplane.Line24, secret("new", map[string]any{"of": "other"}), 0},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := &fake{change: requiring(map[string]*fnv1.ResourceSelector{"one": selector("Secret", simulator.Namespace, "named"), "all": byLabel})}
			c := settledWith(t, tc.line, f, secret("named", nil), secret("labeled", map[string]any{"of": "demo"}))
			before := c.WatchEvents(store.KeyOf(xrOf(c)))
			must(t, c.Apply(tc.changed))
			c.Advance(time.Second)
			if events := c.WatchEvents(store.KeyOf(xrOf(c))) - before; events != tc.events || len(f.calls) > 0 != (tc.events > 0) {
				t.Errorf("want %d events for the circuit breaker, and calls only after an event, got %d events and %d calls", tc.events, events, len(f.calls))
			}
		})
	}
}

func TestFirstCallHasOldAnswers(t *testing.T) {
	ask := func(question, name string) answer {
		return requiring(map[string]*fnv1.ResourceSelector{question: selector("Secret", simulator.Namespace, name)})
	}
	cases := map[string]struct {
		line    crossplane.Line
		next    answer
		restart bool
		// want has the answers of each call.
		want [][]string
	}{
		"NotIn23":       {line: crossplane.Line23, next: ask("q", "b"), want: [][]string{nil, {"q=b"}}},
		"SameSelector":  {line: crossplane.Line24, next: ask("q", "a"), want: [][]string{{"q=a"}}},
		"OtherSelector": {line: crossplane.Line24, next: ask("q", "b"), want: [][]string{{"q=a"}, {"q=b"}}},
		"OtherQuestion": {line: crossplane.Line24, next: ask("r", "b"), want: [][]string{{"q=a"}, {"q=a", "r=b"}}},
		"AfterRestart":  {line: crossplane.Line24, next: ask("q", "a"), restart: true, want: [][]string{nil, {"q=a"}}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := &fake{change: ask("q", "a")}
			c := settledWith(t, tc.line, f, secret("a", nil), secret("b", nil))
			if f.change = tc.next; tc.restart {
				c.Restart()
			}
			must(t, c.Annotate(kindServer(), simulator.Namespace, "demo", "changed", "true"))
			c.reconcile(store.KeyOf(xrOf(c)))
			got := make([][]string, len(f.calls))
			for i, call := range f.calls {
				for _, question := range slices.Sorted(maps.Keys(call.GetRequiredResources())) {
					found := unstructured.Unstructured{Object: call.GetRequiredResources()[question].GetItems()[0].GetResource().AsMap()}
					got[i] = append(got[i], question+"="+found.GetName())
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestResourceWithoutControllerStays(t *testing.T) {
	for line, stays := range map[crossplane.Line]bool{crossplane.Line23: false, crossplane.Line24: true} {
		f := &fake{}
		c := settledWith(t, line, f)
		must(t, c.Edit(kindPod(), simulator.Namespace, "demo-1", simulator.ManagerEdit, func(pod *unstructured.Unstructured) { pod.SetOwnerReferences(nil) }))
		f.change = withoutPod
		settled(t, c)
		if got := c.Get(kindPod(), simulator.Namespace, "demo-1") != nil; got != stays {
			t.Errorf("Crossplane %s: want that the Pod stays: %t, got %t", line, stays, got)
		}
	}
}
