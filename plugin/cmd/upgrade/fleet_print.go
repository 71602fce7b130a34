package upgrade

import (
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// some names: a line stays readable with hundreds of Chromas.
func some[Name any](all []Name) string {
	const most = 3
	names := make([]string, 0, most)
	for _, name := range all[:min(len(all), most)] {
		names = append(names, fmt.Sprint(name))
	}
	if len(all) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), len(all)-most)
	}
	return strings.Join(names, ", ")
}

// remarks are texts with the Chromas that they are about. Many Chromas can have the same one.
type remarks map[string][]string

func (r remarks) add(about string, texts ...string) {
	for _, text := range texts {
		if text != "" && !slices.Contains(r[text], about) {
			r[text] = append(r[text], about)
		}
	}
}

// print each text once, in the order of the Chromas.
func (r remarks) print(to io.Writer, prefix string) {
	lines := make([]string, 0, len(r))
	for text, about := range r {
		lines = append(lines, prefix+some(about)+": "+text)
	}
	slices.Sort(lines)
	for _, line := range lines {
		_, _ = fmt.Fprintln(to, line)
	}
}

// short form of an image, without its registry and digest.
func short(image string) string {
	if image == "" {
		return "-"
	}
	tagged, _, _ := strings.Cut(image, "@")
	return path.Base(tagged)
}

// outcomeOf the requests during a restart, for a table.
func outcomeOf(clients *v1.Clients) string {
	if clients == nil {
		return "-"
	}
	return map[v1.ClientOutcome]string{
		v1.ClientsWait: "wait", v1.ClientsTimeOut: "time out", v1.ClientsFail: "fail", v1.ClientsUnknown: "unknown",
	}[clients.Outcome]
}

func (o *planOptions) printFleet(list v1.UpgradePlanList) error {
	streams, palette := o.factory.Streams, o.factory.Palette()
	if o.output != "" {
		return terminal.Document(streams.Out, o.output, list)
	}
	rows, notes := [][]terminal.Cell{terminal.Plain("NAMESPACE", "NAME", "FROM", "TO", "RESULT", "DOWNTIME", "CLIENTS")}, remarks{}
	for _, plan := range list.Items {
		result, paint, downtime := "can be upgraded", palette.Good, "-"
		switch {
		case plan.Error != "":
			result, paint = "unknown", palette.Warn
		case plan.Refused != "":
			result, paint = "refused: "+plan.Refused, palette.Bad
		case plan.Unchanged:
			result = "has this image already"
		case neverReady(plan):
			result, paint = "does not become ready", palette.Bad
		case plan.Replaced:
			downtime = fmt.Sprintf("%.0fs", max(*plan.Up-*plan.Down, 1))
		}
		row := terminal.Plain(plan.Namespace, plan.Name, short(plan.From), short(plan.To), result, downtime, outcomeOf(plan.Clients))
		row[4].Paint = paint
		rows = append(rows, row)
		name := plan.Namespace + "/" + plan.Name
		notes.add(name, plan.Message)
		notes.add(name, plan.Notes...)
		for _, step := range plan.NextSteps {
			if step.Command == "" { // The command would upgrade this Chroma alone.
				notes.add(name, step.Why)
			}
		}
	}
	if len(list.Items) > 0 {
		if err := terminal.Table(streams.Out, rows); err != nil {
			return err
		}
	}
	notes.print(streams.ErrOut, "note: ")
	for _, note := range list.Notes {
		_, _ = fmt.Fprintln(streams.ErrOut, "note: "+note)
	}
	return nil
}

// say a line to the user, between the lines of the members.
func (f *fleet) say(line string) {
	f.lock.Lock()
	defer f.lock.Unlock()
	_, _ = fmt.Fprintln(f.Streams.ErrOut, line)
}

// outputOf a member has its name before each line.
func (f *fleet) outputOf(m *member) io.Writer { return prefixed{prefix: m.String() + "  ", say: f.say} }

type prefixed struct {
	prefix string
	say    func(string)
}

// Write whole lines.
func (p prefixed) Write(text []byte) (int, error) {
	for line := range strings.Lines(string(text)) {
		p.say(p.prefix + strings.TrimSuffix(line, "\n"))
	}
	return len(text), nil
}

func (f *fleet) printNotes() {
	notes := remarks{}
	for _, m := range f.members {
		notes.add(m.String(), m.Notes...)
	}
	notes.print(f.Streams.ErrOut, "note: ")
}

// printTable of the members. Paint has the colors of some states.
func (f *fleet) printTable(to io.Writer, paint map[v1.UpgradeState]func(string) string) error {
	rows := [][]terminal.Cell{terminal.Plain("NAMESPACE", "NAME", "FROM", "TO", "STATE", "REASON", "CLIENTS")}
	for _, m := range f.members {
		row := terminal.Plain(m.Namespace, m.Name, short(m.From), short(m.To), string(m.State), terminal.Dash(m.Reason), outcomeOf(m.Clients))
		row[4].Paint = paint[m.State]
		rows = append(rows, row)
	}
	return terminal.Table(to, rows)
}

func (f *fleet) printResults() error {
	list, messages := v1.UpgradeResultList{Header: v1.HeaderOf(v1.KindUpgradeResultList), Items: []v1.UpgradeResult{}}, remarks{}
	for _, m := range f.members {
		list.Items = append(list.Items, m.UpgradeResult)
		messages.add(m.String(), m.Message)
	}
	switch {
	case f.output != "":
		return terminal.Document(f.Streams.Out, f.output, list)
	case len(f.members) == 0:
		return nil
	}
	palette := f.Palette()
	err := f.printTable(f.Streams.Out, map[v1.UpgradeState]func(string) string{
		v1.UpgradeUpgraded: palette.Good, v1.UpgradeCurrent: palette.Good, v1.UpgradeStarted: palette.Warn, v1.UpgradeUnknown: palette.Warn,
		v1.UpgradeRefused: palette.Bad, v1.UpgradeFailed: palette.Bad,
	})
	messages.print(f.Streams.ErrOut, "")
	return err
}
