// Package restore has the commands that restore a backup: restore for the files of a volume, and import for records.
package restore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/continuous"
	"github.com/function-chroma/function-chroma/agent/node"
	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/words"
)

// Restore a backup into an empty volume.
type Restore struct {
	termination.Log
	repository.Flags
	arguments.Restore
}

// Run writes the progress, and then what was restored, or why nothing was.
func (r Restore) Run(ctx context.Context, out io.Writer) error {
	unlock, err := node.LockVolume(ctx, r.Folder, out)
	if err != nil {
		return err
	}
	defer unlock()
	if err := loss.SetNewDatabaseAside(ctx, r.Folder); err != nil {
		return r.Report(out, "", err)
	}
	// After a reboot, the backup of this Pod is older than the lost data. The next container reports the loss.
	if os.Getenv(arguments.VariableNeedsData) != "" && chromadb.IsEmpty(ctx, r.Folder) {
		return r.ReportJSON(out, report.Restore{Found: report.FoundData, Message: "The restore of this Pod has ended."}, nil)
	}
	if r.ID != "" {
		result, err := r.fillOnce(ctx, r.ID, out)
		if errors.Is(err, catalog.ErrNewSource) {
			result = report.Restore{Found: report.FoundNewSource, Message: "The next Pod restores spec.storage.source."}
			return errors.Join(err, r.ReportJSON(out, result, nil))
		}
		if small, isSmall := errors.AsType[smallVolumeError](err); isSmall {
			return errors.Join(err, r.ReportJSON(out, small.result(), nil))
		}
		if cause := volume.WhyUnwritable(r.Folder); err != nil && cause != "" {
			return errors.Join(err, r.ReportJSON(out, report.Restore{Unwritable: cause, Message: report.TextOf(cause)}, nil))
		}
		if result.Found == "" && result.Alarm == nil {
			return r.Report(out, result.Message, forStatus(err))
		}
		return r.ReportJSON(out, result, err)
	}
	message := volumeHasData
	_, err = snapshot.Fill(ctx, r.Folder, func(folder string) (err error) {
		message, err = r.restore(ctx, folder, out)
		return err
	})
	return r.Report(out, message, err)
}

// restore into an empty folder, and return the message about it.
func (r Restore) restore(ctx context.Context, folder string, out io.Writer) (string, error) {
	if r.At != nil && r.Before != nil {
		return "", errors.New("spec.storage.source.backup has both at and before: remove one of them")
	}
	repo := r.Open(os.TempDir())
	choice := r.choice(r.Snapshot)
	if r.At != nil {
		return r.restoreAt(ctx, repo, choice, folder, out)
	}
	chosen, err := repo.Choose(ctx, choice)
	if err != nil {
		return "", err
	}
	if chosen.ThroughAPI() {
		return "", fmt.Errorf("the backup %.8s was made through the API, so it needs a running server. "+
			"Create the Chroma again without spec.storage.source, and then run: "+
			"kubectl chroma restore %.8[1]s --of %s --into NAME", chosen.ID, chosen.Of)
	}
	return r.restoreFiles(ctx, repo, chosen, folder, out)
}

func (r Restore) restoreFiles(
	ctx context.Context, repo repository.Repository, chosen repository.Chosen, folder string, out io.Writer,
) (message string, err error) {
	err = r.inSpace(chosen.Size, func() error {
		return repo.Fetch(ctx, chosen.Backup, folder, func() (err error) {
			message, err = downloadFiles(ctx, repo, chosen, folder, out)
			return err
		})
	})
	return message, err
}

func downloadFiles(
	ctx context.Context, repo repository.Repository, chosen repository.Chosen, folder string, out io.Writer,
) (string, error) {
	if chosen.Steps != nil {
		done, err := continuous.Restore(ctx, repo, chosen.Backup, folder, snapshot.Moment{Progress: report.Log(out)})
		if err != nil {
			return "", err
		}
		summary := fmt.Sprintf("Restored the backup %.8s of %s from %s. "+
			"It is the full backup %.8s with %s, and has %s.",
			chosen.ID, chosen.Of, done.Time.Format("2006-01-02T15:04:05.000Z"), chosen.Steps.Full.ID,
			words.Count(done.Steps, "step"), words.Count(done.Records, "record"),
		)
		return strings.Join(slices.Concat([]string{summary}, done.Warnings, chosen.Warnings), " "), nil
	}
	sentences := []string{restored(chosen)}
	switch lacking := strings.Join(chosen.Incomplete, ", "); {
	case chosen.Behind != "":
		sentences = append(sentences, "It is incomplete: it lacks writes of "+lacking+".")
	case lacking != "":
		sentences = append(sentences, "It is incomplete: it lacks vectors of "+lacking+".")
	}
	return strings.Join(sentences, " "), repo.RestoreFiles(ctx, chosen.Backup, folder, report.Log(out))
}

// restoreAt restores to a second, which only the backups of a volume can.
func (r Restore) restoreAt(
	ctx context.Context, repo repository.Repository, choice catalog.Choice, folder string, out io.Writer,
) (string, error) {
	all, err := repo.List(ctx)
	if err != nil {
		return "", err
	}
	download := func(ctx context.Context, from catalog.Backup, folder string, to snapshot.Moment) ([]string, error) {
		var warnings []string
		err := r.inSpace(from.Size, func() error {
			if from.Steps == nil {
				return repo.RestoreFiles(ctx, from, folder, to.Progress)
			}
			done, err := continuous.Restore(ctx, repo, from, folder, to)
			warnings = done.Warnings
			return err
		})
		return warnings, err
	}
	moment := snapshot.Moment{At: r.At.Truncate(time.Second), Progress: report.Log(out)}
	result, err := repo.RestoreAt(ctx, all, choice, moment, folder, download)
	if err != nil {
		return "", err
	}
	if details := result.Details(); details != result.Message() {
		// The plugin hides the log from the line that begins with "Restored", so the details must begin otherwise.
		fmt.Fprintf(out, "In full: %s\n\nIn short:\n", details)
	}
	return result.Message(), nil
}

// choice of a snapshot. The ID of the restore begins with the UID of the Chroma, whose own backups come first, as they do for the plugin.
func (r Restore) choice(snapshot string) catalog.Choice {
	choice := choiceOf(r.Of, snapshot, r.Before)
	choice.Owner, _, _ = strings.Cut(r.ID, "/")
	return choice
}

func choiceOf(of, snapshot string, before *time.Time) catalog.Choice {
	choice := catalog.Choice{Of: of, Snapshot: snapshot}
	if before != nil {
		choice.Before = *before
	}
	return choice
}

// restored returns the message about a snapshot.
func restored(chosen repository.Chosen) string {
	summary := fmt.Sprintf("Restored the backup %.8s of %s from %s.",
		chosen.ID, chosen.Of, chosen.Time.UTC().Format(time.RFC3339))
	return strings.Join(append([]string{summary}, chosen.Warnings...), " ")
}
