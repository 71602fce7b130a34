package status

import (
	"fmt"
	"strings"

	"github.com/function-chroma/function-chroma/internal/words"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func backupsOf(v *live.View) *v1.Backups {
	all := live.BackupsOf(v.Object)
	if all == (live.Backups{}) {
		return nil
	}
	out := &v1.Backups{Last: live.DescribeBackup(v.Object, all.Complete), Incomplete: live.DescribeBackup(v.Object, all.Incomplete)}
	out.Unproven = all.WhyUnproven(all.Complete)
	if all.Complete != nil && all.Complete.Loss == nil { // The condition shows the message of a loss.
		out.Note = all.Complete.Message
	}
	if all.Spec != nil {
		out.Schedule = strings.TrimSpace(all.Spec.Schedule + " " + all.Spec.TimeZone)
		out.Continuous = continuousOf(v)
	}
	return out
}

func (p printer) backups(of *v1.Backups) {
	if of != nil {
		p.section("Backups")
		p.backupLines(of)
	}
}

func (p printer) backupLines(of *v1.Backups) {
	if of == nil {
		return
	}
	if of.Schedule != "" {
		p.line("Backups", "on the schedule "+of.Schedule)
	}
	p.continuous(of.Continuous)
	label := "Last backup"
	if of.Continuous != nil { // Its steps are newer, and can have many more records.
		label = "Full backup"
	}
	if of.Last == nil {
		p.line(label, "none of this object yet")
	} else {
		p.line(label,
			fmt.Sprintf("%.8s  %s ago  %s, %s", of.Last.Snapshot, p.age(of.Last.Time), words.Count(of.Last.Records, "record"), words.Size(of.Last.Size)))
		p.line("Proven", p.proof(of))
	}
	if of.Note != "" {
		p.line("Note", p.palette.Warn(terminal.Escape(of.Note)))
	}
	if of.Last != nil && of.Last.Loss != nil {
		loss := of.Last.Loss
		p.line("Earlier", p.palette.Warn(fmt.Sprintf("%.8s  %s ago  %s, %s",
			loss.Snapshot, p.age(loss.Time), words.Count(loss.Records, "record"), words.Size(loss.Size))))
	}
	if last := of.Incomplete; last != nil {
		p.line("Incomplete",
			p.palette.Warn(fmt.Sprintf("%.8s  %s ago  not complete: %s", last.Snapshot, p.age(last.Time), terminal.Escape(strings.Join(last.Incomplete, ", ")))))
	}
}

func (p printer) proof(of *v1.Backups) string {
	if of.Last.ProvenAt == "" {
		return p.palette.Warn("no: " + of.Unproven)
	}
	return "read back from the store " + p.age(of.Last.ProvenAt) + " ago"
}
