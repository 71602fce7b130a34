package scenarios

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestFaultRestartsServerOnRequest(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, tc := range map[string]struct {
		status chroma.VolumeStatus
		want   finding.Reason
		says   string
	}{
		"Disk": {chroma.VolumeStatus{State: chroma.VolumeIntact, Fault: chroma.FaultDiskFull}, finding.WritesRefused, "The disk is full."},
		"Lock": {chroma.VolumeStatus{State: chroma.VolumeIntact, Fault: chroma.FaultWriteLock}, finding.ServerStalled, "write lock"},
		"Damage": {
			chroma.VolumeStatus{State: chroma.VolumeDatabaseDamaged, Fault: chroma.FaultDiskError}, finding.DatabaseDamaged,
			"The disk has returned an error.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			w.did(w.report(tc.status))
			w.settle()
			w.want("demo", finding.DataIntact, metav1.ConditionFalse, tc.want)
			w.says(finding.DataIntact, tc.says)
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			if phase := w.chroma("demo").Status.Phase; phase != chroma.PhaseFailed || w.podsCreated() != 1 {
				t.Errorf("want the phase Failed and the first Pod, got %s and %d Pods", phase, w.podsCreated())
			}

			tc.status.Restart = true
			w.did(w.report(tc.status))
			w.settle()
			w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact)
			if phase := w.chroma("demo").Status.Phase; phase != chroma.PhaseReady || w.podsCreated() != 2 {
				t.Errorf("want the phase Ready and a second Pod, got %s and %d Pods", phase, w.podsCreated())
			}
		})
	}
}

func TestFaultEndsWithItsPod(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.did(w.report(chroma.VolumeStatus{State: chroma.VolumeIntact, Fault: chroma.FaultDiskFull}))
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { c.Spec.Hibernate = true }))
	w.settle()
	if got := w.chroma("demo").Status.Volume.Fault; got != "" {
		t.Errorf("want no fault without a Pod, got %s", got)
	}
	// A prepare that fails can repeat the status that the last Pod left on the volume.
	w.Agent = func(types.UID, []string) (int32, string) {
		return 0, `{"state":"Intact","fault":"DiskFull","restart":true}`
	}
	w.settleWith(image159)
	w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact)
}

func TestServerWithoutAgentWarnsOfWAL(t *testing.T) {
	skip.Below(t, level.Merge)
	disable := func(w *world) { w.setAgent("Disabled") }
	for name, tc := range map[string]struct {
		before func(*world)
		want   finding.Reason
	}{
		"OrderlyStop":   {disable, finding.AgentDisabled},
		"AgentNeverRan": {func(w *world) { w.SetImageFault(agentImage, simulator.ImageFault{Pull: true}) }, finding.NotChecked},
		"OlderAgent":    {func(w *world) { w.SetImageFault(agentImage, simulator.ImageFault{NoProxy: true}) }, finding.LeftInWAL},
		"ProxyDown":     {func(w *world) { disable(w); w.crashProxy(); w.Advance(time.Second) }, finding.LeftInWAL},
		"WholeGracePeriod": {
			func(w *world) { disable(w); w.SetImageFault(image159, simulator.ImageFault{IgnoresTerm: true}) }, finding.LeftInWAL,
		},
		"NFS": {
			func(w *world) {
				disable(w)
				w.did(w.report(chroma.VolumeStatus{State: chroma.VolumeIntact, WithoutWAL: true}))
				w.SetImageFault(image159, simulator.ImageFault{IgnoresTerm: true})
			}, finding.AgentDisabled,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			tc.before(w)
			w.restart()
			w.settle()
			w.want("demo", finding.DataIntact, metav1.ConditionUnknown, tc.want)
			if tc.want != finding.LeftInWAL {
				return
			}
			w.SetImageFault(image159, simulator.ImageFault{})
			w.restart()
			w.settle()
			w.want("demo", finding.DataIntact, metav1.ConditionUnknown, finding.LeftInWAL)

			w.SetImageFault(agentImage, simulator.ImageFault{})
			w.Advance(time.Hour)
			for _, mode := range []string{"Enabled", "Disabled"} {
				w.setAgent(mode)
				w.restart()
				w.settle()
			}
			w.want("demo", finding.DataIntact, metav1.ConditionUnknown, finding.AgentDisabled)
		})
	}
}
