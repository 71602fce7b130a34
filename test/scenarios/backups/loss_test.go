package backups_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestRestoreEndsWarningOfLoss(t *testing.T) {
	skip.Below(t, level.All)
	forEachSystem(t, func(t *testing.T, of system) {
		t.Helper()
		r := &repository{latest: "aaaa"}
		w := createWith(t, of, "{schedule: '@daily', repositorySecret: {name: repository}, skipReadBack: true, restoreOnCreate: false}", r)
		w.wait()
		w.backUp(corev1.PodSucceeded, `{"snapshot":"cccc","time":"NOW","size":1,"method":"API",
			"loss":{"snapshot":"aaaa","time":"2000-01-01T00:00:00Z","warnUntil":"2100-01-08T00:00:00Z"}}`)
		w.expect(finding.BackupReady, "False BackupShrank")

		request := chroma.RestoreRequest{Snapshot: "aaaa", Existing: chroma.KeepExisting}
		w.request(request)
		w.expect(finding.BackupReady, "True BackupSucceeded", "aaaa has been restored since")
		want := " --restored=aaaa@" + w.restore("time") + " --skip-read-back"

		r.planEnds = exit.Refused
		w.request(request)
		w.expect(finding.BackupReady, "True BackupSucceeded")
		if !strings.Contains(w.command(), want) || w.restore("phase") != string(chroma.RestoreRefused) {
			t.Errorf("want %q after a refused restore, got the phase %s and: %s", want, w.restore("phase"), w.command())
		}
	})
}

func TestRestoreOnCreateKeepsAlarm(t *testing.T) {
	skip.Below(t, level.Merge)
	forEachSystem(t, func(t *testing.T, of system) {
		t.Helper()
		for _, hasFiles := range slices.Compact([]bool{false, of == singleNode}) {
			long, later := metav1.NewTime(time.Unix(1e8, 0)), metav1.NewTime(time.Unix(5e9, 0))
			r := &repository{latest: "cccc", hasFiles: hasFiles, alarm: &chroma.BackupStatus{
				Snapshot: "cccc", Time: long, Method: chroma.BackupThroughAPI, Loss: &chroma.BackupLoss{Snapshot: "aaaa", Time: long, WarnUntil: later},
			}}
			w := createWith(t, of, scheduled, r)
			w.wait()
			w.expect(finding.DataRestored, "True Restored")
			w.expect(finding.BackupReady, "False BackupShrank", "kubectl chroma restore aaaa")
			if message := w.restore("message"); strings.Contains(message, "{") {
				t.Errorf("want the text of the result, got %s", message)
			}
			w.request(chroma.RestoreRequest{Snapshot: "aaaa", Existing: chroma.KeepExisting})
			w.expect(finding.BackupReady, "True BackupSucceeded", "aaaa has been restored since")
		}
	})
}
