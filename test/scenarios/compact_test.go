package scenarios

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func (w *world) demoVolume() *faults.Volume { return w.Volume(w.pvc("demo").GetUID()) }

// compact with a request, and wait for all that follows.
func (w *world) compact(request string) {
	w.t.Helper()
	w.annotate("demo", chroma.AnnotationCompact, request)
	w.Advance(90 * time.Second)
}

// wantCompacts that the agent has carried out, and the number of Pods so far. The last one must be ready.
func (w *world) wantCompacts(pods int, requests ...string) {
	w.t.Helper()
	var got []string
	for _, result := range w.demoVolume().Compacts {
		got = append(got, result.Request)
	}
	if diff := cmp.Diff(requests, got); diff != "" {
		w.t.Errorf("requests that the agent carried out: -want, +got:\n%s", diff)
	}
	created := slices.DeleteFunc(slices.Clone(w.changes), func(c store.Change) bool { return c.Key.GVK != kindPod || c.Outcome != store.OutcomeCreated })
	if len(created) != pods {
		w.t.Errorf("want %d Pods so far, got %d", pods, len(created))
	}
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
}

func (w *world) wantMessage(kind finding.ConditionType, part string) {
	w.t.Helper()
	if got := w.message(kind); !strings.Contains(got, part) {
		w.t.Errorf("%s: want a message with %q, got %q", kind, part, got)
	}
}

// forgetStatus as a restore of the cluster's objects does.
func (w *world) forgetStatus() {
	w.t.Helper()
	intent := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": kindChroma.GroupVersion().String(), "kind": kindChroma.Kind,
		"metadata": map[string]any{"name": "demo", "namespace": namespace}, "status": map[string]any{"phase": "Ready"},
	}}
	_, err := w.Store().Apply(intent, store.Options{Actor: simulator.ActorUser, Manager: "apiextensions.crossplane.io/composite", Subresource: "status"})
	w.must(err)
	w.did(w.chroma("demo").Status.Compact == nil)
	w.settle()
}

// A request restarts the server at most once, and is not repeated after a restart or a lost status.
func TestCompactIsNeverRepeated(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.compact("a")
	w.wantCompacts(2, "a")
	w.forgetStatus() // The Pod shows the request.
	w.wantCompacts(2, "a")
	w.restart()
	w.settle()
	w.forgetStatus() // Only the volume does.
	w.wantCompacts(3, "a")
	w.want("demo", finding.Compacted, metav1.ConditionTrue, finding.CompactErased)

	w.compact("b")
	w.compact("a") // Git still has this value.
	w.restart()
	w.compact("")
	w.wantCompacts(5, "a", "b")
	if progress, result := w.chroma("demo").Status.CompactProgressOf("b"); progress != chroma.CompactDone || result.State != chroma.CompactErased {
		t.Errorf("want the last result without the annotation too, got %v", result)
	}
}

func TestCompactResults(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		volume        func(*faults.Volume)
		removeFolders string
		want          finding.Reason
		message       string
	}{
		"Erased":  {volume: func(v *faults.Volume) { v.Deleted = 7e6 }, want: finding.CompactErased, message: "freed 6.7 MiB"},
		"NoSpace": {volume: func(v *faults.Volume) { v.Needs = 7e6 + 1 }, want: finding.CompactNoSpace, message: "needs about 6.7 MiB"},
		"Failed":  {volume: func(v *faults.Volume) { v.Unreadable = true }, want: finding.CompactFailed, message: "cannot read the volume"},
		"FoldersStay": {
			volume: func(v *faults.Volume) { v.Folders = 2 }, removeFolders: "earlier",
			want: finding.CompactIncomplete, message: "kubectl chroma compact demo --remove-folders",
		},
		"FoldersRemoved": {volume: func(v *faults.Volume) { v.Folders = 2 }, removeFolders: "a", want: finding.CompactErased},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			tc.volume(w.demoVolume())
			w.annotate("demo", chroma.AnnotationCompactRemoveFolders, tc.removeFolders)
			w.compact("a")
			w.wantCompacts(2, "a")
			if got := w.condition("demo", finding.Compacted); !strings.HasSuffix(got, " "+string(tc.want)) {
				t.Errorf("want %s, got %s", tc.want, got)
			}
			w.wantMessage(finding.Compacted, tc.message)
		})
	}
}

// agentWith plays prepare: it answers a request to compact with an exit code and a status, and otherwise finds the volume intact.
func agentWith(code int32, status *chroma.VolumeStatus) func(types.UID, []string) (int32, string) {
	return func(_ types.UID, arguments []string) (int32, string) {
		if !slices.Contains(arguments, "--compact=a") {
			return 0, `{"state":"Intact"}`
		}
		message, _ := json.Marshal(status) // A status always encodes.
		return code, string(message)
	}
}

