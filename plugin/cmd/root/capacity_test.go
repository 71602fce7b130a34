package root_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withConditions serves a ready Chroma with more conditions, each like "Type Status Reason".
func withConditions(t *testing.T, added ...string) *fixture.Server {
	t.Helper()
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		conditions, _, _ := unstructured.NestedSlice(u.Object, "status", "conditions")
		for _, text := range added {
			parts := strings.Fields(text)
			conditions = append(conditions,
				map[string]any{"type": parts[0], "status": parts[1], "reason": parts[2], "message": "The message."})
		}
		_ = unstructured.SetNestedSlice(u.Object, conditions, "status", "conditions")
	})
	return server
}

func TestCheckLeadsWithLackOfCapacity(t *testing.T) {
	for condition, fails := range map[string]bool{
		"False VolumeFull": true, "False MemoryAtCeiling": true, "False RecentlyKilled": true,
		"True VolumeGrowing": false, "True EnoughCapacity": false,
	} {
		t.Run(condition, func(t *testing.T) {
			server := withConditions(t, "CapacityAvailable "+condition)
			got := fixture.Run(t, server, "", "check", "demo", "-n", "default", "--write=false", "-o", "json")
			var list v1.CheckList
			if err := json.Unmarshal([]byte(got.Out), &list); err != nil {
				t.Fatalf("%v: %s", err, got)
			}
			headline := v1.Check{Name: "Capacity", Result: v1.ResultFailed, Message: strings.Fields(condition)[1] + ": The message."}
			if diff := cmp.Diff([]bool{fails, fails}, []bool{got.Code == exit.Unhealthy, list.Items[0] == headline}); diff != "" {
				t.Errorf("the failure and the headline: -want, +got:\n%s\n%s", diff, got)
			}
		})
	}
}

func TestExplainLeadsWithWorstProblem(t *testing.T) {
	const outdated, failed = "RestartPending True AgentOutdated", "BackupReady False BackupFailed"
	for want, conditions := range map[string][]string{
		"VolumeFull":       {outdated, failed, "CapacityAvailable False VolumeFull"},
		"RecentlyKilled":   {"CapacityAvailable False RecentlyKilled"},
		"BackupFailed":     {outdated, failed},
		"HistoryShortened": {outdated, "HistoryKept False HistoryShortened"},
	} {
		got := fixture.Run(t, withConditions(t, conditions...), "", "explain", "demo", "-n", "default")
		if first, _, _ := strings.Cut(got.Out, "\n"); first != want {
			t.Errorf("want %s first, got:\n%s", want, got)
		}
	}
}

func TestTableShowsPendingRestartAfterWorseProblem(t *testing.T) {
	server := withConditions(t, "RestartPending True AgentOutdated", "CapacityAvailable False VolumeFull")
	if got := fixture.Run(t, server, "", "status", "-n", "default"); !strings.Contains(got.Out, " VolumeFull, RestartPending ") {
		t.Errorf("want both problems, got:\n%s", got)
	}
}

func TestCopyOfGrownChromaHasPresentSizes(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "grown")...)
	got := fixture.Run(t, server, "", "restore", "latest", "--of", "demo", "--name", "copy", "-n", "default", "--wait=false")
	var sizes []string
	server.Edit("Chroma", "copy", func(u *unstructured.Unstructured) {
		sizes = []string{
			live.Text(u, "spec", "storage", "size"), live.Text(u, "spec", "storage", "maxSize"),
			live.Text(u, "spec", "resources", "limits", "memory"), live.Text(u, "spec", "maxMemory"),
		}
	})
	if diff := cmp.Diff([]string{"20Gi", "100Gi", "4Gi", "8Gi"}, sizes); diff != "" {
		t.Errorf("-want, +got:\n%s\n%s", diff, got)
	}
}

// The user of one namespace may not read what the function asks for during a shortage.
func TestShortageLeadsWithSize(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, tc := range map[string]struct{ reason, patch string }{
		"volume-full":        {"VolumeFull", `{"storage":{"size":"20Gi"}}`},
		"volume-full-at-max": {"VolumeFull", `{"storage":{"maxSize":"20Gi"}}`},
		"volume-full-fixed":  {"VolumeFull", `{"storage":{"size":"20Gi"}}}' && kubectl chroma backup create`},
		"volume-at-ceiling":  {"VolumeAtCeiling", `{"storage":{"maxSize":"20Gi"}}`},
		"volume-cannot-grow": {"VolumeCannotGrow", `{"storage":{"size":"20Gi"}}}' && kubectl chroma backup create`},
		"memory-at-ceiling":  {"MemoryAtCeiling", `{"maxMemory":"4Gi"}`},
		"memory-cannot-grow": {reason: "MemoryCannotGrow"}, // No patch helps before the quota or the Node changes.
		"recently-killed":    {"RecentlyKilled", `{"limits":{"memory":"4Gi"}}`},
	} {
		for user, fault := range map[string]fixture.Fault{
			"Administrator": nil, "NoClasses": fixture.Forbid("/storageclasses"), "NoNodes": fixture.Forbid("/nodes"),
		} {
			t.Run(name+"/"+user, func(t *testing.T) {
				server := fixture.Serve(t, fixture.Load(t, name)...)
				server.Fault = fault
				run := func(line string) fixture.Result {
					return fixture.Run(t, server, "", strings.Fields(line+" demo -n default")...)
				}
				for _, command := range []string{"status", "explain", "check --write=false"} {
					got := run(command)
					_, first, _ := strings.Cut(got.Out, "kubectl patch")
					first, _, _ = strings.Cut(strings.Join(strings.Fields(first), " "), "kubectl patch")
					fails := command == "check --write=false"
					if !strings.Contains(got.Out, tc.reason) || !strings.Contains(first, tc.patch) || fails && got.Code != exit.Unhealthy {
						t.Errorf("%s: want %s, and %s in the first patch, got:\n%s", command, tc.reason, tc.patch, got)
					}
				}
			})
		}
	}
}

func TestReplaceKeepsGrownSize(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "grown")
	size := func() string {
		return live.Text(r.Get(cluster.PersistentVolumeClaim(), "default", "demo-1"), "spec", "resources", "requests", "storage")
	}
	r.backups[0].Size = 101 << 30
	r.do(replaceDemo, exit.Refused, "Raise spec.storage.maxSize first")
	r.backups[0].Size = 15 << 30 // More than spec.storage.size.
	r.do(replaceDemo, exit.Fine, "the new volume starts with 20Gi", "Restored the files.")
	sizes := []string{size()}
	r.do("volume accept demo --yes --volume "+r.volume(0), exit.Fine)
	// Each PersistentVolume of this cluster has 100Gi.
	if diff := cmp.Diff([]string{"20Gi", "100Gi"}, append(sizes, size())); diff != "" {
		t.Errorf("the new and the returned PVC: -want, +got:\n%s", diff)
	}
}

func TestReplaceEnlargesFixedVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, state := range []string{"volume-full-fixed", "volume-cannot-grow"} {
		t.Run(state, func(t *testing.T) {
			r := newReplacing(t, state)
			r.edit("{storage: {size: 20Gi}}")
			r.do(replaceDemo, exit.Fine, "Restored the files.")
			r.Advance(time.Minute)
			got := []string{
				live.Text(r.Get(cluster.PersistentVolumeClaim(), "default", "demo-1"), "spec", "resources", "requests", "storage"),
				live.ConditionOf(r.demo(), "CapacityAvailable").Reason,
			}
			if diff := cmp.Diff([]string{"20Gi", "EnoughCapacity"}, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
