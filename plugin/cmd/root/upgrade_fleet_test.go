package root_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/simulator"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const (
	oldImage = repository + "1.5.8"
	newImage = repository + "1.5.9"
)

// A fleet of Chromas in a running cluster. Their names are namespace/name.
type fleet struct {
	*fixture.Running

	t *testing.T
}

// newFleet with the old image.
func newFleet(t *testing.T, claims bool, names ...string) fleet {
	t.Helper()
	f := fleet{fixture.Start(t, claims), t}
	for _, name := range names {
		f.add(name, "kubectl-edit", "image: '"+oldImage+"'")
	}
	return f
}

func (f fleet) add(name, manager, spec string) {
	namespace, name, _ := strings.Cut(name, "/")
	if !strings.Contains(spec, "distributed") {
		spec += ", storage: {size: 1Gi}"
	}
	f.Create(manager, fmt.Sprintf(`{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma,
		metadata: {namespace: %s, name: %s, labels: {name: %[2]s}}, spec: {%s}}`, namespace, name, spec))
}

func (f fleet) get(name string) *unstructured.Unstructured {
	namespace, name, _ := strings.Cut(name, "/")
	return f.Get(cluster.Chroma(), namespace, name)
}

func (f fleet) set(name, field string, to any) {
	namespace, name, _ := strings.Cut(name, "/")
	if err := f.Edit(cluster.Chroma(), namespace, name, simulator.ManagerEdit, func(u *unstructured.Unstructured) {
		u.Object["spec"].(map[string]any)[field] = to
	}); err != nil {
		f.t.Error(err)
	}
}

func (f fleet) isChanged(name string) bool {
	return live.Text(f.get(name), "spec", "image") == newImage
}

func (f fleet) isUpgraded(name string) bool {
	return live.Text(f.get(name), "status", "image") == newImage
}

// once a condition holds during a command, something happens.
func (f fleet) once(holds func() bool, do func()) {
	f.EachSecond = func() {
		if holds() {
			f.EachSecond = nil
			do()
		}
	}
}

// An outcome of upgrade apply.
type outcome struct {
	Code exit.Code
	// States are "namespace/name State Reason".
	States []string
	// Written are the Chromas that the command has changed, sorted.
	Written []string
}

// apply the new image to all Chromas, and compare the outcome.
func (f fleet) apply(want outcome, args ...string) fixture.Result {
	f.t.Helper()
	before := len(f.Server.Changes())
	result := f.Command(append([]string{
		"upgrade", "apply", "-A", "--image", "1.5.9", "--check-registry=false", "--yes", "-o", "json", "--timeout", "5m",
	}, args...)...)
	var list v1.UpgradeResultList
	if err := json.Unmarshal([]byte(result.Out), &list); err != nil {
		f.t.Fatalf("%v: %s", err, result)
	}
	got := outcome{Code: result.Code}
	for _, item := range list.Items {
		got.States = append(got.States, strings.TrimSpace(fmt.Sprintf("%s/%s %s %s", item.Namespace, item.Name, item.State, item.Reason)))
	}
	for _, write := range f.Server.Changes()[before:] {
		if _, path, _ := strings.Cut(write.Path, "/namespaces/"); strings.Contains(path, "/chromas/") {
			got.Written = append(got.Written, strings.Replace(path, "/chromas", "", 1))
		}
	}
	slices.Sort(got.Written)
	if diff := cmp.Diff(want, got); diff != "" {
		f.t.Fatalf("-want, +got:\n%s\n%s", diff, result)
	}
	return result
}

