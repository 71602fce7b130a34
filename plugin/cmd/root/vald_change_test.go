package root_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestAllowValdChange(t *testing.T) {
	edit := func(change func(*unstructured.Unstructured)) func(*fixture.Server) {
		return func(s *fixture.Server) { s.Edit(valdv1.Kind, "demo", change) }
	}
	newer := edit(func(vor *unstructured.Unstructured) {
		untyped.At[map[string]any](vor, "spec", "vectorEngine", "vald", "agent", "ngt")["dimension"] = int64(128)
		vor.SetGeneration(vor.GetGeneration() + 1)
	})
	halfWritten := edit(func(vor *unstructured.Unstructured) {
		vor.SetGeneration(vor.GetGeneration() + 1)
		untyped.At[map[string]any](vor, "status")["observedGeneration"] = vor.GetGeneration()
	})
	annotated := edit(func(vor *unstructured.Unstructured) {
		vor.SetAnnotations(map[string]string{valdv1.AnnotationAllowChange: "old"})
	})
	const held, loss = "vald-held-dimension", "dimension from 768 to 256"
	args := func(text string) []string { return strings.Fields("allow " + text) }
	yes, blind := args("change vor/demo -y"), fixture.Forbid("/statefulsets")
	for name, tc := range map[string]fixture.Change{
		"Held":        {Reason: "It replaces a used permission.", State: held, Before: annotated, Args: yes, Want: loss, Writes: 1},
		"Unconfirmed": {Reason: "It asks.", State: held, Args: args("change vor/demo"), Code: exit.Usage, Want: loss},
		"NotHeld":     {Reason: "Nothing is held.", State: "vald-saved", Args: yes, Want: "No permission is needed"},
		"Stale":       {Reason: "The id is of an earlier change.", State: held, Before: newer, Args: yes, Code: exit.Refused},
		"NotYetHeld":  {Reason: "The change has no id yet.", State: "vald-saved", Before: newer, Args: yes, Code: exit.Refused},
		"OnlyStatus":  {Reason: "The condition says what is lost.", State: held, Fault: blind, Args: yes, Want: loss, Writes: 1},
		"OldText":     {Reason: "The id is newer than the text.", State: held, Fault: blind, Before: halfWritten, Args: yes, Code: exit.Refused},
		"Revoke":      {Reason: "It needs no question.", State: held, Before: annotated, Args: args("change vor/demo --revoke"), Writes: 1},
		"Chroma":      {Reason: "A plain name is a Chroma.", State: held, Args: args("change demo"), Code: exit.Usage, Want: "vor/demo"},
		"Disposable":  {Reason: "It names the held change.", State: held, Args: args("disposable-data vor/demo -y"), Want: loss, Writes: 1},
	} {
		t.Run(name, tc.Test)
	}
}

func TestValdPlanInCluster(t *testing.T) {
	var id string // The function gives it to this change after it was applied.
	for _, object := range fixture.Load(t, "vald-held-dimension") {
		if object.GetKind() == valdv1.Kind {
			id = live.HeldChanges(live.ValdStatus(object.Object["status"]))
		}
	}
	permission := fmt.Sprintf("%s: %q", valdv1.AnnotationAllowChange, id)
	allowed := "annotations: {" + permission + "}"
	cases := map[string]struct {
		change []string
		fault  fixture.Fault
		code   exit.Code
		want   string
	}{
		"Safe":       {[]string{"replicas: 1", "replicas: 2"}, nil, exit.Fine, "can be applied"},
		"Held":       {[]string{"768", "256"}, nil, exit.Refused, permission},
		"Allowed":    {[]string{"768", "256", "annotations: {}", allowed}, nil, exit.Fine, "allowed by an annotation IndexSettingsChange"},
		"OtherID":    {[]string{"768", "128", "annotations: {}", allowed}, nil, exit.Refused, "held IndexSettingsChange"},
		"Removed":    {[]string{"persistentVolume:", "#"}, nil, exit.Refused, "held StatefulSetChange"},
		"Inactive":   {[]string{"active: true", "active: false"}, nil, exit.Refused, "refused Pending"},
		"Invalid":    {[]string{"768", "many"}, nil, exit.Refused, "ngt.dimension"},
		"New":        {[]string{"namespace: default", "namespace: other"}, nil, exit.Fine, "counts as new"},
		"Unreadable": {[]string{"768", "256"}, fixture.Forbid("/valdreleases"), exit.Error, "cannot compare"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "vald-saved")...)
			server.Fault = tc.fault
			got := fixture.Run(t, server, fixture.ValdManifest(tc.change...), "upgrade", "plan", "-f", "-", "-n", "default")
			wantWords(t, got, tc.code, tc.want)
			if more := beyond(t, "upgrade plan", server.Requests()); len(more) > 0 {
				t.Errorf("the table of permissions lacks %v", more)
			}
			if name == "Held" {
				golden.Compare(t, t.Name()+".txt", got.String())
			}
		})
	}
}

