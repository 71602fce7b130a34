// Package trace describes what happens in a simulated cluster, for users and for programs.
package trace

import (
	"fmt"
	"io"
	"strings"

	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// Print steps for users.
func Print(to io.Writer, palette terminal.Palette, steps []v1.PlanStep) {
	for _, step := range steps {
		at := palette.Faint(fmt.Sprintf("%7.1fs  ", step.At))
		switch {
		case step.Quiet > 0:
			_, _ = fmt.Fprintln(to, palette.Faint(fmt.Sprintf("%11d more without a change", step.Quiet)))
		case step.By != "":
			_, _ = fmt.Fprintln(to, at+palette.Faint(terminal.Pad(step.By, 20)+" ")+step.Change)
		default:
			_, _ = fmt.Fprintln(to, at+palette.Strong(fmt.Sprintf("reconciliation %d", step.Pass))+" of "+step.Object)
			for _, line := range details(palette, step) {
				_, _ = fmt.Fprintln(to, strings.TrimRight(strings.Repeat(" ", 10)+line, " "))
			}
		}
	}
}

// details of a reconciliation, in lines.
func details(palette terminal.Palette, step v1.PlanStep) []string {
	var lines []string
	for _, write := range step.Writes {
		paint := palette.Warn
		switch write.Verb {
		case creates:
			paint = palette.Good
		case refused:
			paint = palette.Bad
		}
		lines = append(lines, fmt.Sprintf("%s %s", paint(terminal.Pad(write.Verb, 8)), write.Object))
		if write.Error != "" {
			lines = append(lines, "  "+write.Error)
		}
		for _, change := range write.Changes {
			lines = append(lines, strings.Repeat(" ", 9)+palette.Faint(change))
		}
	}
	for _, change := range step.Status {
		lines = append(lines, palette.Faint("status   "+change))
	}
	if step.Error != "" {
		lines = append(lines, palette.Bad(step.Error))
	}
	for _, condition := range step.Conditions {
		paint, blocks := palette.Good, condition.Type == string(finding.UpgradeBlocked)
		switch isTrue := condition.Status == "True"; {
		case isTrue && blocks:
			paint = palette.Bad
		case !isTrue && !blocks:
			paint = palette.Warn
		}
		lines = append(lines, paint(fmt.Sprintf("%s=%s %s", condition.Type, condition.Status, condition.Reason)))
		if condition.Message != "" {
			for _, line := range terminal.Wrap(condition.Message, terminal.DefaultWidth-12) {
				lines = append(lines, "  "+line)
			}
		}
	}
	return lines
}