func TestFleetUpgradesOneFirstAndThenInParallel(t *testing.T) {
	skip.Below(t, level.Merge)
	for variant, claims := range map[string]bool{"Composites": false, "Claims": true} {
		t.Run(variant, func(t *testing.T) {
			names := []string{"one/a", "one/b", "two/a", "two/b"}
			f := newFleet(t, claims, names...)
			var together []string
			f.EachSecond = func() {
				if now := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return f.isChanged(name) == f.isUpgraded(name) }); len(now) > 0 {
					together = append(together, strings.Join(now, " "))
				}
			}
			f.apply(outcome{States: []string{"one/a Upgraded", "one/b Upgraded", "two/a Upgraded", "two/b Upgraded"}, Written: names}, "--parallel", "2")
			if !slices.Contains(together, "one/b two/a") || together[0] != "one/a" || slices.ContainsFunc(together, func(now string) bool {
				return len(strings.Fields(now)) > 2 || strings.HasPrefix(now, "one/a ")
			}) {
				t.Errorf("want one/a alone, and then two at a time, got %q", slices.Compact(together))
			}
			f.apply(outcome{States: []string{"one/a Current", "one/b Current", "two/a Current", "two/b Current"}})
		})
	}
}

func TestFleetStopsAtFailureAndContinuesAfterFix(t *testing.T) {
	skip.Below(t, level.Merge)
	type fault struct {
		reason string
		cause  func(fleet)
	}
	image := func(is simulator.ImageFault) func(fleet) { return func(f fleet) { f.SetImageFault(newImage, is) } }
	cases := map[string]fault{
		"Crash": {"CrashLoopBackOff", image(simulator.ImageFault{Exits: true, ExitCode: 1})},
		"Pull":  {"ImagePullBackOff", image(simulator.ImageFault{Pull: true})},
		"DamagedData": {"IndexDamaged", func(f fleet) {
			volume := f.Volume(f.Get(cluster.PersistentVolumeClaim(), "one", "a-1").GetUID())
			volume.Damaged, volume.LogKept = true, false
		}},
		"CrashesWhenReady": {"CrashLoopBackOff", func(f fleet) {
			f.once(func() bool { return f.isUpgraded("one/a") }, func() {
				f.SetImageFault(newImage, simulator.ImageFault{Exits: true, ExitCode: 1})
				f.CrashPod("one", "a-1", 1, false)
			})
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, false, "one/a", "one/b")
			f.CatchUp()
			tc.cause(f)
			stopped := outcome{Code: exit.Unhealthy, States: []string{"one/a Failed " + tc.reason, "one/b Pending"}, Written: []string{"one/a"}}
			f.apply(stopped, "--parallel", "2")

			stopped.Written = nil // The second run does not pass the failure.
			f.apply(stopped)

			f.Heal()
			f.Volume(f.Get(cluster.PersistentVolumeClaim(), "one", "a-1").GetUID()).Damaged = false
			if err := f.Delete(cluster.Pod(), "one", "a-1", metav1.DeletePropagationBackground); err != nil {
				t.Fatal(err)
			}
			f.Advance(20 * time.Second)
			f.apply(outcome{States: []string{"one/a Current", "one/b Upgraded"}, Written: []string{"one/b"}})
		})
	}
}

// TestFleetStartsNothingBesideProblem: one/c passes while one/b still has time to recover. Its place stays free.
func TestFleetStartsNothingBesideProblem(t *testing.T) {
	skip.Below(t, level.Merge)
	f := newFleet(t, false, "one/a", "one/b", "one/c", "one/d")
	f.CatchUp()
	volume := f.Volume(f.Get(cluster.PersistentVolumeClaim(), "one", "b-1").GetUID())
	volume.Damaged, volume.LogKept = true, false
	f.apply(outcome{
		Code: exit.Unhealthy, States: []string{"one/a Upgraded", "one/b Failed IndexDamaged", "one/c Upgraded", "one/d Pending"},
		Written: []string{"one/a", "one/b", "one/c"},
	}, "--parallel", "2")
	f.apply(outcome{States: []string{"one/a Current", "one/c Current", "one/d Upgraded"}, Written: []string{"one/d"}}, "-l", "name!=b")
}

