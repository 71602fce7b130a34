package gitops

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/releases"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// tools that judge the same objects.
type tools struct {
	argo argo
	flux flux
}

func newTools(t *testing.T) tools {
	t.Helper()
	return tools{newArgo(t), newFlux(t)}
}

// A verdict of both tools. Only Argo CD has a message, which begins with the reason.
type verdict struct {
	Argo, Flux health
	Reason     string
}

func both(h health, reason string) verdict { return verdict{h, h, reason} }

// unreconciled is the message without a reason.
const unreconciled = "Crossplane has not reconciled the latest change yet."

// judge the object with a name that users write. In the claim variant, Flux gets the XChroma.
func (with tools) judge(t *testing.T, objects []*unstructured.Unstructured, name string) verdict {
	t.Helper()
	var written, composite *unstructured.Unstructured
	for _, object := range objects {
		switch kind := object.GetKind(); {
		case kind == chroma.KindXChroma:
			composite = object
		case (kind == chroma.Kind || kind == vald.Kind) && object.GetName() == name:
			written = object
		}
	}
	if written == nil {
		t.Fatalf("there is no %s", name)
	}
	state, message := with.argo.judge(t, written)
	reason, _, _ := strings.Cut(message, ":")
	return verdict{state, with.flux.judge(t, cmp.Or(composite, written)), reason}
}

// The health checks for Argo CD and Flux show a refused upgrade, a failed backup and a failed server.
func TestHealthOfScenarios(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]verdict{
		"ready":          both(healthy, "PodReady"),
		"backup":         both(healthy, "PodReady"),
		"hibernated":     both(healthy, "Hibernated"),
		"no-status":      both(progressing, unreconciled),
		"pvc-pending":    both(progressing, "PVCPending"),
		"updating":       both(progressing, "PodTerminating"),
		"ledger-pending": both(progressing, "VersionRecordPending"),
		"deleting":       both(progressing, "Pending deletion"),
		"paused":         {suspended, progressing, "Crossplane is paused for this Chroma."},

		"allowed-downgrade": both(healthy, "PodReady"),
		"blocked-downgrade": both(degraded, "Downgrade"),
		"blocked-format":    both(degraded, "DowngradeChangesFormat"),
		"incident":          both(degraded, "DataVersionUnknown"),
		"not-shrunk":        both(degraded, "StorageNotShrunk"),
		"pvc-terminating":   both(degraded, "PVCTerminating"),

		"crash-loop": both(degraded, "CrashLoopBackOff"),
		"pull":       both(degraded, "ImagePullBackOff"),
		"not-ready":  both(degraded, "PodNotReady"),
		"node-lost":  both(degraded, "NodeLost"),
		"pvc-lost":   both(degraded, "PVCLost"),
		"not-synced": both(degraded, "ReconcileError"),
		"disk-full":  both(degraded, "WritesRefused"),
		"write-lock": both(degraded, "ServerStalled"),

		"clients":             both(healthy, "PodReady"),
		"client-secret-taken": both(degraded, "ClientSecretTaken"),

		"claim-backed":         both(healthy, "PodReady"),
		"claim-backed-blocked": both(degraded, "Downgrade"),

		"distributed-ready":            both(healthy, "ComponentsReady"),
		"distributed-migrating":        both(progressing, "MigrationRunning"),
		"distributed-migration-failed": both(degraded, "MigrationFailed"),
		"distributed-downgrade":        both(degraded, "Downgrade"),
		"distributed-checks":           both(degraded, "SecretNotFound"),

		"vald-completed":    both(healthy, "Succeeded"),
		"vald-switch":       both(healthy, "SwitchUnconfirmed"),
		"vald-waiting":      both(progressing, "Pending"),
		"vald-progressing":  both(progressing, "Progressing"),
		"vald-failed":       both(degraded, "Failed"),
		"vald-conflict":     both(degraded, "Failed"),
		"vald-not-deployed": both(degraded, "Failed"),

		"vald-held-dimension":  both(degraded, "IndexSettingsChange"),
		"vald-no-node":         both(degraded, "NoNodeWithLabels"),
		"vald-manager-crashes": both(degraded, "ValdPodFailing"),
		"vald-starting":        both(progressing, "ValdNotReady"),
		"vald-growing":         both(progressing, "ValdUpdating"),
		"vald-no-agents":       both(healthy, "NoAgents"),
		"vald-not-observable":  both(healthy, "ValdNotObservable"),
	}
	with := newTools(t)
	for name, want := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := gocmp.Diff(want, with.judge(t, fixture.Load(t, name), "demo")); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestFailedBackupDegradesVald(t *testing.T) {
	objects := fixture.Load(t, "vald-completed")
	release := objects[slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == vald.Kind })]
	conditions, _, _ := unstructured.NestedSlice(release.Object, "status", "conditions")
	failed := map[string]any{"type": "BackupReady", "status": "False", "reason": "BackupFailed"}
	must(t, unstructured.SetNestedSlice(release.Object, append(conditions, failed), "status", "conditions"))
	if diff := gocmp.Diff(both(degraded, "BackupFailed"), newTools(t).judge(t, objects, "demo")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestDelayedStepsDegradeChroma(t *testing.T) {
	with := newTools(t)
	for _, tc := range []struct {
		status, reason string
		want           verdict
	}{
		{"False", "ContinuousDelayed", both(degraded, "ContinuousDelayed")},
		{"Unknown", "ContinuousStarting", both(healthy, "PodReady")},
	} {
		objects := fixture.Load(t, "backup")
		for _, object := range objects {
			conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
			steps := map[string]any{"type": string(finding.ContinuousBackupReady), "status": tc.status, "reason": tc.reason}
			must(t, unstructured.SetNestedSlice(object.Object, append(conditions, steps), "status", "conditions"))
		}
		if diff := gocmp.Diff(tc.want, with.judge(t, objects, "demo")); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", tc.reason, diff)
		}
	}
}

