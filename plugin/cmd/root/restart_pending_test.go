package root_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// newAgent is the one that the Composition of a fixture has.
const newAgent = "registry.example.org/function-chroma:v1.0.0"

// withOldAgents returns Chromas that have started before an upgrade of the function, and one/new, which is younger.
func withOldAgents(t *testing.T, claims bool, names ...string) fleet {
	t.Helper()
	f, composite := newFleet(t, claims), cluster.Chroma()
	if claims {
		composite = cluster.XChroma()
	}
	install := func(agent string) {
		input, err := structpb.NewStruct(map[string]any{
			"apiVersion": "chroma.fn.crossplane.io/v1beta1", "kind": "Input", "agent": map[string]any{"image": agent},
		})
		if err != nil {
			t.Fatal(err)
		}
		f.SetInput(composite, input)
	}
	install(strings.Replace(newAgent, "v1.0.0", "v0.9.0", 1))
	for _, name := range names {
		f.add(name, "kubectl-edit", "image: '"+oldImage+"'")
	}
	f.Advance(30 * time.Second)
	install(newAgent)
	f.add("one/new", "kubectl-edit", "image: '"+oldImage+"'")
	f.CatchUp()
	return f
}

// restartPending compares the exit code, and the Pods that the command has deleted, in their order.
func (f fleet) restartPending(code exit.Code, deleted []string, args ...string) fixture.Result {
	f.t.Helper()
	before := len(f.Server.Changes())
	result := f.Command(append([]string{"restart", "--pending", "--timeout", "5m"}, args...)...)
	var got []string
	for _, write := range f.Server.Changes()[before:] {
		_, path, _ := strings.Cut(write.Path, "/namespaces/")
		got = append(got, strings.Replace(path, "/pods", "", 1))
	}
	if diff := cmp.Diff([]any{code, deleted}, []any{result.Code, got}); diff != "" {
		f.t.Fatalf("-want, +got:\n%s\n%s", diff, result)
	}
	return result
}

func TestOutdatedAgentIsOnlyAWarning(t *testing.T) {
	f := withOldAgents(t, false, "one/a", "one/asleep")
	f.set("one/asleep", "hibernate", true)
	f.Advance(time.Minute)
	var shown strings.Builder
	for _, args := range []string{"status -A", "status a -n one", "explain a -n one"} {
		shown.WriteString(f.Command(strings.Fields(args)...).String())
	}
	golden.Compare(t, t.Name()+".txt", shown.String())
	if got := f.Command("status", "a", "-n", "one", "-o", "json"); !strings.Contains(got.Out, `"healthy": true`) ||
		strings.Contains(got.Out, `"attention"`) {
		t.Errorf("want a healthy Chroma that needs no attention, got:\n%s", got)
	}
	if got := live.ConditionOf(f.get("one/new"), "RestartPending"); got.Type != "" {
		t.Errorf("want no condition before the first problem, got %v", got)
	}
	version := f.get("one/a").GetResourceVersion()
	if f.Advance(time.Hour); f.get("one/a").GetResourceVersion() != version {
		t.Error("want no write to a steady Chroma")
	}
}

func TestOutdatedAgentDoesNotStopUpgrade(t *testing.T) {
	skip.Below(t, level.Merge)
	f, names := withOldAgents(t, false, "one/a"), []string{"one/a", "one/new"}
	f.apply(outcome{States: []string{"one/a Upgraded", "one/new Upgraded"}, Written: names})
}

func TestRestartPendingOneAtATime(t *testing.T) {
	skip.Below(t, level.Merge)
	for variant, claims := range map[string]bool{"Composites": false, "Claims": true} {
		t.Run(variant, func(t *testing.T) {
			names := []string{"one/a", "one/b", "two/a", "two/b"}
			f := withOldAgents(t, claims, names...)
			f.EachSecond = func() {
				down := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
					return live.ConditionOf(f.get(name), "ServerReady").Status == "True"
				})
				if len(down) > 1 {
					t.Errorf("want one restart at a time, got %v", down)
				}
			}
			f.restartPending(exit.Usage, nil, "-A") // There is no terminal for the question.
			dry := f.restartPending(exit.Fine, nil, "-A", "--dry-run", "client")
			one := f.restartPending(exit.Fine, []string{"two/b-1"}, "-n", "two", "-l", "name=b", "--yes")
			f.restartPending(exit.Fine, []string{"one/a-1", "one/b-1", "two/a-1"}, "-A", "--yes")
			none := f.restartPending(exit.Fine, nil, "-A")
			golden.Compare(t, t.Name()+".txt", dry.String()+one.String()+none.String())
		})
	}
}

func TestRestartPendingStopsAtFailure(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		image string
		fault simulator.ImageFault
	}{
		"ServerCrashes":  {oldImage, simulator.ImageFault{Exits: true, ExitCode: 1}},
		"AgentNotPulled": {newAgent, simulator.ImageFault{Pull: true}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := withOldAgents(t, false, "one/a", "one/b")
			f.SetImageFault(tc.image, tc.fault)
			if got := f.restartPending(exit.Unhealthy, []string{"one/a-1"}, "-A", "--yes"); !strings.Contains(got.Err, "stopped at chroma one/a") {
				t.Errorf("want the name of the failure, got:\n%s", got)
			}
		})
	}
}

func TestRestartPendingLeavesRefusedChroma(t *testing.T) {
	skip.Below(t, level.Merge)
	f := withOldAgents(t, false, "one/a", "one/b")
	f.set("one/a", "priorityClassName", "missing")
	f.Advance(time.Minute)
	f.restartPending(exit.Refused, []string{"one/b-1"}, "-A", "--yes")
}

func TestRestartPendingRefusesFlags(t *testing.T) {
	for args, want := range map[string]string{
		"": "a name", "-A": "need --pending", "demo -l a=b": "need --pending", "demo --pending": "a name cannot",
		"--pending --selector=": "is empty", "--pending -A -n one": "would restart the other namespaces",
		"--pending --wait=false": "needs a name",
	} {
		if got := fixture.Run(t, nil, "", strings.Fields("restart "+args)...); got.Code != exit.Usage || !strings.Contains(got.Err, want) {
			t.Errorf("restart %s: want a usage error with %q, got:\n%s", args, want, got)
		}
	}
}