// TestFleetChecksAgain: something happens to a Chroma that has passed, while the next one starts.
func TestFleetChecksAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	names := []string{"one/a", "one/b", "one/c"}
	cases := map[string]struct {
		during string
		do     func(fleet)
		want   outcome
	}{
		"FirstRunsOutOfMemory": {
			"one/b", func(f fleet) { f.CrashPod("one", "a-1", 137, true) },
			outcome{exit.Unhealthy, []string{"one/a Failed Restarted", "one/b Upgraded", "one/c Pending"}, names[:2]},
		},
		"SecondCrashesAtEnd": {
			"one/c", func(f fleet) { f.CrashPod("one", "b-1", 1, false) },
			outcome{exit.Unhealthy, []string{"one/a Upgraded", "one/b Failed Restarted", "one/c Upgraded"}, names},
		},
		"FirstIsSetBack": {
			"one/b", func(f fleet) { f.set("one/a", "image", oldImage) },
			outcome{exit.Refused, []string{"one/a Failed SpecChanged", "one/b Upgraded", "one/c Pending"}, names[:2]},
		},
		"FirstIsDrained": {
			"one/b", func(f fleet) { f.Delete(cluster.Pod(), "one", "a-1", metav1.DeletePropagationBackground) },
			outcome{exit.Fine, []string{"one/a Upgraded", "one/b Upgraded", "one/c Upgraded"}, names},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, false, names...)
			f.once(func() bool { return f.isChanged(tc.during) }, func() { tc.do(f) })
			f.apply(tc.want)
		})
	}
}

// TestFleetKeepsMirrorOutOfSpec: the status names the mirror of a webhook.
func TestFleetKeepsMirrorOutOfSpec(t *testing.T) {
	f := newFleet(t, false)
	f.SetImageWebhook(func(image string) string { return strings.Replace(image, "docker.io", "mirror.example.org", 1) }, false)
	f.add("one/a", "kubectl-edit", "image: '"+oldImage+"'")
	f.CatchUp()
	if got := live.Text(f.get("one/a"), "status", "image"); !strings.HasPrefix(got, "mirror.example.org") {
		t.Fatalf("want the mirror in the status, got %s", got)
	}
	got := f.apply(outcome{States: []string{"one/a Upgraded"}, Written: []string{"one/a"}})
	if !f.isChanged("one/a") || strings.Contains(got.Err, "the repository changes") {
		t.Errorf("want %s in the spec without a note, got:\n%s", newImage, got)
	}
}

func TestGitOpsManifestWithoutImage(t *testing.T) {
	f := newFleet(t, false)
	f.add("one/a", "argocd-controller", "hibernate: false")
	f.apply(outcome{Code: exit.Refused, States: []string{"one/a Refused ManagedByGitOps"}}, "--image", "1.5.10")
	for _, selection := range [][]string{{"a"}, {"--all", "--force-conflicts"}} {
		got := f.Command(append([]string{"upgrade", "apply", "-n", "one", "--image", "1.5.10", "--check-registry=false", "--dry-run=client"}, selection...)...)
		if got.Code != exit.Fine || !strings.Contains(got.Err, "argocd-controller manages this Chroma. Add spec.image") {
			t.Errorf("%v: want only a note, got:\n%s", selection, got)
		}
	}
}

func TestFleetChecksInterruptedUpgrade(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		interruptWhen func(fleet, string) bool
		afterwards    func(fleet)
		want          outcome
	}{
		"Succeeds": {fleet.isChanged, func(fleet) {}, outcome{States: []string{"one/a Current", "one/b Upgraded"}, Written: []string{"one/b"}}},
		"Fails": {
			fleet.isChanged, func(f fleet) { f.SetImageFault(newImage, simulator.ImageFault{Pull: true}) },
			outcome{Code: exit.Unhealthy, States: []string{"one/a Failed ImagePullBackOff", "one/b Pending"}},
		},
		"IsReadyAndFailsLater": {
			fleet.isUpgraded, func(f fleet) {
				f.SetImageFault(newImage, simulator.ImageFault{Exits: true, ExitCode: 1})
				f.once(func() bool { return true }, func() { f.CrashPod("one", "a-1", 1, false) })
			},
			outcome{Code: exit.Unhealthy, States: []string{"one/a Failed CrashLoopBackOff", "one/b Pending"}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, false, "one/a", "one/b")
			f.once(func() bool { return tc.interruptWhen(f, "one/a") }, func() { f.Server.Interrupt() })
			got := f.apply(outcome{Code: exit.Error, States: []string{"one/a Started", "one/b Pending"}, Written: []string{"one/a"}})
			if !strings.Contains(got.Err, "run the command again") {
				t.Errorf("want to read how to continue, got:\n%s", got)
			}
			tc.afterwards(f)
			f.apply(tc.want)
		})
	}
}

