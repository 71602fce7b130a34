package catalog

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

// Examined has the times that downloaded snapshots cover, by their IDs. An empty span covers none.
type Examined map[string]coverage.Span

// span of a snapshot, and whether it is known without a download.
func (e Examined) span(s Backup) (span coverage.Span, known bool) {
	span, known = e[s.ID]
	if known {
		return span, true
	}
	span = s.History
	return span, !span.Empty() || s.Steps != nil
}

// mostTooLate is how many downloads may show a history that begins too late. Later snapshots hardly ever reach back
// further, and there can be hundreds.
const mostTooLate = 3

// ChooseAt chooses the next snapshot to download for a time: the earliest one that can cover it, because a later one
// lacks the collections that were deleted meanwhile. If the download does not cover the time, add it to the examined
// ones, and choose again.
func (c Catalog) ChooseAt(choice Choice, at time.Time, examined Examined) (Backup, error) {
	found, err := c.matching(choice)
	if err != nil {
		return Backup{}, err
	}
	if !found[0].isComplete() {
		return Backup{}, fmt.Errorf("%w: %.8s is incomplete, so it has no history. Restore it without a time",
			ErrNoChoice, found[0].ID)
	}
	last := found[len(found)-1]
	found = where(found, func(b Backup) bool { return !b.ThroughAPI() })
	if len(found) == 0 {
		return Backup{}, fmt.Errorf("%w: the backup %.8s was made through the API, and cannot restore to a second. "+
			"Name a backup of %s without --at", ErrNoChoice, last.ID, last.Of)
	}
	s := sortOut(found, at, examined)
	if len(s.candidates) > 0 {
		return s.candidates[0], ambiguity(found, s, at)
	}
	if len(s.misdated) > 0 {
		return Backup{}, fmt.Errorf("%w: a clock was wrong, because the backup %.8s claims to cover %s, but a newer "+
			"backup is from before that time. Restore latest, or name this ID", ErrNoChoice, s.misdated[0].ID, coverage.Text(at))
	}
	// Only a download shows the nearest earlier time that works.
	if last := len(s.earlier) - 1; last >= 0 && s.earlier[last].Time.After(s.gap.Before) {
		return s.earlier[last], ambiguity(found, sorted{candidates: s.earlier[last:]}, at)
	}
	id := ""
	if choice.byID() {
		id = found[0].ID
	}
	sentences := []string{s.gap.Describe(found[0].Of, id)}
	if len(s.skipped) > 0 {
		sentences = append(sentences, fmt.Sprintf("The backups from %.8s on were not downloaded, "+
			"because %d earlier ones begin too late. To try one, name its ID.", s.skipped[0].ID, mostTooLate))
	}
	if last.ThroughAPI() {
		sentences = append(sentences, "Backups through the API have no history.")
	}
	if offer := s.offerWhole(); offer != "" {
		sentences = append(sentences, offer)
	}
	return Backup{}, fmt.Errorf("%w: %s", ErrNoChoice, strings.Join(sentences, " "))
}

// RefusesAt returns an error if no backup can cover a time. Unlike ChooseAt, it asks for no download that could only
// improve the message.
func (c Catalog) RefusesAt(choice Choice, at time.Time) error {
	examined := Examined{}
	for {
		next, err := c.ChooseAt(choice, at, examined)
		if err != nil || !next.History.Empty() || next.Time.After(at) {
			return err
		}
		examined[next.ID] = coverage.Span{}
	}
}

// offerWhole names a snapshot without a history that is nearer than the times that work. It prefers one from before the
// time, which cannot have the mistake that the user wants to undo.
func (s sorted) offerWhole() string {
	var best Backup
	for _, one := range s.withoutHistory {
		inGap := one.Time.After(s.gap.Before) && (s.gap.After.IsZero() || one.Time.Before(s.gap.After))
		if inGap && (best.ID == "" || !one.Time.After(s.gap.At)) {
			best = one
		}
	}
	if best.ID == "" {
		return ""
	}
	return fmt.Sprintf("The backup %.8[1]s has no known history. To restore its own time, %[2]s: "+
		"kubectl chroma restore %.8[1]s --of %[3]s --name NAME",
		best.ID, coverage.Text(best.Time), best.Of)
}

// sorted snapshots, by what they mean for one time. Each list begins with the earliest.
type sorted struct {
	// candidates can cover the time, and covering are those that certainly do.
	candidates, covering []Backup
	// The times of these are unknown. They are from before the time, or not worth a download.
	earlier, skipped []Backup
	// withoutHistory cover no time, for example after another program has changed the log.
	withoutHistory []Backup
	// misdated claim to cover the time, but a newer backup contradicts them.
	misdated []Backup
	gap      coverage.Gap
}

func sortOut(found []Backup, at time.Time, examined Examined) sorted {
	s, tooLate := sorted{gap: coverage.Gap{At: at}}, map[string]int{}
	for i, one := range found {
		if one.Steps != nil {
			s.gap = s.gap.WithSteps(one.ID, one.Time)
		}
		switch span, known := examined.span(one); {
		case !span.Empty() && span.Covers(at) && hasNewerBefore(found[i+1:], one.UID, at):
			s.misdated = append(s.misdated, one)
		case !span.Empty() && span.Covers(at):
			s.candidates, s.covering = append(s.candidates, one), append(s.covering, one)
		case known && span.Empty():
			s.withoutHistory = append(s.withoutHistory, one)
		case known:
			s.gap = s.gap.With(span.From, span.To)
			if _, downloaded := examined[one.ID]; downloaded && span.From.After(at) {
				tooLate[one.UID]++
			}
		case !one.Time.After(at):
			s.earlier = append(s.earlier, one)
		case tooLate[one.UID] >= mostTooLate:
			s.skipped = append(s.skipped, one)
		default:
			s.candidates = append(s.candidates, one)
		}
	}
	return s
}

// hasNewerBefore says whether one of some newer backups of an object is from before a time.
func hasNewerBefore(newer []Backup, uid string, at time.Time) bool {
	return slices.ContainsFunc(newer, func(b Backup) bool { return b.UID == uid && b.Time.Before(at) })
}

// ambiguity returns an error if the first candidate can be from the wrong one of two Chromas with the same name.
func ambiguity(found []Backup, s sorted, at time.Time) error {
	first := s.candidates[0]
	alsoCovers := slices.ContainsFunc(s.covering, func(other Backup) bool { return other.UID != s.covering[0].UID })
	if !alsoCovers && len(rivals(found, first.UID)) == 0 {
		return nil
	}
	var ids []string
	seen := map[string]bool{}
	for _, one := range s.candidates {
		if !seen[one.UID] {
			seen[one.UID], ids = true, append(ids, fmt.Sprintf("%.8s", one.ID))
		}
	}
	return fmt.Errorf("%w: several Chromas with the name %s use this repository, so name the ID of a snapshot. "+
		"For %s, try %s",
		ErrNoChoice, first.Of, coverage.Text(at), strings.Join(ids, " or "))
}
