package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

func restoreOf(last *chroma.RestoreStatus) *v1.Restore {
	if last == nil {
		return nil
	}
	return &v1.Restore{
		ID: last.ID, Phase: string(last.Phase), Data: string(last.Data), Snapshot: last.Snapshot, Pod: last.Pod,
		Failures: last.Failures, Message: last.Message, Time: live.Timestamp(last.Time.Time),
		Replacement: string(last.Replacement),
	}
}

func (p printer) restore(s v1.Status) {
	last := s.Restore
	if last == nil {
		return
	}
	p.section("Restore")
	condition, phase := live.Find(s.Conditions, string(finding.DataRestored)), last.Phase
	if last.ID == chroma.RestoreEmptied {
		p.line("Cause", "the volume has lost its data")
	}
	if condition.Reason == string(finding.DataMissing) {
		phase = "Waiting for your choice"
	}
	if isLossAccepted(s) {
		phase = "Loss accepted"
	}
	p.line("Phase", fmt.Sprintf("%s  %s ago", phase, p.age(last.Time)))
	p.line("Replacement", p.replacement(s))
	p.line("Backup", fmt.Sprintf("%.8s", last.Snapshot))
	if last.Data != string(chroma.DataInUse) {
		p.line("Data", p.palette.Warn("not complete"))
	}
}

func isLossAccepted(s v1.Status) bool {
	return live.Find(s.Conditions, string(finding.DataRestored)).Reason == string(finding.LossAccepted)
}

// briefRestore is silent about an accepted loss, and about a first start that had nothing to restore, unless the repository has other backups.
func (p printer) briefRestore(s v1.Status) {
	last, condition := s.Restore, live.Find(s.Conditions, string(finding.DataRestored))
	if last == nil || isLossAccepted(s) || last.Phase == string(chroma.RestoreStartedEmpty) && !finding.AdvisesCommand.In(condition.Message) {
		return
	}
	if !fine(condition) { // The condition says what is missing.
		p.line("Restore", p.replacement(s))
		return
	}
	text := cmp.Or(finding.Parse(finding.Restored, condition.Message).Detail, condition.Message)
	// The commands of an earlier restore do not end a new problem.
	if s.Attention != "" && finding.AdvisesCommand.In(text) {
		text = last.Phase
	}
	if last.ID == chroma.RestoreEmptied {
		text = "The volume had lost its data. " + text
	}
	p.wrapped("Restore", p.age(last.Time)+" ago: "+text, nil)
	if p.replacement(s) != replacementDone {
		p.line("", p.replacement(s))
	}
}

const replacementDone = "done"

func (p printer) replacement(s v1.Status) string {
	switch state := chroma.ReplacementState(s.Restore.Replacement); {
	case state == chroma.ReplacementRestoring:
		return "the backup replaces the data on the volume"
	case state == chroma.ReplacementBackingUp:
		return "the restored data is being backed up, so that it becomes the latest backup"
	case lacksBackupOfReplacement(s):
		return p.palette.Warn("the restored data has no backup, so the latest backup still has the replaced data")
	case state != "":
		return replacementDone
	}
	return ""
}

// lacksBackupOfReplacement says whether the next disaster would bring back the data that a user has given up.
func lacksBackupOfReplacement(s v1.Status) bool {
	return s.Restore != nil && s.Restore.Replacement == string(chroma.ReplacementNotBackedUp) &&
		s.Backups != nil && s.Backups.Schedule != "" &&
		(s.Backups.Last == nil || s.Backups.Last.Time < s.Restore.Time) // These timestamps sort as text.
}

// withRepeatedRestore replaces the advice to repeat a restore with its command. Otherwise the first command would give
// up the records. A restore of some collections keeps the advice, unless the object needs the whole backup.
func withRepeatedRestore(v *live.View, fixes []finding.Fix) []finding.Fix {
	last := v.Restore()
	if last == nil {
		return fixes
	}
	if !v.LastRestoreRequest().Choice.All() && !last.LacksData() {
		return fixes
	}
	others := slices.DeleteFunc(fixes, func(fix finding.Fix) bool { return len(fix.Command) == 0 })
	repeat := finding.Fix{Purpose: "Correct the cause. Then repeat the restore", Command: repeatCommand(v)}
	return slices.Insert(others, 0, repeat)
}

// withContinuedReplacement begins with the command that gives up the old PVC, because only the plugin deletes a PVC.
func withContinuedReplacement(v *live.View, fixes []finding.Fix) []finding.Fix {
	if !stillUsesOldVolume(restoreOf(v.Restore())) {
		return fixes
	}
	command := repeatCommand(v)
	if at := v.LastRestoreRequest().At; at != nil {
		command = append(command, "--at", live.Timestamp(at.Time))
	}
	command = append(command, "--replace")
	return slices.Insert(fixes, 0, finding.Fix{Purpose: "To continue an interrupted restore", Command: command})
}

// stillUsesOldVolume says whether a replacement has been requested, and the old volume is still in use.
func stillUsesOldVolume(last *v1.Restore) bool {
	return last != nil && last.Phase == string(chroma.RestoreFilling) && last.Data == string(chroma.DataInUse) &&
		last.Replacement != ""
}

// repeatCommand returns the command that asks for the last restore again, without a replacement of the volume.
func repeatCommand(v *live.View) []string {
	request := v.LastRestoreRequest()
	command := []string{
		"kubectl", "chroma", "restore", fmt.Sprintf("%.8s", cmp.Or(v.Restore().Snapshot, request.Snapshot, "latest")),
		"--into", factsOf(v)["target"], "-n", v.Namespace(),
	}
	for _, flag := range [][]string{
		{"--of", strings.Replace(request.Of, arguments.ValdBackupName(""), "", 1)},
		{"--secret", request.RepositorySecret},
		{"--service-account", string(request.ServiceAccountName)},
	} {
		if flag[1] != "" {
			command = append(command, flag...)
		}
	}
	switch request.Existing {
	case chroma.KeepExisting:
		command = append(command, "--only-missing")
	case chroma.OverwriteExisting:
		command = append(command, "--overwrite")
	case chroma.RefuseExisting:
	}
	return command
}
