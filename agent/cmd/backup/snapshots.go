package backup

import (
	"context"
	"io"
	"os"
	"time"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// Snapshots of a Chroma in the repository.
type Snapshots struct {
	termination.Log
	repository.Flags
	arguments.Snapshots
}

// Run writes the snapshots as a list of v1alpha1.BackupStatus, the oldest first. Only the last complete one has a loss.
func (s Snapshots) Run(ctx context.Context, out io.Writer) error {
	// A user waits for the list, and no work is lost if it fails.
	const connectTimeout = 7 * time.Second
	all, err := s.Open(os.TempDir()).List(restic.WithConnectTimeout(ctx, connectTimeout))
	if err != nil {
		return s.Report(out, "", err)
	}
	list, err := all.List(s.Of, os.Getenv(arguments.VariableListedSnapshot))
	return s.ReportJSON(out, list, err)
}
