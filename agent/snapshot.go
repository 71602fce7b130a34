package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
)

// errIncomplete fails the Job, because scripts and older plugins take a finished Job for a backup that restores everything.
var errIncomplete = errors.New("the backup was saved, but it is incomplete")

func (r Reporting) reportBackup(out io.Writer, status *v1alpha1.BackupStatus, err error) error {
	if status != nil && status.Agents != nil {
		abridgeAgents(status)
	}
	if err = r.reportJSON(out, status, err); err == nil && len(status.IncompleteCollections()) > 0 {
		return errIncomplete
	}
	return err
}

// abridgeAgents leaves out agents until the status fits. The kubelet shares 12 KB among all containers of a Pod, and a
// service mesh adds some.
func abridgeAgents(status *v1alpha1.BackupStatus) {
	const room = 3000
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(*status.Agents))) {
		if text, err := json.Marshal(status); err != nil || len(text) <= room {
			return
		}
		delete(*status.Agents, name)
	}
}

// A snapshot is a backup before it is saved.
type snapshot struct {
	restic backup.Restic
	// folder for the copy.
	folder         string
	source         backup.Source
	keep           map[string]int
	image, product string
	// confirmLoss is the ID of the backup before a loss that the user accepts.
	confirmLoss string
	// unscheduled says that a continuous backup has started it.
	unscheduled bool
}

// newSnapshot creates its folders below a temporary one.
func (r Repository) newSnapshot(temporary string, source backup.Source, keep map[string]int) (snapshot, error) {
	if os.Getenv(backup.PasswordVariable) == "" {
		return snapshot{}, errors.New("the Secret in spec.backup.repositorySecret does not exist, or has no " + backup.PasswordVariable)
	}
	restic, folder, err := r.workIn(temporary)
	return snapshot{restic: restic, folder: folder, source: source, keep: keep}, err
}

// workIn returns restic and an empty folder for a copy, both below a temporary folder.
func (r Repository) workIn(temporary string) (backup.Restic, string, error) {
	root, err := filepath.Abs(temporary) // restic runs in another folder.
	copied, scratch := filepath.Join(root, "copy"), filepath.Join(root, "scratch")
	if err == nil {
		err = errors.Join(os.RemoveAll(copied), os.MkdirAll(copied, 0o700), os.MkdirAll(scratch, 0o700))
	}
	if err != nil {
		return backup.Restic{}, "", fmt.Errorf("cannot create a folder for the copy: %w", err)
	}
	return backup.Restic{Program: r.Restic, Scratch: scratch}, copied, nil
}

// saveRecords reads all records of a source, and saves them.
func (s snapshot) saveRecords(ctx context.Context, from transfer.Source, began time.Time, out io.Writer) (*v1alpha1.BackupStatus, error) {
	transfer.LimitMemory()
	var problems []string
	status, err := s.save(ctx, began, func(ctx context.Context, folder string) (backup.Contents, int64, error) {
		saved, err := archive.Save(ctx, from, folder, logProgress(out))
		problems = append(saved.Report.Problems(), saved.Report.Warnings()...)
		logFailures(out, saved.Report)
		contents := backup.Contents{
			Format: backup.FormatOfRecords(), Collections: len(saved.Report.Collections), Records: saved.Report.Total().Written,
			Incomplete: saved.Incomplete,
		}
		if vald, is := from.(*valdstore.Store); is && len(saved.Incomplete) == 0 {
			contents.Agents = vald.AgentCounts()
			problems = append(problems, compareReplicas(ctx, vald, out)...)
		}
		return contents, saved.Size, err
	})
	if err == nil && len(problems) > 0 {
		first := fmt.Sprintf("%.400s", problems[0])
		if len(problems) > 1 {
			first += fmt.Sprintf(" The log of the Job has %d more.", len(problems)-1)
		}
		status.Message = strings.TrimSpace(first + " " + status.Message)
	}
	return status, err
}

// compareReplicas logs the vectors whose replicas disagree, and returns a warning. The backup is good anyway.
func compareReplicas(ctx context.Context, vald *valdstore.Store, out io.Writer) []string {
	found, err := vald.Disagreement(ctx)
	if err != nil {
		return []string{fmt.Sprintf("The replicas were not compared: %v.", err)}
	}
	for _, id := range found.Outdated {
		fmt.Fprintf(out, "outdated replica: %q\n", id)
	}
	for _, id := range found.TooFew {
		fmt.Fprintf(out, "too few replicas: %q\n", id)
	}
	return found.Warnings()
}

// save the folder when fill has said what it restores, and delete the backups that it replaces.
func (s snapshot) save(ctx context.Context, began time.Time, fill func(ctx context.Context, folder string) (backup.Contents, int64, error)) (
	*v1alpha1.BackupStatus, error,
) {
	// Preparing the repository mostly waits for the store, so both work at the same time.
	filling, giveUp := context.WithCancel(ctx)
	defer giveUp()
	restic, damaged, unprepared, preparing := s.restic, false, error(nil), sync.WaitGroup{}
	preparing.Go(func() {
		if damaged, unprepared = restic.Prepare(ctx, s.source); unprepared != nil {
			giveUp()
		}
	})
	contents, size, err := fill(filling, s.folder)
	preparing.Wait()
	if err := cmp.Or(unprepared, err); err != nil {
		return nil, err
	}
	contents.Image, contents.Product, contents.Incomplete = s.image, s.product, backup.Abridged(contents.Incomplete)
	status, err := s.store(ctx, contents, size)
	if err != nil {
		return nil, err
	}
	status.Time = metav1.NewTime(began.UTC().Truncate(time.Second))
	if !damaged {
		return &status, nil
	}
	// The new backup can have saved the lost data again, and the retention can have deleted the damaged backups.
	const before = "The repository failed restic check before this backup"
	switch err := restic.Check(ctx); {
	case backup.IsDamage(err):
		status.RepositoryDamage = err.Error()
	case err != nil:
		status.Message = strings.TrimSpace(fmt.Sprintf("%s, and the next backup checks it again (%v). %s", before, err, status.Message))
	default:
		status.Message = strings.TrimSpace(before + ", and passes it now. " + status.Message)
	}
	return &status, nil
}

// store the filled folder with its losses, and apply the retention. If the losses are unknown, it deletes nothing, and
// the next backup finds them.
func (s snapshot) store(ctx context.Context, contents backup.Contents, size int64) (v1alpha1.BackupStatus, error) {
	all, undeleted := s.restic.Snapshots(ctx)
	before, _ := backup.NewestOfLineage(all, s.source, contents.Lineage)
	contents.Interim = s.unscheduled && before.ID != ""
	draft := backup.Draft(s.source, contents, time.Now())
	losses, confirmed := backup.LossesAt(all, draft).Confirm(s.confirmLoss)
	if undeleted == nil {
		contents.Losses = losses.Tags()
	}
	var err error
	if draft.ID, err = s.restic.Save(ctx, s.folder, s.source, contents); err != nil {
		return v1alpha1.BackupStatus{}, err
	}
	status := statusOf(draft.ID, size, contents)
	status.ConfirmedLoss = confirmed
	if status.Loss, status.Message = losses.Warning(draft); status.Loss == nil && confirmed == "" {
		status.Message = backup.PredecessorNote(all, draft)
	}
	if undeleted == nil {
		undeleted = s.restic.Forget(ctx, s.source, all, draft, s.keep, losses)
	}
	if undeleted != nil {
		status.Message = strings.TrimSpace(status.Message + " Old backups were not deleted: " + undeleted.Error())
	}
	return status, nil
}
