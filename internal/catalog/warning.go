package catalog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/words"
)

// warning about the open losses at a backup: the most urgent one, and sentences. Nil: there is none.
func (l Losses) warning(at Backup) (*v1alpha1.BackupLoss, string) {
	open := slices.DeleteFunc(slices.Clone(l), func(one Loss) bool { return one.State == LossRefilled })
	if len(open) == 0 {
		return nil, ""
	}
	until := open[len(open)-1].until()
	urgency := func(one Loss) int {
		if at.Time.Before(one.until()) {
			return one.remedy().Records
		}
		return 0
	}
	slices.SortStableFunc(open, func(a, b Loss) int { return cmp.Compare(urgency(b), urgency(a)) })
	const most = 2 // A termination message is short.
	var sentences []string
	for _, one := range open[:min(most, len(open))] {
		sentences = append(sentences, one.text(at))
	}
	if len(open) > most {
		sentences = append(sentences, fmt.Sprintf("Further losses: %d.", len(open)-most))
	}
	first := open[0].remedy()
	loss := &v1alpha1.BackupLoss{
		Snapshot: first.ID, Time: metav1.NewTime(first.Time), Records: int64(first.Records),
		Size: first.Size, WarnUntil: metav1.NewTime(until), Agent: open.agentAt(at),
	}
	if !first.at.IsZero() {
		loss.At = new(metav1.NewTime(first.at))
	}
	return loss, strings.Join(sentences, " ")
}

func (l Loss) text(at Backup) string {
	from := l.remedy()
	text := fmt.Sprintf("The backup %.8s from %s has %s (%s), and the backup %.8s has %s.",
		from.ID, coverage.Text(from.Time), words.Count(from.Records, "record"), words.Size(from.Size),
		at.ID, words.Number(at.Records))
	if !from.at.IsZero() {
		text = fmt.Sprintf("The server had %s until about %s, and the backup %.8s has %s. "+
			"The backup %.8s has them at that time.",
			words.Count(from.Records, "record"), coverage.Text(from.at), at.ID, words.Number(at.Records), from.ID)
	}
	switch {
	case l.Agent != "":
		text += fmt.Sprintf(" In between, %s lost all or almost all vectors.", l.Agent)
	case l.State == LossOpen && !isLoss(from.Records, at.Records):
		text += fmt.Sprintf(" In between, there were only %d.", l.Left)
	}
	if from.UID != at.UID {
		return fmt.Sprintf("%s An earlier object with the same name created %.8s.", text, from.ID)
	}
	if from.chain == at.chain { // The week begins with the next full backup.
		return text
	}
	return fmt.Sprintf("%s Retention keeps %.8s until %s.", text, from.ID, coverage.Text(l.until()))
}

// Alarm returns the status of the latest backup if it reports a loss, and nil for any other backup. A restore of that backup does not
// bring the records back, so the restored object must go on warning.
func (c Catalog) Alarm(restored Backup) *v1alpha1.BackupStatus {
	loss, text := c.LossesAt(restored).warning(restored)
	if loss == nil || slices.ContainsFunc(c.after(restored), func(b Backup) bool { return b.isComparable() && !b.isEmpty() }) {
		return nil
	}
	status := restored.status()
	status.Loss, status.Message = loss, text
	status.Agents, status.CoversFrom, status.CoversTo = nil, nil, nil // They describe the earlier server.
	return &status
}

// Warnings for the restore of a backup. They do not depend on the choice, because the function turns latest into an ID.
func (c Catalog) Warnings(restored Backup) (warnings []string) {
	newer := where(c.after(restored), Backup.isComplete)
	if len(newer) > 0 && len(where(newer, Backup.isEmpty)) == len(newer) { // The deletion can have been on purpose.
		warnings = append(warnings, fmt.Sprintf("Warning: the newest backup, %.8s, has no records.", newer[len(newer)-1].ID))
	}
	if last, exists := lastWhere(c.after(restored), Backup.hasRecords); exists && !last.isComplete() {
		warnings = append(warnings, fmt.Sprintf("Warning: the later backup %.8s from %s is incomplete, and has %s. "+
			"To restore it instead, name its ID.", last.ID, coverage.Text(last.Time), words.Count(last.Records, "record")))
	}
	if loss, text := c.LossesAt(restored).warning(restored); loss != nil {
		warnings = append(warnings, "Warning: an earlier backup can have records that this one lacks. "+text)
	}
	return warnings
}