func TestValdChangeInFiles(t *testing.T) {
	skip.Below(t, level.Merge)
	previous := filepath.Join(t.TempDir(), "old.yaml")
	if err := os.WriteFile(previous, []byte(fixture.ValdManifest()), 0o600); err != nil {
		t.Fatal(err)
	}
	annotated := func(text string) []string {
		return []string{"768", "256", "annotations: {", "annotations: {vald.vdaas.org/" + text}
	}
	cases := map[string]struct {
		command string
		change  []string
		code    exit.Code
		want    string
	}{
		"LintSafe":       {"lint", []string{"replicas: 1", "replicas: 2"}, exit.Fine, "No problems found"},
		"LintHeld":       {"lint", []string{"persistentVolume:", "#"}, exit.Refused, "StatefulSetChange"},
		"LintPermission": {"lint", annotated("allow-change: abc"), exit.Fine, "only a cluster can verify"},
		"LintLeft":       {"lint", []string{"name: blue", "name: green"}, exit.Fine, "cluster blue is no longer active"},
		"LintReplicas":   {"lint", []string{"indexReplica: 1", "indexReplica: 2"}, exit.Fine, "the existing vectors get no new replica"},
		"LintNew":        {"lint", []string{"name: demo", "name: other"}, exit.Fine, "counts as new"},
		"PlanHeld":       {"upgrade plan -o json", []string{"768", "256"}, exit.Refused, `"verdict": "Held"`},
		"PlanDisposable": {"upgrade plan", annotated(`disposable-data: "true"`), exit.Fine, "allowed by an annotation"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, nil, fixture.ValdManifest(tc.change...), append(strings.Fields(tc.command), "-f", "-", "--previous", previous)...)
			wantWords(t, got, tc.code, tc.want)
			if regexp.MustCompile(`\b[0-9a-f]{10}\b`).MatchString(got.Out) {
				t.Errorf("want no id from a simulation, got:\n%s", got)
			}
		})
	}
}

func TestValdConfigurationInFiles(t *testing.T) {
	skip.Below(t, level.Merge)
	composition := func(vald string) string {
		return `
---
{apiVersion: apiextensions.crossplane.io/v1, kind: Composition, metadata: {name: custom}, spec: {
  compositeTypeRef: {apiVersion: vald.vdaas.org/v1, kind: ValdOperatorRelease},
  pipeline: [{step: vald, functionRef: {name: function-chroma},
    input: {apiVersion: chroma.fn.crossplane.io/v1beta1, kind: Input, vald: ` + vald + `}}]}}`
	}
	template := func(spec string) string {
		return `{apiVersion: vald.vdaas.org/v1, kind: ValdRelease, spec: ` + spec + `}`
	}
	inConfigMap := func(spec string) string {
		return fixture.ValdManifest() + composition(`{defaultTemplateFrom: {configMap: {name: template, key: vrs}}}`) +
			"\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: template}, data: {vrs: '" + template(spec) + "'}}"
	}
	inline := func(spec string) string {
		return fixture.ValdManifest() + composition(`{defaultTemplate: `+template(spec)+`}`)
	}
	delivered := composition(`{delivery: Objects}`)
	const plain, renamed, harmless = `{agent: {name: vald-agent}}`, `{agent: {name: other}}`, `{defaults: {time_zone: UTC}}`
	cases := map[string]struct {
		before, after string
		want          exit.Code
	}{
		"ConfigMap":                  {inConfigMap(plain), inConfigMap(renamed), exit.Refused},
		"SafeConfigMap":              {inConfigMap(plain), inConfigMap(harmless), exit.Fine},
		"Composition":                {inline(plain), inline(renamed), exit.Refused},
		"WithoutIDs":                 {fixture.ValdManifest("id: default, ", ""), fixture.ValdManifest("id: default, ", "", "768", "256"), exit.Refused},
		"NewIDWithoutProviderConfig": {fixture.ValdManifest() + delivered, fixture.ValdManifest("id: default", "id: b", "768", "256") + delivered, exit.Refused},
		"OnlyNewID":                  {fixture.ValdManifest("id: default, ", ""), fixture.ValdManifest(), exit.Fine},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			previous := filepath.Join(t.TempDir(), "old.yaml")
			if err := os.WriteFile(previous, []byte(tc.before), 0o600); err != nil {
				t.Fatal(err)
			}
			verdict := map[exit.Code]string{exit.Fine: "can be applied", exit.Refused: " held "}[tc.want]
			wantWords(t, fixture.Run(t, nil, tc.after, "upgrade", "plan", "-f", "-", "--previous", previous), tc.want, verdict)
			advice := map[exit.Code]string{exit.Refused: "kubectl chroma upgrade plan --help"}[tc.want]
			wantWords(t, fixture.Run(t, nil, tc.after, "lint", "-f", "-", "--previous", previous), tc.want, advice)
		})
	}
	t.Run("Cluster", func(t *testing.T) {
		server := fixture.Serve(t, fixture.Load(t, "vald-saved")...)
		plan := func(files string) fixture.Result {
			files = strings.Replace(files, "\nspec:\n", "\nspec:\n  crossplane: {compositionRef: {name: custom}}\n", 1)
			return fixture.Run(t, server, files, "upgrade", "plan", "-f", "-", "-n", "default")
		}
		wantWords(t, plan(inConfigMap(renamed)), exit.Refused, "agent.name from vald-agent to other")
		got := plan(fixture.ValdManifest())
		wantWords(t, got, exit.Fine, "To use those of custom, add it to -f")
		if strings.Contains(got.String(), "--composition") {
			t.Errorf("want no advice about a flag that needs --previous, got:\n%s", got)
		}
	})
}
