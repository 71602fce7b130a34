package root_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestStatusShowsVolume(t *testing.T) {
	cases := map[string]struct {
		state chroma.VolumeStatus
		// function is the state in the status of the Chroma.
		function chroma.VolumeState
		purge    bool
		// free space in GiB. 0: 4 of 10.
		free int64
		want string
	}{
		"Full": {
			state: chroma.VolumeStatus{State: chroma.VolumeIntact}, purge: true, free: 1, want: "intact, log not kept: completing it needs 15 % of the volume free",
		},
		"Empty":    {state: chroma.VolumeStatus{State: chroma.VolumeEmpty}, want: "intact, log complete, 2.0 MiB"},
		"Intact":   {state: chroma.VolumeStatus{State: chroma.VolumeIntact}, want: "intact, log complete, 2.0 MiB"},
		"NotKept":  {state: chroma.VolumeStatus{State: chroma.VolumeIntact}, purge: true, want: "intact, log not kept"},
		"Rebuilt":  {state: chroma.VolumeStatus{State: chroma.VolumeIndexRebuilt, Collections: []string{"a", "b"}}, want: "rebuilt: a, b; log complete, 2.0 MiB"},
		"Damaged":  {state: chroma.VolumeStatus{State: chroma.VolumeIndexDamaged, Collections: []string{"a"}}, want: "damaged: a; log incomplete"},
		"NotBuilt": {state: chroma.VolumeStatus{State: chroma.VolumeIndexNotBuilt, Collections: []string{"a"}}, want: "not built: a; log complete, 2.0 MiB"},
		"Log":      {state: chroma.VolumeStatus{State: chroma.VolumeLogIncomplete, Collections: []string{"a"}}, want: "intact, log incomplete"},
		"WithoutWAL": {
			state: chroma.VolumeStatus{State: chroma.VolumeIntact, WithoutWAL: true},
			want:  "intact, log complete, 2.0 MiB\n  Database     without WAL mode: a power failure can undo the creation of a collection",
		},
		"Database":  {state: chroma.VolumeStatus{State: chroma.VolumeDatabaseDamaged}, want: "not checked\n  Database     damaged"},
		"Stalled":   {state: chroma.VolumeStatus{State: chroma.VolumeServerStalled}, want: "stalled, so requests can fail; log complete, 2.0 MiB"},
		"Withdrawn": {state: chroma.VolumeStatus{State: chroma.VolumeIntact}, function: chroma.VolumeNotChecked, want: "not checked"},
		"Unchecked": {state: chroma.VolumeStatus{State: chroma.VolumeNotChecked, Message: "disk I/O error"}, want: "not checked"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			server.AddAgent("demo-1")
			server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
				_ = unstructured.SetNestedField(u.Object, string(cmp.Or(tc.function, tc.state.State)), "status", "volume", "state")
			})
			free := cmp.Or(tc.free, 4)
			server.Agent = &report.Volume{Size: 10 << 30, Free: free << 30, Collections: 1, Records: 12000, LogSize: 2 << 20, LogKept: !tc.purge, Prepared: &tc.state}
			got := fixture.Run(t, server, "", "status", "demo", "-n", "default")
			want := fmt.Sprintf(`
  Space        %d.0 GiB used, %d.0 GiB free
  Content      1 collection, 12,000 records
  Indexes      %s
`, 10-free, free, tc.want)
			if got.Code != exit.Fine || !strings.Contains(got.Out, want) {
				t.Errorf("want %s\ngot:\n%s", want, got)
			}
		})
	}
}

