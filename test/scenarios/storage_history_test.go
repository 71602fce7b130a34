package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func withHistory(history time.Duration, more ...func(*chroma.Chroma)) func(*chroma.Chroma) {
	return func(c *chroma.Chroma) {
		c.Spec.Storage.History = &metav1.Duration{Duration: history}
		for _, change := range more {
			change(c)
		}
	}
}

func TestHistoryReachesAgent(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	before, last := len(w.changes), w.chroma("demo").Status.LastReadySpec
	w.apply(chromaOf("demo", image159, withHistory(chroma.DefaultHistory)))
	w.settle()
	if slices.ContainsFunc(w.changes[before:], func(c store.Change) bool { return c.Key.GVK != kindChroma }) || w.chroma("demo").Status.LastReadySpec != last {
		t.Error("the default changed an object")
	}
	w.addSecret(tokensSecret)
	for flag, change := range map[string]func(*chroma.Chroma){"--history=0s": withHistory(0), "--history=1h0m0s": withHistory(time.Hour, withAccess)} {
		w.apply(chromaOf("demo", image159, change))
		w.settle()
		if got := w.pod("demo").Spec.Containers[1].Args; !slices.Contains(got, flag) || w.running("demo") == "" {
			t.Errorf("want a server, and watch with %s, got %v", flag, got)
		}
	}
}

func TestHistoryWarningsHarmNothing(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image159)
	pod := w.pod("demo").GetUID()
	w.apply(chromaOf("demo", image159, withHistory(chroma.DefaultHistory, func(c *chroma.Chroma) { c.Spec.Storage.KeepLog = new(false) })))
	w.settle()
	w.want("demo", finding.HistoryKept, metav1.ConditionFalse, finding.HistoryWithoutLog)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.HistoryKept, metav1.ConditionTrue, finding.HistoryAsSpecified)
	w.did(w.pod("demo").GetUID() == pod)

	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { withBackup(c); c.Spec.Backup.Schedule = "@weekly" }))
	w.settle()
	w.wantMessage(finding.HistoryKept, "is 48h, but up to 168h pass")
	w.demoVolume().HistoryShortened = true
	w.restart()
	w.settle()
	w.want("demo", finding.HistoryKept, metav1.ConditionFalse, finding.HistoryShortened)
	w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
}

func TestRestoreMessageOutlivesPod(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image159)
	w.BackUp(w.pvc("demo").GetUID(), "demo")
	w.apply(chromaOf("copy", image159, func(c *chroma.Chroma) {
		restored(c)
		c.Spec.Storage.Source.Backup.At = new(metav1.Date(2026, time.December, 18, 9, 41, 7, 0, time.UTC))
	}))
	w.settle()
	if got := w.pod("copy").Spec.InitContainers[0].Args; !slices.Contains(got, "--at=2026-12-18T09:41:07Z") {
		t.Errorf("want restore with the time, got %v", got)
	}
	w.must(w.Delete(kindPod, namespace, "copy-1", metav1.DeletePropagationBackground))
	w.settle()
	if got := w.chroma("copy").Status.Restored; !strings.HasPrefix(got, "Restored a backup") || len(w.pod("copy").Spec.InitContainers) != 1 {
		t.Errorf("want the message of the first Pod beside a Pod without a restore, got %q", got)
	}
}
