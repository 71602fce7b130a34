package backups_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func withSource(fields string) system {
	of := singleNode
	of.spec = "storage: {size: 1Gi, source: {backup: {of: old/shop, snapshot: bbbb, repositorySecret: {name: old}, " + fields + "}}}"
	return of
}

func (w *world) origin() string {
	for _, variable := range w.pod().Spec.Containers[0].Env {
		if variable.Name == arguments.VariableOrigin {
			return variable.Value
		}
	}
	return ""
}

func TestUsedSourceGivesWayToOwnBackups(t *testing.T) {
	skip.Below(t, level.All)
	w := createWith(t, withSource(""), scheduled, &repository{lacksData: true, isNew: true})
	w.wait()
	w.expectInUse("True Restored", "Wrote bbbb")
	if diff := cmp.Diff("1ea1eb15311e2858/fcd4c13d3d70ca15", w.origin()); diff != "" {
		t.Errorf("the fingerprint that stored backups have: -want, +got:\n%s", diff)
	}

	w = createWith(t, withSource(""), scheduled, &repository{latest: "aaaa", origin: w.origin(), lacksData: true, isNew: true})
	w.wait()
	w.expectInUse("True Restored", "Wrote aaaa")
	before := w.running()[chroma.PodName(name)]
	unstructured.RemoveNestedField(w.file, "spec", "storage", "source")
	w.apply()
	w.expectInUse("True Restored")
	if after := w.running()[chroma.PodName(name)]; after != before || after == "" || w.origin() != "" {
		t.Errorf("without the source, want the Pod %s and no origin, got %s and %q", before, after, w.origin())
	}
}

func TestDoubtAboutSourceWaitsForUser(t *testing.T) {
	skip.Below(t, level.All)
	const into = " --into demo --replace -n " + namespace
	for _, tc := range []struct {
		fields, command, want string
		choose                func(w *world)
	}{
		{"", "restore latest --of " + namespace + "/demo" + into, "aaaa", func(w *world) { w.ask(chroma.RestoreRequest{Snapshot: "latest", Replace: true}) }},
		{"at: '2026-01-01T01:00:00+01:00'", "restore bbbb --of old/shop --secret old --at 2026-01-01T00:00:00Z" + into, "bbbb", func(w *world) {
			w.ask(chroma.RestoreRequest{Snapshot: "bbbb", Replace: true})
		}},
		{"before: '2026-01-01T00:00:00Z'", `"restoreOnCreate":false`, "bbbb", func(w *world) { w.set("spec.backup.restoreOnCreate", "false") }},
	} {
		r := &repository{latest: "aaaa", lacksData: true, isNew: true, planEnds: exit.Error}
		w := createWith(t, withSource(tc.fields), scheduled, r)
		w.wait()
		w.expect(finding.DataRestored, "False RestoreBlocked", tc.command)
		tc.choose(w)
		w.wait()
		r.planEnds = exit.Fine
		w.wait()
		w.wait()
		w.expect(finding.DataRestored, "True Restored", "Wrote "+tc.want)
	}
}
