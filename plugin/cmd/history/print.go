package history

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/finding"
	route "github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/words"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// The result of a query.
type result struct {
	query route.Query
	rows  []report.Activity
	// deletion is the largest one. Nil: no record was deleted.
	deletion *deletion
}

// document is what every output format prints.
func (r result) document(v *live.View) v1.History {
	out := v1.History{
		Header: v1.HeaderOf(v1.KindHistory), Namespace: v.Namespace(), Name: v.Name(), HistorySince: live.Timestamp(v.Volume.HistorySince),
		Shortened: v.Volume.Prepared != nil && v.Volume.Prepared.HistoryShortened,
		Since:     live.Timestamp(r.query.Since), Until: live.Timestamp(r.query.Until), IntervalSeconds: int64(r.query.Interval / time.Second),
		Items: []v1.Writes{}, NextSteps: r.nextSteps(v),
	}
	for _, row := range r.rows {
		before, command := restore(v, row.First)
		if row.Drop != "" {
			command = bringBack(v, row, row.First)
		}
		out.Items = append(out.Items, v1.Writes{
			Tenant: row.Tenant, Database: row.Database, Collection: row.Collection,
			Begin: live.Timestamp(row.Begin), First: live.Timestamp(row.First), Last: live.Timestamp(row.Last),
			Added: row.Added, Changed: row.Changed, Deleted: row.Deleted, Before: before, Restore: command,
			Dropped: string(row.Drop), Forgotten: row.Forgotten,
		})
	}
	return out
}

// restore returns the second before a write, and the command that restores it: --at includes its own second. Both are empty if the
// history lacks that second.
func restore(v *live.View, write time.Time) (before, command string) {
	if !write.After(v.Volume.HistorySince) {
		return "", ""
	}
	before = live.Timestamp(write.Add(-time.Second))
	return before, fmt.Sprintf("kubectl chroma restore --of %[1]s --at %[2]s --name %[1]s-restored -n %[3]s", v.Name(), before, v.Namespace())
}

func (r result) nextSteps(v *live.View) (steps []v1.NextStep) {
	if len(r.rows) == 0 {
		return nil
	}
	if v.Chroma.Spec.Backup == nil {
		steps = append(steps, v1.NextStep{Why: "A restore needs a backup, and this Chroma has no spec.backup. Add it now: the first backup also has the history."})
	}
	drop, hasDrop := largestDrop(r.rows)
	if hasDrop {
		steps = append(steps, stepOfDrop(v, drop))
	}
	writes := slices.DeleteFunc(slices.Clone(r.rows), func(row report.Activity) bool { return row.Drop != "" })
	if len(writes) == 0 || hasDrop && r.deletion == nil {
		return steps
	}
	var event, back string
	var began time.Time
	var peak report.Activity
	if d := r.deletion; d != nil {
		event, began, peak = fmt.Sprintf("The deletion of %s of %s", records(d.records), terminal.Escape(d.collection.name)), d.first, d.peak
		back = bringBack(v, peak, began)
	} else { // Among equal rows, the latest is the likeliest mistake.
		peak = slices.MaxFunc(writes, func(a, b report.Activity) int {
			return cmp.Or(cmp.Compare(a.Changed, b.Changed), a.First.Compare(b.First))
		})
		event, began = fmt.Sprintf("The writes to %s of %s", records(peak.Added+peak.Changed), terminal.Escape(peak.Collection)), peak.First
	}
	event += " began at " + live.Timestamp(began) + ". "
	const check = "If that was a mistake, check in the table whether it began earlier. "
	switch _, command := restore(v, began); {
	case back != "":
		steps = append(steps, v1.NextStep{Why: event + check + "To bring these records back, and keep all later writes", Command: back})
	case command != "":
		steps = append(steps, v1.NextStep{Why: event + check + "To restore the data from just before these writes as a new Chroma", Command: command})
	default:
		steps = append(steps, v1.NextStep{
			Why: event + "The history lacks the second before. To look for an earlier backup", Command: "kubectl chroma backup list " + change.Arguments(v.Object),
		})
	}
	if peak.Last.After(peak.First) {
		command := fmt.Sprintf("kubectl chroma history %s --since %s --until %s", change.Arguments(v.Object), live.Timestamp(peak.First), live.Timestamp(peak.Last))
		if terminal.Escape(peak.Collection) == peak.Collection {
			command += " --collection " + finding.Quote(peak.Collection)
		}
		steps = append(steps, v1.NextStep{Why: "To see most of these writes in shorter intervals", Command: command})
	}
	return steps
}

func records(count int64) string {
	return words.Count(count, "record")
}

func printText(to io.Writer, palette terminal.Palette, h v1.History) error {
	out := &strings.Builder{}
	fmt.Fprintf(out, "The history of %s/%s reaches back to %s.", h.Namespace, h.Name, h.HistorySince)
	if h.Shortened {
		out.WriteString(" " + palette.Warn("It was shortened, because the volume was short of space."))
	}
	period := "from " + h.Since + " to " + cmp.Or(h.Until, "now")
	if len(h.Items) == 0 {
		fmt.Fprintf(out, "\nNo writes were found %s.\n", period)
	} else {
		fmt.Fprintf(out, "\nWrites %s, in intervals of %s:\n\n", period, short(time.Duration(h.IntervalSeconds)*time.Second))
		_ = terminal.Table(out, table(palette, h.Items)) // A strings.Builder takes everything.
	}
	_, err := io.WriteString(to, out.String()+palette.Steps(h.NextSteps, terminal.DefaultWidth))
	return err
}

// table of writes. It names tenants and databases only if they matter.
func table(palette terminal.Palette, items []v1.Writes) [][]terminal.Cell {
	onlyDefaults := !slices.ContainsFunc(items, func(w v1.Writes) bool { return w.Tenant != "default_tenant" || w.Database != "default_database" })
	row := func(tenant, database string, others ...string) []terminal.Cell {
		if onlyDefaults {
			return terminal.Plain(others...)
		}
		return terminal.Plain(append([]string{tenant, database}, others...)...)
	}
	rows := [][]terminal.Cell{row("TENANT", "DATABASE", "COLLECTION", "FIRST WRITE", "LAST WRITE", "ADDED", "CHANGED", "DELETED", "TO UNDO: --at")}
	for _, w := range items {
		cells := row(terminal.Escape(w.Tenant), terminal.Escape(w.Database), terminal.Escape(w.Collection), w.First, w.Last,
			words.Number(w.Added), words.Number(w.Changed), deletedCell(w, words.Number(w.Deleted)), terminal.Dash(w.Before))
		if w.Deleted > 0 || w.Dropped != "" {
			cells[len(cells)-2].Paint = palette.Warn
		}
		rows = append(rows, cells)
	}
	return rows
}

// short returns a duration as users type it: 1h, not 1h0m0s.
func short(length time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(length.String())
}