func TestStatusShowsHistorySpaceAndMemory(t *testing.T) {
	skip.Below(t, level.Merge)
	const since, indexes = "since 2025-12-31T01:00:00Z (24h)", "  Indexes      intact, log complete, 512 MiB\n"
	const killed = "               The server can be killed when queries load the indexes. Raise spec.resources.limits.memory.\n"
	yesterday := fixture.Now().Add(-24 * time.Hour)
	cases := map[string]struct {
		change     func(*report.Volume)
		limit      string
		text, json string
	}{
		"OlderAgent": {change: func(*report.Volume) {}, text: indexes + "\n", json: `"state": "Intact" }`},
		"History": {
			change: func(v *report.Volume) { v.HistorySince = yesterday }, text: "  History      " + since + "\n\n", json: `"historySince": "2025-12-31T01:00:00Z"`,
		},
		"Shortened": {
			change: func(v *report.Volume) { v.HistorySince, v.Prepared.HistoryShortened = yesterday, true },
			text:   since + ", shortened: the volume was short of space\n", json: `"historyShortened": true`,
		},
		"NoHistory": {change: func(v *report.Volume) { v.NotCompacted = "Why." }, text: "  History      none. Why.\n\n", json: `"notCompacted": "Why."`},
		"NotCompacted": {
			change: func(v *report.Volume) { v.HistorySince, v.NotCompacted = yesterday, "Why." },
			text:   since + "\n               Why.\n\n", json: `"notCompacted": "Why."`,
		},
		"Compact": {
			change: func(v *report.Volume) { v.Compact = &report.CompactEstimate{Frees: 1 << 30, Needs: 8 << 30} },
			text:   "  Compact      would free 1.0 GiB\n", json: `"compact": { "frees": 1073741824, "needs": 8589934592 }`,
		},
		"CompactLacksSpace": {
			change: func(v *report.Volume) {
				v.FreePages, v.Compact = 1<<30, &report.CompactEstimate{Frees: 1 << 30, Needs: 9 << 30, Folders: []string{"a.damaged"}}
			},
			text: "would free 1.0 GiB, but needs 9.0 GiB of free space outside the database; 1 folder with old indexes can have deleted vectors\n",
			json: `"folders": [ "a.damaged" ]`,
		},
		"FreePages": {
			change: func(v *report.Volume) { v.Free, v.FreePages, v.LogKept = 1<<30, 5<<30, false }, json: `"free": 1073741824, "freePages": 5368709120`,
			text: "9.0 GiB used, 1.0 GiB free\n               The database can reuse 5.0 GiB of the used space, but an index cannot.\n" +
				"  Content      3 collections, 120,000 records\n  Indexes      intact, log not kept\n",
		},
		"Room": {
			change: func(v *report.Volume) { v.Free, v.Room = 4<<30, new(int64(3<<30)) }, json: `"room": 3221225472`,
			text: "6.0 GiB used, 3.0 GiB free for new data\n" +
				"               Another 1.0 GiB is reserved for deletions and for saving the indexes.\n",
		},
		"NoRoom": {
			change: func(v *report.Volume) { v.Free, v.Room = 1<<30, new(int64(0)) },
			text:   "9.0 GiB used, no room for new data\n", json: `"room": 0`,
		},
		"EnoughFiles": {
			change: func(v *report.Volume) { v.Collections, v.OpenFilesLimit = 270, 524288 },
			text:   indexes + "\n", json: `"openFilesLimit": 524288 }`,
		},
		"FewFiles": {
			change: func(v *report.Volume) { v.Collections, v.OpenFilesLimit = 900, 4096 },
			text:   "about 3,650 for all indexes, limit 4,096\n               At the limit", json: `"nearOpenFilesLimit": true`,
		},
		"FilesOfOlderPod": {
			change: func(v *report.Volume) { v.Collections = 200 },
			text:   "about 850 for all indexes, limit unknown, and can be 1,024\n", json: `"nearOpenFilesLimit": true`,
		},
		"SuspectVectors": {
			change: func(v *report.Volume) { v.Prepared.Message = report.MessageSuspectVectors },
			text:   "The agent took vectors from a damaged index", json: `"suspectVectors": true`,
		},
		"Largest": {
			change: func(v *report.Volume) {
				v.Largest = []report.Collection{{Tenant: "acme", Database: "shop", Name: "products", Records: 90000, Memory: 300 << 20}}
			},
			text: "Largest collections, by memory\n  TENANT   DATABASE   COLLECTION   RECORDS   MEMORY\n  acme     shop       products     90,000    300 MiB\n",
			json: `"largest": [ { "tenant": "acme", "database": "shop", "name": "products", "records": 90000, "memory": 314572800 } ]`,
		},
		"LargestWithEscape": {
			change: func(v *report.Volume) {
				v.Largest = []report.Collection{{Tenant: "a\x1b[2J", Database: "b", Name: "c"}}
			},
			text: `  "a\x1b[2J"   b`, json: `"tenant": "a\u001b[2J"`,
		},
		"LargestHidden": {
			change: func(v *report.Volume) { v.OnlyTotals = true },
			text:   "Largest collections, by memory\n  The agent names them only for a user who can reach all data of the server.\n", json: `"onlyTotals": true`,
		},
		"DeletedCollections": {
			change: func(v *report.Volume) { v.IndexMemory, v.DeletedIndexMemory = 400<<20, 300<<20 },
			text:   "Deleted collections hold 300 MiB of it until a restart.\n", json: `"deletedIndexMemory": 314572800`,
		},
		"NoLimit": {
			change: func(v *report.Volume) { v.IndexMemory = 9 << 30 }, text: "  Memory       about 9.0 GiB for all indexes\n\n", json: `"indexMemory": 9663676416 }`,
		},
		"BelowLimit": {
			change: func(v *report.Volume) { v.IndexMemory = 700e6 }, limit: "1G", text: "for all indexes, limit 954 MiB\n\n", json: `"memoryLimit": 1000000000 }`,
		},
		"NearLimit": {change: func(v *report.Volume) { v.IndexMemory = 701e6 }, limit: "1G", text: "limit 954 MiB\n" + killed, json: `"nearMemoryLimit": true`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			server.AddAgent("demo-1")
			server.Agent.Tenants = nil
			tc.change(server.Agent)
			server.Edit("Pod", "demo-1", func(u *unstructured.Unstructured) {
				containers, _, _ := unstructured.NestedSlice(u.Object, "spec", "containers")
				containers[0].(map[string]any)["resources"] = map[string]any{"limits": map[string]any{"memory": cmp.Or(tc.limit, "0")}}
				_ = unstructured.SetNestedSlice(u.Object, containers, "spec", "containers")
			})
			if got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--verbose"); !strings.Contains(got.Out, tc.text) {
				t.Errorf("want %q, got:\n%s", tc.text, got)
			}
			if got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "-o",
				"json"); !strings.Contains(strings.Join(strings.Fields(got.Out), " "), tc.json) {
				t.Errorf("want %s, got:\n%s", tc.json, got)
			}
		})
	}
}