// TestFleetWaitsBesideUnreadyServer: the new server of one/b ends, and is never ready again. The place of one/c stays free.
func TestFleetWaitsBesideUnreadyServer(t *testing.T) {
	skip.Below(t, level.Merge)
	const other = "ghcr.io/chroma-core/chroma:"
	for name, trouble := range map[string]func(fleet){
		"Restarts": func(f fleet) { f.CrashPod("one", "b-1", 1, false) },
		"PodFails": func(f fleet) { f.EvictPod("one", "b-1", "Failed") },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, false, "one/a", "one/c", "one/d")
			f.add("one/b", "kubectl-edit", "image: '"+other+"1.5.8'")
			f.once(func() bool { return live.Text(f.get("one/b"), "status", "image") == other+"1.5.9" }, func() {
				f.SetImageFault(other+"1.5.9", simulator.ImageFault{NeverReady: true})
				trouble(f)
			})
			f.apply(outcome{
				exit.TimedOut, []string{"one/a Upgraded", "one/b Failed TimedOut", "one/c Upgraded", "one/d Pending"}, []string{"one/a", "one/b", "one/c"},
			}, "--parallel", "2", "--timeout", "30s")
		})
	}
}

func TestFleetMeetsOtherChanges(t *testing.T) {
	skip.Below(t, level.Merge)
	afterFirstWrite := func(do func(fleet)) func(fleet) {
		return func(f fleet) { f.once(func() bool { return f.isChanged("one/a") }, func() { do(f) }) }
	}
	first, both := []string{"one/a"}, []string{"one/a", "two/b"}
	cases := map[string]struct {
		before func(fleet)
		args   []string
		want   outcome
	}{
		"NeverReady": {
			before: func(f fleet) { f.SetImageFault(newImage, simulator.ImageFault{NeverReady: true}) }, args: []string{"--timeout", "40s"},
			want: outcome{exit.TimedOut, []string{"one/a Failed TimedOut", "two/b Pending"}, first},
		},
		"CrossplaneDown": {
			before: func(f fleet) { f.SetCrossplaneDown(true) }, args: []string{"--timeout", "20s"},
			want: outcome{exit.TimedOut, []string{"one/a Failed TimedOut", "two/b Pending"}, first},
		},
		"PullWorksLater": {
			before: func(f fleet) {
				f.SetImageFault(newImage, simulator.ImageFault{Pull: true})
				f.once(func() bool { return live.ConditionOf(f.get("one/a"), "ServerReady").Reason == "ImagePullBackOff" }, f.Heal)
			},
			want: outcome{exit.Fine, []string{"one/a Upgraded", "two/b Upgraded"}, both},
		},
		"HibernatedWhileCrashing": {
			before: func(f fleet) {
				f.SetImageFault(newImage, simulator.ImageFault{Exits: true, ExitCode: 1})
				f.once(func() bool { return live.ConditionOf(f.get("one/a"), "ServerReady").Reason == "CrashLoopBackOff" }, func() { f.set("one/a", "hibernate", true) })
			},
			want: outcome{exit.Refused, []string{"one/a Failed Hibernated", "two/b Pending"}, first},
		},
		"DeletedWhileStarting": {
			before: afterFirstWrite(func(f fleet) { f.Delete(cluster.Chroma(), "one", "a", metav1.DeletePropagationBackground) }),
			want:   outcome{exit.Refused, []string{"one/a Failed Deleted", "two/b Pending"}, first},
		},
		"PrepareFails": {
			before: func(f fleet) {
				f.Volume(f.Get(cluster.PersistentVolumeClaim(), "one", "a-1").GetUID()).Unreadable = true
			},
			want: outcome{exit.Unhealthy, []string{"one/a Failed NotChecked", "two/b Pending"}, first},
		},
		"StartsWithoutAgent": {
			before: func(f fleet) {
				agents, _, _ := unstructured.NestedSlice(f.Get(cluster.Pod(), "one", "a-1").Object, "spec", "initContainers")
				f.SetImageFault(agents[0].(map[string]any)["image"].(string), simulator.ImageFault{Exits: true, ExitCode: 2})
			},
			want: outcome{exit.Unhealthy, []string{"one/a Failed NotChecked", "two/b Pending"}, first},
		},
		"AgentDoesNotKnowVersion": {
			args: []string{"--image", "1.99.0"}, before: func(fleet) {}, want: outcome{exit.Fine, []string{"one/a Upgraded", "two/b Upgraded"}, both},
		},
		"WebhookKeepsVersion": {
			before: func(f fleet) {
				f.SetImageWebhook(func(image string) string { return strings.Replace(image, newImage, oldImage, 1) }, false)
			},
			want: outcome{exit.Unhealthy, []string{"one/a Failed ImageRewritten", "two/b Pending"}, first},
		},
		"ImageSetBack": {
			before: afterFirstWrite(func(f fleet) { f.set("one/a", "image", oldImage) }),
			want:   outcome{exit.Refused, []string{"one/a Failed SpecChanged", "two/b Pending"}, first},
		},
		"HibernatedBeforeItsTurn": {
			before: afterFirstWrite(func(f fleet) { f.set("two/b", "hibernate", true) }),
			want:   outcome{exit.Fine, []string{"one/a Upgraded", "two/b Skipped Hibernated"}, first},
		},
		"DeletedBeforeItsTurn": {
			before: afterFirstWrite(func(f fleet) { f.Delete(cluster.Chroma(), "two", "b", metav1.DeletePropagationBackground) }),
			want:   outcome{exit.Fine, []string{"one/a Upgraded", "two/b Skipped Deleted"}, first},
		},
		"MayNotWrite": {
			before: func(f fleet) { f.Fault = patch(fixture.Forbid("/namespaces/one/")) },
			want:   outcome{exit.Error, []string{"one/a Unknown Error", "two/b Upgraded"}, []string{"two/b"}},
		},
		"MayNotRead": {
			before: func(f fleet) { f.Fault = fixture.Forbid("/namespaces/one/") },
			want:   outcome{exit.Error, []string{"one/a Unknown Error", "two/b Upgraded"}, []string{"two/b"}},
		},
		"MayNotCheckEarlierUpgrade": {
			before: func(f fleet) {
				f.set("one/a", "image", newImage)
				f.Fault = fixture.Forbid("/namespaces/one/")
			},
			want: outcome{exit.Error, []string{"one/a Failed Error", "two/b Pending"}, nil},
		},
		"WriteFails": {
			before: func(f fleet) {
				f.Fault = func(w http.ResponseWriter, r *http.Request) bool {
					return lasting(r.Method, r.URL.Path, r.URL.RawQuery) && fixture.Break("/")(w, r)
				}
			},
			want: outcome{exit.Error, []string{"one/a Failed Error", "two/b Pending"}, nil},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, false, both...)
			f.CatchUp()
			tc.before(f)
			f.apply(tc.want, tc.args...)
		})
	}
}

