package backup

import (
	"context"
	"io"
	"os"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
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
	repo := s.Open(os.TempDir())
	all, err := repo.List(restic.WithConnectTimeout(ctx, connectTimeout))
	if err != nil {
		return s.Report(out, "", err)
	}
	list, err := all.List(s.Of, os.Getenv(arguments.VariableListedSnapshot))
	id := os.Getenv(arguments.VariableReadSnapshot)
	if err != nil || id == "" {
		return s.ReportJSON(out, list, err)
	}
	err = repo.Prove(ctx, all, catalog.Choice{Of: s.Of, Snapshot: id})
	for i := range list {
		if list[i].Snapshot == id {
			list[i].ProvenAt = new(metav1.Now())
		}
	}
	return s.ReportJSON(out, list, err)
}
