package backup

import (
	"context"
	"io"
	"os"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/catalog"
	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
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
	repo := s.Open(os.TempDir())
	all, err := repo.ListAll(restic.WithConnectTimeout(ctx, connectTimeout))
	damage := ""
	if err != nil && slices.ContainsFunc(all, func(one catalog.Snapshot) bool { return one.Of() == s.Of }) {
		damage, err = err.Error(), nil // The user needs the other IDs.
	}
	list := []v1alpha1.BackupStatus{}
	last := catalog.Last(all, s.Of)
	for _, one := range all {
		if one.Of() != s.Of {
			continue
		}
		status := statusOf(one.ID, one.Summary.Size, one.Contents())
		status.Time, status.OwnerUID, status.RepositoryDamage = metav1.NewTime(one.Time), one.UID(), damage
		switch {
		case one.Steps == nil:
		case one.Steps.Full == nil:
			status.Continues, status.Message = one.Steps.FullID, "The repository has lost the full backup of these steps."
		default:
			status.Continues = one.Steps.Full.ID
			_, loss := catalog.LossesAt(all, one).Warning(one)
			status.Message = sentences(append([]string{loss}, catalog.PeakWarnings(one)...)...)
		}
		if one.ID == last.ID {
			status.Loss, status.Message = catalog.LossesAt(all, one).Warning(one)
		}
		list = append(list, status)
	}
	return s.ReportJSON(out, list, err)
}
