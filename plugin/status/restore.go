package status

import (
	"fmt"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

func restoreOf(last *chroma.RestoreStatus) *v1.Restore {
	if last == nil {
		return nil
	}
	return &v1.Restore{
		ID: last.ID, Phase: string(last.Phase), Data: string(last.Data), Snapshot: last.Snapshot, Pod: last.Pod,
		Failures: last.Failures, Message: last.Message, Time: live.Timestamp(last.Time.Time),
	}
}

func (p printer) restore(s v1.Status) {
	last := s.Restore
	if last == nil {
		return
	}
	p.section("Restore")
	p.line("Phase", fmt.Sprintf("%s  %s ago", last.Phase, p.age(last.Time)))
	p.line("Backup", fmt.Sprintf("%.8s", last.Snapshot))
	if last.Data != string(chroma.DataInUse) {
		p.line("Data", p.palette.Warn("not complete"))
	}
	// Any other condition is printed with its message.
	if condition := live.Find(s.Conditions, string(finding.DataRestored)); fine(condition) && !p.verbose {
		p.text("  ", condition.Message)
	}
}
