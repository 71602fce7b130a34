package backup

import (
	"io"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// Hold takes the place of a backup during a restore.
type Hold struct {
	termination.Log

	Backup []string `arg:"" help:"Arguments of the backup, which are ignored." optional:"" passthrough:"all"`
}

// Run refuses the backup.
func (h Hold) Run(out io.Writer) error {
	return h.Report(out, "", exit.Errorf(exit.Refused,
		"no backup runs until the restore is verified. The condition DataRestored shows its state"))
}