// withCondition returns the objects of a state, in which one condition is replaced.
func withCondition(t *testing.T, state, kind, status string, reason finding.Reason) []*unstructured.Unstructured {
	t.Helper()
	objects := fixture.Load(t, state)
	for _, object := range objects {
		conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
		conditions = slices.DeleteFunc(conditions, func(c any) bool { return c.(map[string]any)["type"] == kind })
		conditions = append(conditions, map[string]any{"type": kind, "status": status, "reason": string(reason)})
		must(t, unstructured.SetNestedSlice(object.Object, conditions, "status", "conditions"))
	}
	return objects
}

// While Flux waits for an object, it applies no commit that brings the Secret.
func TestMissingSecretFails(t *testing.T) {
	with := newTools(t)
	for _, tc := range []struct {
		state, kind string
		reason      finding.Reason
	}{
		{"pvc-pending", "ServerReady", finding.AccessNeedsSecrets},
		{"pvc-pending", "BackupReady", finding.BackupNeedsSecret},
		{"pvc-pending", "GatewayReady", finding.GatewayNeedsSecret},
		{"distributed-migrating", "ServerReady", finding.AccessNeedsSecrets},
		{"distributed-ready", "PostgresReady", finding.SecretNotFound},
		{"vald-waiting", "BackupReady", finding.BackupNeedsSecret},
	} {
		got := with.judge(t, withCondition(t, tc.state, tc.kind, "False", tc.reason), "demo")
		if diff := gocmp.Diff(both(degraded, string(tc.reason)), got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", tc.state, diff)
		}
	}
}

func TestErasureCountsWhileRequested(t *testing.T) {
	with := newTools(t)
	for _, tc := range []struct {
		state, request, status string
		reason                 finding.Reason
		want                   verdict
	}{
		{"ready", "now!", "False", finding.CompactInvalid, both(degraded, "CompactInvalid")},
		{"ready", "1", "False", finding.CompactFailed, both(degraded, "CompactFailed")},
		{"ready", "", "False", finding.CompactUnsupported, both(healthy, "PodReady")},
		{"ready", "1", "Unknown", finding.CompactPending, both(progressing, "CompactPending")},
		{"hibernated", "1", "Unknown", finding.CompactPending, both(healthy, "Hibernated")},
		{"ready", "1", "True", finding.CompactErased, both(healthy, "PodReady")},
	} {
		objects := withCondition(t, tc.state, "Compacted", tc.status, tc.reason)
		for _, object := range objects {
			object.SetAnnotations(map[string]string{chroma.AnnotationCompact: tc.request})
		}
		if diff := gocmp.Diff(tc.want, with.judge(t, objects, "demo")); diff != "" {
			t.Errorf("%s with %s: -want, +got:\n%s", tc.state, tc.reason, diff)
		}
	}
}

