package status

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

func conditionWith(why finding.Reason) v1.Condition {
	facts := finding.Facts{"name": "demo", "namespace": "apps", "backup-account": "saver"}
	return v1.Condition{
		Type: string(finding.Lookup(why).Conditions[0]), Status: statusFalse,
		Reason: string(why), Message: finding.New(why, facts).In(finding.RestartCompletesLog).Message(),
	}
}

func TestWorstProblemHasFirstCommand(t *testing.T) {
	const restart, backUp = "kubectl chroma restart demo -n apps", "kubectl chroma backup create demo -n apps --wait"
	for name, tc := range map[string]struct {
		reasons []finding.Reason
		want    []string
	}{
		"NoProblem": {[]finding.Reason{finding.BackupSucceeded, finding.ContinuousStarting}, nil},
		"WorstFirst": {
			[]finding.Reason{finding.CompactFailed, finding.BackupFailed, finding.NotChecked}, []string{restart, backUp, "kubectl chroma compact demo -n apps"},
		},
		"SameCommand":   {[]finding.Reason{finding.BackupNeedsLog, finding.LogIncomplete}, []string{restart}},
		"LongerCommand": {[]finding.Reason{finding.BackupIncomplete, finding.LogIncomplete}, []string{restart + " --wait && " + backUp}},
		"OnlyTheCause":  {[]finding.Reason{finding.ContinuousBlocked, finding.BackupNeedsAccount}, []string{"kubectl create serviceaccount saver -n apps"}},
		"Outdated":      {[]finding.Reason{finding.BackupSucceeded, finding.BackupFailed}, nil},
	} {
		var status Model
		for _, why := range tc.reasons {
			status.Conditions = append(status.Conditions, conditionWith(why))
		}
		addOtherProblems(&live.View{Object: &unstructured.Unstructured{}}, &status, status.Conditions)
		var got []string
		for _, step := range status.NextSteps {
			got = append(got, step.Command)
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestDamagedDatabaseExplainsCrash(t *testing.T) {
	for server, want := range map[finding.Reason]finding.Reason{
		finding.CrashLoopBackOff: finding.DatabaseDamaged, finding.PVCInUse: finding.PVCInUse,
	} {
		got, serves := situation{conditions: []v1.Condition{conditionWith(server), conditionWith(finding.DatabaseDamaged)}}.attention()
		if got.Reason != string(want) || serves {
			t.Errorf("%s: want %s and no server, got %s and %t", server, want, got.Reason, serves)
		}
	}
}

func TestLaterBackupEndsWarningOfReplacement(t *testing.T) {
	for backedUp, want := range map[string]bool{"2026-01-01T00:00:00Z": true, "2026-01-03T00:00:00Z": false} {
		status := v1.Status{
			Restore: &v1.Restore{Replacement: "NotBackedUp", Time: "2026-01-02T00:00:00Z"},
			Backups: &v1.Backups{Schedule: "@daily", Last: &v1.Backup{Time: backedUp}},
		}
		if got := lacksBackupOfReplacement(status); got != want {
			t.Errorf("a backup from %s: want %t, got %t", backedUp, want, got)
		}
	}
}

func TestFixLeavesHeadline(t *testing.T) {
	facts := finding.Facts{"name": "demo", "namespace": "apps", "collections": "large"}
	inFunction := finding.New(finding.IndexNotBuilt, facts).With(finding.Facts{"more-memory": "512Mi"})
	condition := v1.Condition{Reason: string(finding.IndexNotBuilt), Message: inFunction.Message()}
	chroma := &unstructured.Unstructured{}
	chroma.SetName("demo")
	chroma.SetNamespace("apps")
	parts, steps := Describe(&live.View{Object: chroma, XR: chroma}, condition)
	if diff := cmp.Diff([]any{inFunction.Text(), StepsOf(inFunction.Fixes())}, []any{parts.Text, steps}); diff != "" {
		t.Errorf("only the function knows the limit: -want, +got:\n%s", diff)
	}
}
