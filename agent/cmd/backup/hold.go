package backup

import (
	"context"
	"io"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// Hold takes the place of a backup during a restore.
type Hold struct{ termination.Log }

// Operands are the arguments of the backup.
func (Hold) Operands() string { return "[ARGUMENT...]" }

// SetOperands ignores them.
func (Hold) SetOperands([]string) error { return nil }

// Run refuses the backup.
func (h Hold) Run(_ context.Context, out io.Writer) error {
	return h.Report(out, "", exit.Errorf(exit.Refused,
		"no backup runs until the restore is verified. The condition DataRestored shows its state"))
}
