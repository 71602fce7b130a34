package backup

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestOnlyRestoreOfTheLostRecordsEndsLoss(t *testing.T) {
	type outcome struct {
		Argument string
		Warns    bool
	}
	const larger, at = "999988887777", "@2026-12-18T09:00:00Z"
	for name, tc := range map[string]struct {
		snapshot, request string
		failed, inSteps   bool
		age               time.Duration
		want              outcome
	}{
		"Records":       {snapshot: larger, want: outcome{larger + at, false}},
		"Files":         {request: `{"snapshot":"99998888"}`, want: outcome{"99998888" + at, false}},
		"UnknownBackup": {request: `{"snapshot":"latest"}`, want: outcome{at, true}},
		"EarlierSecond": {request: `{"snapshot":"99998888","at":"2026-12-17T09:00:00Z"}`, want: outcome{at, true}},
		"OtherBackup":   {snapshot: "1111", want: outcome{"1111" + at, true}},
		"OneCollection": {snapshot: larger, request: `{"choice":{"collections":["docs"]}}`, want: outcome{at, true}},
		"Failed":        {snapshot: larger, failed: true, want: outcome{"", true}},
		"LostAgain":     {snapshot: larger, age: 2 * time.Hour, want: outcome{larger + "@2026-12-18T07:00:00Z", true}},
		"LostInSteps":   {snapshot: larger, inSteps: true, want: outcome{larger + at, true}},
	} {
		t.Run(name, func(t *testing.T) {
			last := &chroma.BackupStatus{Time: ago(time.Hour), Loss: &chroma.BackupLoss{Snapshot: larger, WarnUntil: ago(-time.Hour)}}
			if tc.inSteps {
				last.Loss.At = new(ago(2 * time.Hour))
			}
			status := &chroma.RestoreStatus{Phase: chroma.RestoreSucceeded, Snapshot: tc.snapshot, Request: tc.request, Time: ago(tc.age)}
			if tc.failed {
				status.Phase = chroma.RestoreFailed
			}
			restored := LastRestored(status, nil)
			got := outcome{restored.argument(), WarnsOfLoss(restored.EndLoss(last), ago(0).Time)}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
