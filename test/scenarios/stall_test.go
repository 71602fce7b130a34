package scenarios

import (
	"encoding/json"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// report a status from beside the server, and say whether an agent runs there.
func (w *world) report(status chroma.VolumeStatus) bool {
	message, _ := json.Marshal(status) // A status always encodes.
	pod := w.pod("demo")
	return pod != nil && w.EndSideContainer(pod.GetUID(), string(message))
}

// stall the server, whose agent reports it.
func (w *world) stall(restart bool) bool {
	if w.pvc("demo") == nil || w.demoVolume() == nil {
		return false
	}
	volume := w.demoVolume()
	if !w.report(volume.Record.After(len(volume.Openings)).Report(chroma.VolumeStatus{
		State: chroma.VolumeServerStalled, Collections: []string{"books"}, Message: "Entry 7 waits.", Restart: restart,
	})) {
		return false
	}
	volume.Stalled = true
	return true
}

// wantRepaired log, and the number of Pods so far.
func (w *world) wantRepaired(pods int) {
	w.t.Helper()
	w.wantCompacts(pods)
	w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact)
	w.wantMessage(finding.DataIntact, "The agent repaired an entry of the log.")
}

func TestStalledServerRestartsOnce(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		image  string
		change func(*chroma.Chroma)
		// disturb the cluster after the report.
		disturb func(*world)
	}{
		"Open":         {image: image159},
		"Access":       {image: image159, change: withAccess},
		"RefusedImage": {image: image141},
		"StaleCache": {image: image159, disturb: func(w *world) { // It shows the report after the Pod is gone.
			w.FreezeCaches(kindPod)
			w.Advance(2 * time.Minute)
			w.ThawCaches()
		}},
		"UserWasFaster": {image: image159, disturb: func(w *world) {
			w.FreezeCaches(kindPod)
			w.SetCrossplaneDown(true)
			w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
			w.Advance(10 * time.Second)
			w.SetCrossplaneDown(false)
			w.Advance(2 * time.Minute)
			w.ThawCaches()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.addSecret(tokensSecret)
			for _, image := range []string{image159, tc.image} {
				w.apply(chromaOf("demo", image, tc.change))
				w.settle()
			}
			w.did(w.stall(true))
			if tc.disturb != nil {
				tc.disturb(w)
			}
			w.settle()
			w.wantRepaired(2)
			if got := w.running("demo"); got != image159 {
				t.Errorf("want the same image, got %s", got)
			}
		})
	}
}

// The server stays without such a request, or if the next Pod could not repair the volume. DataIntact says why.
func TestStalledServerStaysWithoutRequest(t *testing.T) {
	w := ready(t, image159)
	w.did(w.stall(false))
	w.settle()
	w.wantCompacts(1)
	w.want("demo", finding.DataIntact, metav1.ConditionFalse, finding.ServerStalled)
	w.wantMessage(finding.DataIntact,
		"log of books, or may have damaged their indexes. Entry 7 waits. The agent asks for a restart only once")
	w.wantMessage(finding.DataIntact, "kubectl chroma restart demo")

	w.did(w.report(chroma.VolumeStatus{State: chroma.VolumeIntact}))
	w.settle()
	w.wantCompacts(1)
	w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact)
}

func TestStalledServerStaysIfRestartCannotHelp(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		hinder, correct func(*world)
		message         string
	}{
		"NextPodRefused": {
			hinder: func(w *world) {
				w.apply(chromaOf("demo", image141, func(c *chroma.Chroma) { c.Spec.PriorityClassName = someClass }))
			},
			correct: func(w *world) { w.apply(priorityClass(someClass)) }, message: "no PriorityClass",
		},
		"AgentDisabled": {
			hinder: func(w *world) { w.setAgent("Disabled") }, correct: func(w *world) { w.setAgent("Enabled") }, message: "agent.mode",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			tc.hinder(w)
			w.did(w.stall(true))
			w.settle()
			w.wantCompacts(1)
			w.want("demo", finding.DataIntact, metav1.ConditionFalse, finding.ServerStalled)
			w.wantMessage(finding.DataIntact, tc.message)
			tc.correct(w)
			w.settle()
			w.wantRepaired(2)
		})
	}
}

// TestEarlierStallRestartsNoPod: a prepare that fails can repeat the status that the last Pod left on the volume.
func TestEarlierStallRestartsNoPod(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.Agent = func(types.UID, []string) (int32, string) { return 0, `{"state":"ServerStalled","restart":true}` }
	w.did(w.stall(true))
	w.settle()
	w.wantCompacts(2)
	w.want("demo", finding.DataIntact, metav1.ConditionFalse, finding.ServerStalled)
}
