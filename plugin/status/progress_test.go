package status

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

func TestStartNeverFallsBack(t *testing.T) {
	const bare, checks = "Pod demo-1 is starting.", "Pod demo-1 is starting. The agent is checking the data."
	const shrinks = "The agent is shrinking the database."
	var start startLines
	for i, step := range []struct {
		attention, headline string
		progress            *v1.Progress
		prepared            bool
		want                string
	}{
		{attention: "PodStarting", headline: bare, want: stepStarting},
		{attention: "PodStarting", headline: checks, want: checks},
		{attention: "PodStarting", headline: bare, want: checks},
		{attention: "PodStarting", headline: checks, progress: &v1.Progress{Step: "ShrinkDatabase"}, want: shrinks},
		{attention: "PodStarting", headline: checks, want: shrinks},
		{attention: "PodStarting", headline: bare, want: shrinks},
		{attention: "PodStarting", headline: bare, prepared: true, want: stepStarting},
		{attention: "OOMKilled", headline: "It needs memory.", prepared: true, want: "It needs memory."},
		{attention: "PodStarting", headline: bare, want: stepStarting},
	} {
		s := Model{Attention: step.attention, Headline: step.headline, Pod: &v1.Pod{Name: "demo-1", Progress: step.progress}}
		s.cause = finding.Parse(finding.Reason(step.attention), step.headline)
		if diff := cmp.Diff(step.want, start.line(s, step.prepared, time.Time{})); diff != "" {
			t.Errorf("step %d: -want, +got:\n%s", i, diff)
		}
	}
}

func TestLongWaitShowsItsCause(t *testing.T) {
	const cause = "provider-kubernetes is creating PVC demo-1."
	var start startLines
	var got []string
	for _, after := range []time.Duration{0, UsualWait - time.Second, UsualWait} {
		got = append(got, start.line(Model{Attention: "PVCPending", Headline: cause}, false, time.Unix(0, 0).Add(after)))
	}
	if diff := cmp.Diff([]string{"Preparing the volume.", "Preparing the volume.", cause}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestFillingIsOneStep(t *testing.T) {
	for id, want := range map[string]string{"1": "Restoring the backup.", chroma.RestoreOnCreate: "Looking for a backup to restore."} {
		var start startLines
		for _, reason := range []string{"RestoreWaiting", "PodStarting", "Restoring", "PodStarting", "RestoreRunning"} {
			s := Model{Attention: reason, Restore: &v1.Restore{ID: id, Phase: string(chroma.RestoreFilling)}}
			if diff := cmp.Diff(want, start.line(s, false, time.Time{})); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", reason, diff)
			}
		}
	}
}
