// Package coverage says which times backups restore. The agent and the plugin share it, so it needs no database.
package coverage

import (
	"fmt"
	"time"
)

// Margin before the arrival of a copy that does not say when it began. The agent that sends it gives up a copy that stalls for
// this long. The clocks of two nodes differ by much less.
const Margin = time.Minute

// A Gap is a time that no backup covers, with the nearest times that one does.
type Gap struct {
	At time.Time
	// Before and After are zero if no backup covers such a time.
	Before, After time.Time

	// steps is the ID of the last backup whose steps end up to At, and stepsEnd their time.
	steps    string
	stepsEnd time.Time
}

// WithSteps notes where a backup with steps ends. An idle server saves no step, so that can be the desired state.
func (g Gap) WithSteps(id string, end time.Time) Gap {
	if end.Unix() <= g.At.Unix() && end.After(g.stepsEnd) {
		g.steps, g.stepsEnd = id, end
	}
	return g
}

// With the times of one more backup, which does not cover At.
func (g Gap) With(from, to time.Time) Gap {
	switch {
	case from.IsZero() || to.Before(from):
	case to.Before(g.At) && to.After(g.Before):
		g.Before = to
	case from.After(g.At) && (g.After.IsZero() || from.Before(g.After)):
		g.After = from
	}
	return g
}

// Describe the gap in the backups of a Chroma, or in the one with an ID. The ID can be empty.
func (g Gap) Describe(of, id string) string {
	problem := fmt.Sprintf("no backup of %s covers %s", of, Text(g.At))
	if id != "" {
		problem = fmt.Sprintf("the backup %.8s of %s does not cover %s", id, of, Text(g.At))
	}
	switch {
	case g.stepsEnd.After(g.Before):
		return fmt.Sprintf("%s. The last step before is from %s: to get it, restore the backup %.8s without a time.",
			problem, Text(g.stepsEnd), g.steps)
	case g.Before.IsZero() && g.After.IsZero():
		return problem + ", and no other time is known to work."
	case g.After.IsZero():
		return fmt.Sprintf("%s. The nearest time that works is %s, which is earlier.", problem, Text(g.Before))
	case g.Before.IsZero():
		return fmt.Sprintf("%s. The nearest time that works is %s, which is later.", problem, Text(g.After))
	}
	return fmt.Sprintf("%s. The nearest times that work are %s and %s.", problem, Text(g.Before), Text(g.After))
}

// Text of a time, as --at reads it.
func Text(t time.Time) string { return t.UTC().Format(time.RFC3339) }