func TestFleetBacksUpEachChromaFirst(t *testing.T) {
	skip.Below(t, level.Merge)
	for end, want := range map[string]outcome{
		"Complete": {exit.Refused, []string{"default/demo Upgraded", "default/plain Refused BackupNotPossible"}, []string{"default/demo"}},
		"Failed":   {exit.Unhealthy, []string{"default/demo Failed BackupFailed", "default/plain Refused BackupNotPossible"}, nil},
	} {
		t.Run(end, func(t *testing.T) {
			f := newFleet(t, false, "default/plain")
			f.Create("kubectl", `{apiVersion: v1, kind: Secret, metadata: {name: restic, namespace: default}}`)
			f.add("default/demo", "kubectl", "image: '"+oldImage+"', backup: {schedule: '0 3 * * *', repositorySecret: {name: restic}}")
			f.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				if strings.Contains(r.URL.Path, "/jobs/") {
					says(result)(f.Server)
				}
				return backupJobOf(end)(w, r)
			}
			f.apply(want, "--backup")
			if first := f.Server.Changes()[0]; !strings.HasSuffix(first.Path, "/jobs") {
				t.Errorf("want the Job first, got %s", first)
			}
		})
	}
}

// mixedFleet has what a platform team meets.
func mixedFleet(t *testing.T) fleet {
	t.Helper()
	f := newFleet(t, false, "shop/asleep", "shop/web")
	f.add("shop/argo", "argocd-controller", "image: '"+oldImage+"'")
	f.add("shop/broken", "kubectl-edit", "image: '"+repository+"1.5.7'")
	f.add("team/file", "kubectl", "image: 'ghcr.io/chroma-core/chroma:1.4.1'")
	f.add("team/newer", "kubectl-edit", "image: '"+repository+"1.5.10'")
	f.add("team/pinned", "argocd-controller", "image: 'chromadb/chroma:1.5.9@sha256:"+strings.Repeat("a", 64)+"'")
	f.add("vectors/big", "kubectl", "mode: distributed, distributed: {version: 52ce844, postgres: {host: postgres, credentialsSecret: {name: pg}}, "+
		"objectStorage: {s3: {credentialsSecret: {name: s3}}}}")
	f.SetImageFault(repository+"1.5.7", simulator.ImageFault{Pull: true})
	f.Advance(time.Minute)
	f.set("shop/asleep", "hibernate", true)
	return f
}

