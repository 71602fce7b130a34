package status

import (
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func TestHeadlineHidesNoWarning(t *testing.T) {
	for want, s := range map[string]v1.Status{
		"The server can be killed": {Volume: &v1.Volume{IndexMemory: 1, NearMemoryLimit: true}},
		"from a damaged index":     {Volume: &v1.Volume{SuspectVectors: true}},
		"ignored: client shop":     {InvalidClients: []v1.Client{{Name: "shop"}}},
		"a protection may end":     {Notes: []string{"a protection may end"}},
		"The volume had lost its data. Restored the backup 1a2b3c4d.": {
			Restore:    &v1.Restore{ID: chroma.RestoreEmptied},
			Conditions: []v1.Condition{{Type: "DataRestored", Status: statusTrue, Reason: "Restored", Message: "Restored the backup 1a2b3c4d."}},
		},
	} {
		s.Healthy = true
		if got := newPrinter(0, terminal.Palette{}, time.Now(), Headline).print(Model{Status: s}); !strings.Contains(got, want) {
			t.Errorf("want %q, got:\n%s", want, got)
		}
	}
}

func TestLostDataComesBeforeRestart(t *testing.T) {
	stopping, missing := conditionWith(finding.PodTerminating), conditionWith(finding.DataMissing)
	stopping.Since = "2026-01-01T00:10:00Z"
	got := newPrinter(0, terminal.Palette{}, time.Now(), Brief).print(Model{
		Attention: stopping.Reason, Headline: stopping.Message, Conditions: []v1.Condition{stopping, missing},
		Events: []v1.Event{
			{Warning: true, Routine: true, Last: "2026-01-01T00:05:00Z", Message: "a probe of an earlier start"},
			{Warning: true, Routine: true, Last: "2026-01-01T00:10:01Z", Message: "a probe of this stop"},
		}})
	if headline := strings.Split(got, "\n")[1]; !strings.HasPrefix(headline, "  The volume has lost the data") {
		t.Errorf("want the lost data first, got:\n%s", got)
	}
	if strings.Contains(got, "earlier start") || !strings.Contains(got, "this stop") {
		t.Errorf("want only the event of this stop, got:\n%s", got)
	}
}

func TestRestoreDoesNotWaitAgainAtItsEnd(t *testing.T) {
	start := startLines{}
	s := v1.Status{Attention: string(finding.RestoreWaiting), Headline: "The restore waits.", Pod: &v1.Pod{Name: "demo-1"}}
	if got := start.line(Model{Status: s}, true, time.Now()); got != stepStarting {
		t.Errorf("want %q, got %q", stepStarting, got)
	}
}

func TestSpaceSaysWhenDiskIsShared(t *testing.T) {
	for size, want := range map[int64]bool{10 << 30: false, 11 << 30: false, 90 << 30: true} {
		s := v1.Status{Volume: &v1.Volume{Size: size}, PVC: &v1.PVC{Capacity: "10Gi"}}
		if got := newPrinter(0, terminal.Palette{}, time.Now(), Brief).print(Model{Status: s}); strings.Contains(got, "shares") != want {
			t.Errorf("a file system of %d bytes: want a shared disk: %t, got:\n%s", size, want, got)
		}
	}
}
