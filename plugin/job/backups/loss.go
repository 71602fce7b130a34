package backups

import (
	"fmt"
	"io"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// WarnOfLoss names the backup from before a loss, and the commands for it. The last backup can be nil.
func WarnOfLoss(out io.Writer, whose Owner, last *chroma.BackupStatus, now time.Time) (warned bool) {
	if !backup.WarnsOfLoss(last, now) {
		return false
	}
	found := finding.OfLoss(last).
		With(finding.Facts{"kind": whose.Kind.Kind, "name": whose.Name, "namespace": whose.Namespace})
	fmt.Fprintln(out, "Warning:", terminal.Escape(found.Text()))
	for _, fix := range found.Fixes() {
		fmt.Fprintln(out, " ", terminal.Escape(fix.String()))
	}
	return true
}