// TestStatusOfNewVolume: before the server's first start, nothing can be said about indexes and their log.
func TestStatusOfNewVolume(t *testing.T) {
	for _, prepared := range []chroma.VolumeStatus{{State: chroma.VolumeEmpty}, {State: chroma.VolumeLogIncomplete, WasEmpty: true}} {
		server := fixture.Serve(t, fixture.Load(t, "ready")...)
		server.AddAgent("demo-1")
		server.Agent = &report.Volume{Size: 10 << 30, Free: 10 << 30, Prepared: &prepared}
		got := fixture.Run(t, server, "", "status", "demo", "-n", "default")
		if !strings.HasSuffix(got.Out, "0 collections, 0 records\n") {
			t.Errorf("%s: want the space and the content alone, got:\n%s", prepared.State, got)
		}
	}
}

// TestStatusCountsNoReportAsRestart: the agent ends to report a changed status of the volume.
func TestStatusCountsNoReportAsRestart(t *testing.T) {
	for code, shown := range map[int64]bool{0: false, 2: true} {
		server := fixture.Serve(t, fixture.Load(t, "ready")...)
		server.Edit("Pod", "demo-1", func(u *unstructured.Unstructured) {
			containers, _, _ := unstructured.NestedSlice(u.Object, "status", "containerStatuses")
			agent := map[string]any{"name": "report", "restartCount": int64(1), "lastState": map[string]any{"terminated": map[string]any{"exitCode": code}}}
			_ = unstructured.SetNestedSlice(u.Object, append(containers, agent), "status", "containerStatuses")
		})
		if got := fixture.Run(t, server, "", "status", "demo", "-n", "default"); strings.Contains(got.Out, "1 restart") != shown {
			t.Errorf("exit code %d: want a line for restarts: %t, got:\n%s", code, shown, got)
		}
	}
}

func TestStatusWithoutAnswerOfAgent(t *testing.T) {
	cases := map[string]struct {
		reason string
		fault  fixture.Fault
		note   string
	}{
		"Hangs":     {reason: "The status does not wait for long.", fault: fixture.Hang("/proxy/")},
		"Broken":    {reason: "The condition DataIntact says what is wrong with the agent.", fault: fixture.Break("/proxy/")},
		"Forbidden": {reason: "A missing permission is a note.", fault: fixture.Forbid("/proxy/"), note: "cannot get resource"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			server.AddAgent("demo-1")
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--request-timeout", "300ms")
			if got.Code != exit.Fine || strings.Contains(got.Out, "\nVolume\n") ||
				strings.Contains(got.Out, "\nNotes\n") != (tc.note != "") || !strings.Contains(got.Out, tc.note) {
				t.Errorf("\n%s\nwant no volume and the note %q, got:\n%s", tc.reason, tc.note, got)
			}
		})
	}
}

func TestStatusOfDamagedIndex(t *testing.T) {
	condition := func(reason string) func(*unstructured.Unstructured) {
		return func(u *unstructured.Unstructured) {
			conditions, _, _ := unstructured.NestedSlice(u.Object, "status", "conditions")
			conditions = append(conditions, map[string]any{"type": "DataIntact", "status": "False", "reason": reason, "message": "The message."})
			_ = unstructured.SetNestedSlice(u.Object, conditions, "status", "conditions")
		}
	}
	for reason, attention := range map[string]bool{"IndexDamaged": true, "LogIncomplete": false} {
		server := fixture.Serve(t, fixture.Load(t, "ready")...)
		server.Edit("Chroma", "demo", condition(reason))
		got := fixture.Run(t, server, "", "status", "demo", "-n", "default")
		if shown := strings.Contains(got.Out, "Upsert the records"); got.Code != exit.Fine || shown != attention ||
			!strings.Contains(got.Out, "DataIntact=False "+reason) {
			t.Errorf("want the condition %s, and a next step: %t, got:\n%s", reason, attention, got)
		}
	}
}

// A failing agent makes the Pod unready, but clients still reach the server.
func TestStatusOfServerWithFailingAgent(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	server.Edit("Pod", "demo-1", func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{"type": "Ready", "status": "False", "reason": "ContainersNotReady"}}, "status", "conditions")
	})
	if got := fixture.Run(t, server, "", "status", "demo", "-n", "default"); !strings.Contains(got.Out, "demo-1  ready") {
		t.Errorf("want a ready server, got:\n%s", got)
	}
}
