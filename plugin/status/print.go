package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

const labelWidth = 12

// printer of one status as text.
type printer struct {
	out     *strings.Builder
	palette terminal.Palette
	now     time.Time
	width   int
	detail  Detail
	// step is the ordinary wait that replaces the headline, if any.
	step, headline string
	// memoryGrows: the Chroma has spec.maxMemory, so the condition CapacityAvailable says when a user has to act.
	memoryGrows bool
}

// newPrinter for lines of a width.
func newPrinter(width int, palette terminal.Palette, now time.Time, detail Detail) printer {
	const narrowest = 40
	if width < narrowest {
		width = terminal.DefaultWidth
	}
	return printer{palette: palette, now: now, width: width, detail: detail}
}

func (p printer) isVerbose() bool { return p.detail == Verbose }

// print a status. It begins with the worst problem and the first command for it.
func (p printer) print(m Model) string {
	p.out, p.step = &strings.Builder{}, p.ordinaryStep(m)
	p.headline = cmp.Or(p.step, problemFirst(m))
	s := m.Status
	p.memoryGrows = growsMemory(s)
	first, others := splitSteps(s.NextSteps)
	if p.step != "" {
		first, others = nil, nil
	}
	paint := severity(p.palette, cmp.Or(s.Attention, worstProblem(s).Reason))
	fmt.Fprintf(p.out, "%s  %s\n", p.palette.Strong(fmt.Sprintf("%s %s/%s", s.Of, s.Namespace, s.Name)), paint(headerState(s)))
	p.text("  ", p.headline)
	p.out.WriteString(p.palette.StepsBelow("Next step", first, p.width))
	switch {
	case p.isVerbose():
		p.sections(s)
	case p.detail == Brief || !s.Healthy || len(s.NextSteps) > 0 || hasWarningLines(s):
		p.brief(s)
	}
	p.conditions(s)
	p.events(s)
	if len(s.Notes) > 0 {
		p.section("Notes")
		for _, note := range s.Notes {
			p.text("  ", note)
		}
	}
	p.out.WriteString(p.palette.StepsBelow("Other steps", others, p.width))
	return p.out.String()
}

// splitSteps after the first one that has a command.
func splitSteps(steps []v1.NextStep) (first, others []v1.NextStep) {
	at := slices.IndexFunc(steps, func(step v1.NextStep) bool { return step.Command != "" })
	if at < 0 {
		return steps, nil
	}
	return steps[:at+1], steps[at+1:]
}

// ordinaryStep replaces the headline and the advice of a wait that has just begun. Empty: they stay.
func (p printer) ordinaryStep(s Model) string {
	isWait := func(c v1.Condition) bool { return c.Reason == s.Attention && p.isRecent(c) }
	if p.isVerbose() || !slices.ContainsFunc(s.Conditions, isWait) || worstProblem(s.Status).Reason != "" {
		return ""
	}
	if s.Attention == string(finding.RestoreWaiting) && stillUsesOldVolume(s.Restore) { // This wait may need the user.
		return ""
	}
	return ordinaryStepOf(s)
}

// problemFirst returns the headline in the order for a reader: what is wrong, and then what still runs.
func problemFirst(m Model) string {
	// A problem of the data matters more than the restart that it causes.
	if data := latest(m.Status, string(finding.DataIntact)); isProblem(data) && !m.Healthy && ordinaryStepOf(m) != "" {
		return finding.Append(withoutCommand(data), ordinaryStepOf(m))
	}
	return strings.TrimSpace(finding.Append(cmp.Or(m.problem, withoutCommand(worstProblem(m.Status))), m.runs))
}

// headerState returns the phase. The phase Completed of a Vald only means that Helm has deployed it, so the header adds whether it serves.
func headerState(s v1.Status) string {
	if s.Phase == string(valdv1.PhaseCompleted) {
		server := live.Find(s.Conditions, string(finding.ServerReady))
		return s.Phase + map[string]string{statusTrue: ", ready", statusFalse: ", not ready"}[server.Status]
	}
	return terminal.Dash(s.Phase)
}

func (p printer) section(title string) { fmt.Fprintf(p.out, "\n%s\n", p.palette.Strong(title)) }

// line with a label. Nothing is printed for an unknown value.
func (p printer) line(label, value string) {
	if value != "" {
		fmt.Fprintf(p.out, "  %s %s\n", p.palette.Faint(terminal.Pad(label, labelWidth)), value)
	}
}

// wrapped is a line with a label whose value can be long. The paint can be nil.
func (p printer) wrapped(label, value string, paint func(string) string) {
	for _, line := range terminal.Wrap(value, p.width-labelWidth-3) {
		if paint != nil {
			line = paint(line)
		}
		p.line(label, line)
		label = ""
	}
}

func (p printer) text(indent, text string) {
	for _, line := range terminal.Wrap(text, p.width-len(indent)) {
		fmt.Fprintf(p.out, "%s%s\n", indent, line)
	}
}

// table of a section.
func (p printer) table(title string, rows [][]terminal.Cell) {
	if len(rows) == 0 {
		return
	}
	p.section(title)
	for _, row := range rows {
		row[0].Text = "  " + row[0].Text
	}
	_ = terminal.Table(p.out, rows) // A strings.Builder takes everything.
}

// severity is the colour of a reason: red if it lasts until a user acts.
func severity(palette terminal.Palette, reason string) func(string) string {
	switch {
	case reason == "":
		return palette.Good
	case finding.Lookup(finding.Reason(reason)).Level == finding.Problem:
		return palette.Bad
	}
	return palette.Warn
}

func (p printer) age(created string) string { return age(p.now, created) }

// age like "5m", empty for an unknown time.
func age(now time.Time, created string) string {
	at, err := time.Parse(time.RFC3339, created)
	if err != nil {
		return ""
	}
	return duration.HumanDuration(now.Sub(at))
}