func TestUnfinishedRestoreIsNotHealthy(t *testing.T) {
	with, open := newTools(t), map[finding.Level]health{finding.Waiting: progressing, finding.Problem: degraded}
	for _, state := range []string{"ready", "vald-completed"} {
		for _, entry := range append(finding.Restore(), finding.Lookup(finding.DataMissing)) {
			if !slices.Contains(entry.Conditions, finding.DataRestored) || entry.Reason == finding.DataMissing && state != "ready" {
				continue
			}
			objects, reason := fixture.Load(t, state), string(entry.Reason)
			want, status := with.judge(t, objects, "demo"), "Unknown"
			if h, isOpen := open[entry.Level]; isOpen {
				want, status = both(h, reason), "False"
			}
			for _, object := range objects {
				conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
				conditions = append(conditions, map[string]any{"type": "DataRestored", "status": status, "reason": reason})
				must(t, unstructured.SetNestedSlice(object.Object, conditions, "status", "conditions"))
			}
			if diff := gocmp.Diff(want, with.judge(t, objects, "demo")); diff != "" {
				t.Errorf("%s with %s: -want, +got:\n%s", state, reason, diff)
			}
		}
	}
}

// TestHealthOfReleases judges the statuses that earlier releases wrote with a real Crossplane.
func TestHealthOfReleases(t *testing.T) {
	recorded, err := filepath.Glob("../releases/testdata/*/objects.json.gz")
	if err != nil || len(recorded) == 0 {
		t.Fatalf("there are no recordings: %v", err)
	}
	with := newTools(t)
	for _, file := range recorded {
		objects, err := releases.ReadObjects(filepath.Dir(file))
		must(t, err)
		for name, want := range map[string]health{"single": healthy, "demo": healthy, "search": healthy, "delivered": healthy, "lost": degraded} {
			if got := with.judge(t, objects, name); got.Argo != want || got.Flux != want {
				t.Errorf("%s of %s: want %s, got %+v", name, file, want, got)
			}
		}
	}
}

// TestChecksKnowEveryWait finds a new reason with which a ready server waits for a change. The checks would call it healthy or degraded.
func TestChecksKnowEveryWait(t *testing.T) {
	for _, file := range []string{argoFile, fluxFile} {
		text := string(read(t, file))
		for _, entry := range finding.Table() {
			if entry.Level == finding.Waiting && slices.Contains(entry.Conditions, finding.UpgradeBlocked) && !strings.Contains(text, string(entry.Reason)) {
				t.Errorf("%s lacks the reason %s", file, entry.Reason)
			}
		}
	}
}

// TestChecksKnowEveryTroubleOfVald finds a new reason of ServerReady that the checks would call healthy.
func TestChecksKnowEveryTroubleOfVald(t *testing.T) {
	for _, file := range []string{argoFile, fluxFile} {
		text := string(read(t, file))
		for _, entry := range finding.Vald() {
			trouble := entry.Level != finding.Good && slices.Contains(entry.Conditions, finding.ServerReady)
			if trouble && !strings.Contains(text, string(entry.Reason)) {
				t.Errorf("%s lacks the reason %s", file, entry.Reason)
			}
		}
	}
}

// TestFluxWaitsForClaim shows the limit in docs/guides/gitops.md: a ready claim has the generation of its XChroma in its status.
func TestFluxWaitsForClaim(t *testing.T) {
	objects := slices.DeleteFunc(fixture.Load(t, "claim-backed"), func(o *unstructured.Unstructured) bool { return o.GetKind() == chroma.KindXChroma })
	if diff := gocmp.Diff(verdict{healthy, progressing, "PodReady"}, newTools(t).judge(t, objects, "demo")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
