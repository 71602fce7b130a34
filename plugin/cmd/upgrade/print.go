package upgrade

import (
	"fmt"
	"path"
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/preview/trace"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func (o *planOptions) print(plan v1.UpgradePlan) error {
	streams, palette := o.factory.Streams, o.factory.Palette()
	if o.output != "" {
		return terminal.Document(streams.Out, o.output, plan)
	}
	verdict, recorded, stops, starts := palette.Good("can be upgraded"), "", "The server is not replaced.", ""
	if plan.Recorded != "" {
		recorded = plan.Recorded + " will be recorded as the newest version that has opened the data."
	}
	switch {
	case plan.Refused != "":
		verdict = palette.Bad("refused") + "  " + plan.Refused
	case plan.Unchanged:
		verdict = palette.Good("has this image already")
	case !plan.Replaced:
		stops, starts = "No server runs now.", plan.Runs
	case plan.Up == nil:
		verdict = palette.Bad("does not become ready")
		stops = "The server stops " + soon(*plan.Down) + ". The new server does not become ready."
	default:
		stops = fmt.Sprintf("The server stops %s. There is no server for about %.0f seconds, plus the time to pull the image and migrate the data.",
			soon(*plan.Down), max(*plan.Up-*plan.Down, 1))
		starts = plan.Runs
	}
	clients := ""
	if plan.Clients != nil {
		clients = plan.Clients.Message
	}
	text := fmt.Sprintf("%s  %s\n", palette.Strong(fmt.Sprintf("%s %s/%s", chroma.Kind, plan.Namespace, plan.Name)), verdict) +
		palette.Fields(
			"Runs", plan.From, "Wanted", plan.To, "Why", plan.Message, "Record", recorded, "Stops", stops, "Clients", clients, "Starts", starts,
			"Tests", plan.Trial, "Going back", plan.WayBack, "Notes", strings.Join(plan.Notes, "\n"),
		) + palette.Steps(plan.NextSteps, terminal.DefaultWidth)
	if _, err := fmt.Fprint(streams.Out, text); err != nil || !o.trace {
		return err
	}
	_, err := fmt.Fprintln(streams.Out, "\n"+palette.Strong("Reconciliations"))
	trace.Print(streams.Out, palette, plan.Steps)
	return err
}

// soon says when something happens after a change.
func soon(seconds float64) string {
	if seconds < 1 {
		return "at once"
	}
	return fmt.Sprintf("%.0f seconds after the change", seconds)
}

func (o *checkOptions) print(list v1.UpgradeCheckList) error {
	streams := o.factory.Streams
	palette := o.factory.Palette()
	switch {
	case o.output != "":
		return terminal.Document(streams.Out, o.output, list)
	case o.name != "":
		_, err := fmt.Fprint(streams.Out, text(palette, list.Items[0]))
		return err
	}
	rows, notes := [][]terminal.Cell{terminal.Plain("NAMESPACE", "NAME", "FROM", "ALLOWED", "REASON", "FORMAT")}, list.Notes
	for _, item := range list.Items {
		format, verdict, paint := "-", "yes", palette.Good
		if item.FormatBefore != "" {
			format = item.FormatBefore + " to " + item.FormatAfter
		}
		switch {
		case item.Error != "":
			verdict, paint = "unknown", palette.Warn
		case !item.Allowed:
			verdict, paint = "no", palette.Bad
		}
		row := terminal.Plain(item.Namespace, item.Name, terminal.Dash(path.Base(item.From)), verdict, terminal.Dash(item.Reason), format)
		row[3].Paint = paint
		rows, notes = append(rows, row), append(notes, item.Notes...)
		if item.Reason == string(finding.WriteRefused) { // Only the message has the cause.
			notes = append(notes, item.Namespace+"/"+item.Name+": "+terminal.Escape(item.Message))
		}
	}
	if err := terminal.Table(streams.Out, rows); err != nil {
		return err
	}
	// Many Chromas can have the same note.
	for _, note := range slices.Compact(slices.Sorted(slices.Values(notes))) {
		if _, err := fmt.Fprintln(streams.ErrOut, "note: "+note); err != nil {
			return err
		}
	}
	return nil
}

// text about one Chroma.
func text(palette terminal.Palette, check v1.UpgradeCheck) string {
	verdict, formats := palette.Good("allowed"), ""
	if !check.Allowed {
		verdict = palette.Bad("refused") + "  " + check.Reason
	}
	if check.FormatBefore != "" {
		formats = fmt.Sprintf("%s now, %s with the image", check.FormatBefore, check.FormatAfter)
	}
	return fmt.Sprintf("%s  %s\n", palette.Strong(fmt.Sprintf("%s %s/%s", chroma.Kind, check.Namespace, check.Name)), verdict) +
		palette.Fields(
			"Runs", check.From, "Wanted", check.To, "Data format", formats, "Why", check.Message, "Tests", check.Trial, "Going back", check.WayBack,
			"Notes", strings.Join(check.Notes, "\n"),
		) + palette.Steps(check.NextSteps, terminal.DefaultWidth)
}
