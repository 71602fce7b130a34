package catalog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/coverage"
)

// Warning about the open losses at a snapshot: the most urgent one, and sentences. Nil: there is none.
func (l Losses) Warning(at Snapshot) (*v1alpha1.BackupLoss, string) {
	open := slices.DeleteFunc(slices.Clone(l), func(one Loss) bool { return one.State == LossRefilled })
	if len(open) == 0 {
		return nil, ""
	}
	until := open[len(open)-1].until()
	urgency := func(one Loss) int {
		if at.Time.Before(one.until()) {
			return one.Before.Contents().Records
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
	first := open[0].Before
	return &v1alpha1.BackupLoss{
		Snapshot: first.ID, Time: metav1.NewTime(first.Time), Records: int64(first.Contents().Records),
		Size: first.Summary.Size, WarnUntil: metav1.NewTime(until),
	}, strings.Join(sentences, " ")
}

func (l Loss) text(at Snapshot) string {
	text := fmt.Sprintf("The backup %.8s from %s has %d records (%d MB), and the backup %.8s has %d.",
		l.Before.ID, coverage.Text(l.Before.Time), l.Before.Contents().Records, max(1, l.Before.Summary.Size/1e6),
		at.ID, at.Contents().Records)
	if l.Agent != "" {
		text += fmt.Sprintf(" In between, the agent %s lost all or almost all its vectors.", l.Agent)
	}
	if l.Before.UID() != at.UID() {
		return fmt.Sprintf("%s An earlier object with the same name created %.8s.", text, l.Before.ID)
	}
	return fmt.Sprintf("%s Retention keeps %.8s until %s.", text, l.Before.ID, coverage.Text(l.until()))
}

// lossWarnings say that a loss preceded a restored snapshot.
func lossWarnings(all []Snapshot, restored Snapshot) []string {
	loss, text := LossesAt(all, restored).Warning(restored)
	if loss == nil {
		return nil
	}
	return []string{"Warning: an earlier backup can have records that this one lacks. " + text}
}

// skippedWarnings say that only empty snapshots follow the chosen one: its records can have been deleted on purpose.
// It does not depend on the choice, because the function turns latest into an ID.
func skippedWarnings(all []Snapshot, chosen Snapshot) []string {
	newer := slices.DeleteFunc(slices.Clone(all), func(s Snapshot) bool {
		return s.Host != chosen.Host || !s.Time.After(chosen.Time)
	})
	if len(newer) == 0 || slices.ContainsFunc(newer, func(s Snapshot) bool { return !s.empty() }) {
		return nil
	}
	return []string{fmt.Sprintf("Warning: the newest backup, %.8s, has no records.", slices.MaxFunc(newer, byTime).ID)}
}

// PredecessorNote names the larger backup of an earlier object, for the first backup of a new one. An object that has
// started empty can have grown too fast for a loss. Empty: there is none.
func PredecessorNote(all []Snapshot, draft Snapshot) string {
	last := largestBefore(all, Last(all, draft.Host), draft)
	isFirst := !slices.ContainsFunc(all, func(s Snapshot) bool { return s.counted() && s.UID() == draft.UID() })
	if !isFirst || last.Contents().Records <= draft.Contents().Records {
		return ""
	}
	return Loss{Before: last}.text(draft)
}

// PeakWarnings say that the steps of a backup have deleted most records.
func PeakWarnings(s Snapshot) []string {
	if s.Steps == nil || 2*s.Contents().Records >= s.Steps.Peak.Records {
		return nil
	}
	return []string{fmt.Sprintf(
		"Warning: the server had %d records until about %s. kubectl chroma restore --at brings them back.",
		s.Steps.Peak.Records, coverage.Text(s.Steps.Peak.Until.Add(-time.Second)))}
}

// Rivalry says that a new object would not get the data of this one, because another one has made backups meanwhile.
// It advises no deletion: in a drill, the other one is production.
func Rivalry(all []Snapshot, of Source) error {
	named := slices.DeleteFunc(slices.Clone(all), func(s Snapshot) bool { return s.Host != of.complete().host })
	first := slices.IndexFunc(named, func(s Snapshot) bool { return s.UID() == of.UID })
	if first < 0 {
		return nil
	}
	for _, other := range named[first:] {
		if other.UID() != of.UID && other.UID() != "" && !other.empty() {
			return fmt.Errorf("another Chroma with this name has used the repository, so restoreOnCreate cannot tell them "+
				"apart. This Chroma has the UID %s, and the other one %s. Give each Chroma its own repository",
				of.UID, other.UID())
		}
	}
	return nil
}