func TestMixedFleet(t *testing.T) {
	skip.Below(t, level.Merge)
	f := mixedFleet(t)
	apply := []string{"upgrade", "apply", "--image", "1.5.9", "--check-registry=false"}
	// Only the last command changes the cluster.
	for _, tc := range []struct {
		name   string
		args   []string
		code   exit.Code
		writes int
	}{
		{"plan", []string{"upgrade", "plan", "-A", "--image", "1.5.9"}, exit.Refused, 0},
		{"plan-selected", []string{"upgrade", "plan", "-n", "shop", "-l", "name=web", "--image", "1.5.9"}, exit.Fine, 0},
		{"plan-nothing", []string{"upgrade", "plan", "-n", "shop", "-l", "name=file", "--image", "1.5.9", "-o", "json"}, exit.Fine, 0},
		{"nothing", append(apply, "-n", "default", "--all"), exit.Fine, 0},
		{"dry-run", append(apply, "-A", "--dry-run=server", "-o", "yaml"), exit.Refused, 0},
		{"forced", append(apply, "-A", "-l", "name=argo", "--force-conflicts", "--dry-run=client"), exit.Fine, 0},
		{"other-repository", append(apply, "-n", "team", "-l", "name=file", "--image", newImage, "--dry-run=client"), exit.Fine, 0},
		{"not-asked", append(apply, "-n", "shop", "--all"), exit.Usage, 0},
		{"apply", append(apply, "-A", "--yes"), exit.Refused, 2},
	} {
		got := f.Command(tc.args...)
		golden.Compare(t, "upgrade/fleet/"+tc.name+".txt", "$ kubectl chroma "+strings.Join(tc.args, " ")+"\n"+withoutWaits(got).String())
		if writes := f.Server.Changes(); got.Code != tc.code || len(writes) != tc.writes {
			t.Errorf("%s: want exit code %d and %d writes, got %v and:\n%s", tc.name, tc.code, tc.writes, writes, got)
		}
	}
	if got := live.Text(f.get("team/file"), "status", "image"); got != "ghcr.io/chroma-core/chroma:1.5.9" {
		t.Errorf("want the new version from its own registry, got %s", got)
	}
}

