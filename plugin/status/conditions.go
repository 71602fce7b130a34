package status

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// eventsShown without --verbose, and with it.
const eventsShown, verboseEventsShown = 8, 15

// latest condition of a type: what the function decides now, or what the cluster has.
func latest(s v1.Status, kind string) v1.Condition {
	return live.Find(append(slices.Clone(s.Decision), s.Conditions...), kind)
}

// fine tells whether a condition is as it should be.
func fine(condition v1.Condition) bool {
	if entry := finding.Lookup(finding.Reason(condition.Reason)); slices.Contains(entry.Conditions, finding.ConditionType(condition.Type)) {
		return entry.Level == finding.Good
	}
	return condition.Status == statusTrue
}

// hasWarning says whether a continuous backup is current, but reports something that will delay it.
func hasWarning(condition v1.Condition) bool {
	return condition.Reason == string(finding.ContinuousCurrent) && partsOf(condition).Detail != ""
}

func levelOf(condition v1.Condition) finding.Level {
	if fine(condition) {
		return finding.Good
	}
	return finding.Lookup(finding.Reason(condition.Reason)).Level
}

// isProblem leaves out Crossplane's own conditions, whose reasons are not in the table.
func isProblem(condition v1.Condition) bool {
	return len(finding.Lookup(finding.Reason(condition.Reason)).Conditions) > 0 && levelOf(condition) == finding.Problem
}

// worstProblem among the conditions. It is the zero value if there is none.
func worstProblem(s v1.Status) v1.Condition {
	for _, known := range finding.Conditions() {
		if condition := latest(s, string(known.Type)); isProblem(condition) {
			return condition
		}
	}
	return v1.Condition{}
}

func (p printer) isRecent(condition v1.Condition) bool {
	since, err := time.Parse(time.RFC3339, condition.Since)
	return err == nil && p.now.Sub(since) < UsualWait
}

// isWorthReading says whether a condition adds something to a brief status.
func (p printer) isWorthReading(s v1.Status, condition v1.Condition) bool {
	switch {
	case fine(condition):
		return hasWarning(condition)
	case condition.Type == "Ready": // ServerReady says why it is False.
		return live.Find(s.Conditions, string(finding.ServerReady)).Type == ""
	case condition.Type == "Responsive": // It is False after many changes, and matters only if a wait lasts.
		isWait := finding.Lookup(finding.Reason(s.Attention)).Level == finding.Waiting
		return !s.Healthy && isWait && p.step == ""
	case condition.Reason == string(finding.BackupPending): // The line about the last backup says it.
		return false
	case levelOf(condition) != finding.Waiting, condition.Type == string(finding.Repaired):
		return true
	case condition.Reason == s.Attention:
		return p.step == ""
	}
	return !p.isRecent(condition)
}

// conditions that are worth reading, or all of them when verbose.
func (p printer) conditions(s v1.Status) {
	p.list("Conditions", s, slices.DeleteFunc(slices.Clone(s.Conditions), func(c v1.Condition) bool {
		return !p.isVerbose() && !p.isWorthReading(s, c)
	}))
	p.list("Conditions after the next reconciliation", s, slices.DeleteFunc(slices.Clone(s.Decision), func(c v1.Condition) bool {
		now := live.Find(s.Conditions, c.Type)
		isSame := now.Reason == c.Reason && now.Status == c.Status
		return isSame || !p.isVerbose() && !isProblem(now) && !isProblem(c)
	}))
}

func (p printer) list(title string, s v1.Status, conditions []v1.Condition) {
	if len(conditions) > 0 {
		p.section(title)
	}
	for _, condition := range conditions {
		paint, since := p.palette.Bad, ""
		if fine(condition) {
			paint = p.palette.Good
		}
		if age := p.age(condition.Since); age != "" {
			since = p.palette.Faint("  for " + age)
		}
		fmt.Fprintf(p.out, "  %s%s\n", paint(fmt.Sprintf("%s=%s %s", condition.Type, condition.Status, condition.Reason)), since)
		if !p.isVerbose() { // The next steps have the commands of the problems.
			condition.Message = withoutCommand(condition)
		}
		isInHeadline := condition.Reason == s.Attention || finding.Quotes(p.headline, condition.Message)
		if condition.Message != "" && (p.isVerbose() || !isInHeadline) {
			p.text("    ", condition.Message)
		}
	}
}

// readySince is when a healthy object became ready: earlier warnings are over. Empty: it needs attention, or the time is unknown.
func readySince(s v1.Status) string {
	since := ""
	for _, kind := range []string{string(finding.ServerReady), "Ready"} {
		if condition := live.Find(s.Conditions, kind); s.Healthy && s.Attention == "" && condition.Status == statusTrue {
			since = max(since, condition.Since) // These timestamps sort as text.
		}
	}
	return since
}

// events that say more than the conditions, or all of them when verbose.
func (p printer) events(s v1.Status) {
	shown := slices.DeleteFunc(slices.Clone(s.Events), func(event v1.Event) bool { return event.Routine && event.Reason == "BackOff" })
	if p.isVerbose() {
		shown = shown[max(0, len(shown)-verboseEventsShown):]
	} else {
		since, began := readySince(s), live.Find(s.Conditions, string(finding.ServerReady)).Since
		shown = slices.DeleteFunc(shown, func(event v1.Event) bool {
			isOver := since != "" && event.Last <= since || event.Routine && (s.Healthy || event.Last < began)
			return !event.Warning || isOver ||
				slices.ContainsFunc(s.Conditions, func(c v1.Condition) bool { return c.Reason == event.Reason })
		})
		shown = shown[max(0, len(shown)-eventsShown):]
	}
	if len(shown) > 0 {
		p.section("Events")
	}
	if p.isVerbose() && len(shown) == verboseEventsShown && len(s.Events) > len(shown) {
		p.text("  ", fmt.Sprintf("These are the last %d of %d. --output json has all.", len(shown), len(s.Events)))
	}
	for _, event := range shown {
		kind := map[bool]string{true: corev1.EventTypeWarning, false: corev1.EventTypeNormal}[event.Warning]
		head := fmt.Sprintf("%s  %s  %s  %s", terminal.Pad(p.age(event.Last), 5), terminal.Pad(kind, 7), event.Object, event.Reason)
		message := event.Message
		if event.Count > 1 {
			message = fmt.Sprintf("(%d times) %s", event.Count, message)
		}
		if p.isVerbose() {
			fmt.Fprintf(p.out, "  %s\n", head)
			p.text("         ", message)
			continue
		}
		fmt.Fprintf(p.out, "  %s  %s\n", head, terminal.Shorten(message, p.width-len(head)-4))
	}
}