// If the agent is too old, fails or is missing, the request ends, and the condition says why.
func TestCompactEndsWithoutAnswer(t *testing.T) {
	skip.Below(t, level.All)
	crashes := func(w *world) { w.Agent = agentWith(2, nil) }
	for name, tc := range map[string]struct {
		before func(*world)
		// pods in all, and whether the last one has the agent.
		pods    int
		agent   bool
		want    finding.Reason
		message string
	}{
		"TooOld": {
			before: func(w *world) { w.Agent = agentWith(0, &chroma.VolumeStatus{State: chroma.VolumeIntact}) },
			pods:   2, agent: true, want: finding.CompactUnsupported, message: "is too old",
		},
		"UnknownState": {
			before: func(w *world) {
				w.Agent = agentWith(0, &chroma.VolumeStatus{State: chroma.VolumeIntact, Compact: &chroma.CompactResult{Request: "a", State: "Later"}})
			},
			pods: 2, agent: true, want: finding.CompactFailed,
		},
		"Error": {
			before: func(w *world) {
				w.Agent = agentWith(0, &chroma.VolumeStatus{State: chroma.VolumeNotChecked, Message: "disk I/O error"})
			},
			pods: 2, agent: true, want: finding.CompactFailed, message: "disk I/O error",
		},
		"Crash": {before: crashes, pods: 3, agent: true, want: finding.CompactFailed, message: "exited with code 2"},
		"CrashWithAccess": {
			before: func(w *world) {
				w.addSecret(tokensSecret)
				w.apply(chromaOf("demo", image159, withAccess))
				w.settle()
				crashes(w)
			},
			pods: 4, agent: true, want: finding.CompactFailed,
		},
		"ImageGone": {
			before: func(w *world) { w.SetImageFault(agentImage, simulator.ImageFault{Pull: true}) },
			pods:   3, want: finding.CompactFailed, message: "did not start",
		},
		"Disabled": {before: func(w *world) { w.setAgent("Disabled") }, pods: 1, agent: true, want: finding.CompactUnsupported, message: "agent.mode"},
		"ImageUnknown": {
			before: func(w *world) {
				w.apply(&unstructured.Unstructured{Object: map[string]any{
					"apiVersion": "pkg.crossplane.io/v1", "kind": "FunctionRevision", "metadata": map[string]any{"name": functionRevision},
					"status": map[string]any{"resolvedImage": ""},
				}})
			},
			pods: 1, agent: true, want: finding.CompactUnsupported, message: "would have no agent",
		},
		"Missing": {
			before: func(w *world) {
				w.SetImageFault(agentImage, simulator.ImageFault{Pull: true})
				w.restart()
			},
			pods: 3, want: finding.CompactUnsupported, message: "runs without the agent",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			tc.before(w)
			w.compact("a")
			w.wantCompacts(tc.pods)
			w.want("demo", finding.Compacted, metav1.ConditionFalse, tc.want)
			w.wantMessage(finding.Compacted, tc.message)
			if w.hasAgent() != tc.agent {
				t.Errorf("want the agent: %t", tc.agent)
			}
		})
	}
}

// TestEndedCompactStaysEnded: it would end the history at a restart that users do not connect with it.
func TestEndedCompactStaysEnded(t *testing.T) {
	w := ready(t, image159)
	w.setAgent("Disabled")
	w.compact("a")
	w.setAgent("Enabled")
	w.restart()
	w.settle()
	w.wantCompacts(2)
}

func TestLongCompactIsNoFailure(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.demoVolume().CompactTime = 4 * time.Minute
	w.annotate("demo", chroma.AnnotationCompact, "a")
	w.Advance(3 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PodStarting)
	w.wantMessage(finding.ServerReady, "The agent is compacting the volume")
	w.want("demo", finding.Compacted, metav1.ConditionUnknown, finding.Compacting)
	if phase := w.chroma("demo").Status.Phase; phase != chroma.PhaseUpdating {
		t.Errorf("want the phase Updating, got %s", phase)
	}
	w.annotate("demo", chroma.AnnotationCompact, "b") // It waits for the first request.
	w.Advance(6 * time.Minute)
	w.wantCompacts(3, "a", "b")
}

func TestInterruptedCompactContinues(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.demoVolume().CompactTime = 2 * time.Minute
	w.annotate("demo", chroma.AnnotationCompact, "a")
	w.Advance(time.Minute)
	w.restart()
	w.settle()
	w.wantCompacts(3, "a")
}

func TestCompactWaitsForWaking(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { c.Spec.Hibernate = true }))
	w.compact("a")
	w.want("demo", finding.Compacted, metav1.ConditionUnknown, finding.CompactPending)
	w.wantMessage(finding.Compacted, "hibernated")
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.wantCompacts(2, "a")
}

func TestCompactDespiteRefusedImage(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.apply(chromaOf("demo", image141, nil))
	w.compact("a")
	w.wantCompacts(2, "a")
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DowngradeChangesFormat)
	if got := w.running("demo"); got != image159 {
		t.Errorf("want the last ready image, got %s", got)
	}
}

func TestCompactWaitsIfServerCouldNotStart(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.apply(chromaOf("demo", image141, func(c *chroma.Chroma) { c.Spec.PriorityClassName = someClass }))
	w.compact("a")
	w.wantCompacts(1)
	w.wantMessage(finding.Compacted, "no PriorityClass")
	w.apply(priorityClass(someClass))
	w.settle()
	w.wantCompacts(2, "a")
}

func TestCompactNeedsNoExtraRestart(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.apply(chromaOf("demo", image158, nil))
	w.compact("new")
	w.wantCompacts(1, "new")
	w.apply(chromaOf("demo", image159, nil))
	w.compact("upgrade")
	w.wantCompacts(2, "new", "upgrade")
}

func TestInvalidCompactChangesNothing(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	for _, request := range []string{strings.Repeat("a", 64), "$(HOME)", "a b"} {
		w.compact(request)
		w.want("demo", finding.Compacted, metav1.ConditionFalse, finding.CompactInvalid)
	}
	w.compact("")
	w.want("demo", finding.Compacted, metav1.ConditionUnknown, finding.CompactNotRequested)
	w.wantCompacts(1)
}