// withoutWaits leaves out the lines whose times and order depend on the steps of the function.
func withoutWaits(got fixture.Result) fixture.Result {
	got.Err = strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(got.Err)), func(line string) bool {
		return strings.Contains(line, "  waiting: ") || strings.Contains(line, "must stay ready")
	}), "")
	return got
}

func TestFleetAsksRegistryOncePerImage(t *testing.T) {
	skip.Below(t, level.Merge)
	var asked []string
	host := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/manifests/") {
			asked = append(asked, r.URL.Path)
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	f := newFleet(t, false)
	for _, name := range []string{"one/a", "one/b"} {
		f.add(name, "kubectl-edit", "product: chroma, image: '"+oldImage+"'")
	}
	f.CatchUp()
	f.Server.Edit("CompositionRevision", "chromas.chroma.chromadotnet.org-0000001", func(u *unstructured.Unstructured) {
		step := u.Object["spec"].(map[string]any)["pipeline"].([]any)[0].(map[string]any)
		step["input"].(map[string]any)["images"] = map[string]any{"allowed": []any{host + "/chroma"}}
	})
	f.Server.Fault, f.Server.RealTime = nil, true
	got := fixture.Run(t, f.Server, "", "upgrade", "apply", "-A", "--yes", "--image", host+"/chroma:1.5.9")
	if got.Code != exit.Refused || strings.Count(got.Out, "TagNotFound") != 2 || len(asked) != 1 || len(f.Server.Changes()) > 0 {
		t.Errorf("want two refusals after one request, got %v and:\n%s", asked, got)
	}
}

func TestFleetUsageErrors(t *testing.T) {
	for args, want := range map[string]string{
		"apply":                    "is required",
		"apply -A --selector=":     "--selector is empty",
		"apply -A --image=":        "--image is empty",
		"apply -l a=b=c":           "--selector:",
		"apply -l a=b=c -l a=b":    "--selector:",
		"apply -A -n staging":      "cannot be used with --namespace",
		"apply --all -l a=b":       "--all cannot",
		"apply -A --parallel 0":    "at least 1",
		"apply -A --wait=false":    "needs a name",
		"apply demo -A":            "a name cannot",
		"apply demo --parallel 2":  "a name cannot",
		"apply demo --output json": "a name cannot",
		"plan demo --selector a=b": "a name cannot",
		"plan --selector a=b=c":    "--selector:",
		"plan -A --trace":          "needs a name",
	} {
		server := fixture.Serve(t)
		got := fixture.Run(t, server, "", slices.Insert(strings.Fields("upgrade "+args), 2, "--image=1.5.9")...)
		if got.Code != exit.Usage || !strings.Contains(got.Err, want) || len(server.Requests()) > 0 {
			t.Errorf("%s: want %q and no request, got %v and:\n%s", args, want, server.Requests(), got)
		}
	}
}

func TestRepeatedSelector(t *testing.T) {
	const want = "a=b,c=d"
	for _, command := range []string{"check", "plan", "apply"} {
		server, query := fixture.Serve(t), ""
		server.Fault = func(_ http.ResponseWriter, r *http.Request) bool {
			if selector := r.URL.Query().Get("labelSelector"); selector != "" {
				query = selector
			}
			return false
		}
		if got := fixture.Run(t, server, "", "upgrade", command, "--image=1.5.9", "-l", "a=b", "-l", "c=d"); query != want {
			t.Errorf("%s: want %s, got %q and:\n%s", command, want, query, got)
		}
	}
}
