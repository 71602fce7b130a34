package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// A Repository of restic. Its address and credentials are in restic's own environment variables.
type Repository struct {
	Reporting

	Restic string `default:"/restic" help:"Path of the program restic."`
}

// Reporting is a command with a result.
type Reporting struct {
	TerminationLog string `default:"/dev/termination-log" help:"File for the result, which the kubelet copies into the status of the Pod."`
}

// report the result or the error, and return the error.
func (r Reporting) report(out io.Writer, message string, err error) error {
	if err != nil {
		message = err.Error()
	}
	fmt.Fprintln(out, message)
	if unreported := os.WriteFile(r.TerminationLog, []byte(message), 0o600); unreported != nil {
		return errors.Join(err, fmt.Errorf("cannot report the result: %w", unreported))
	}
	return err
}

func (r Reporting) reportJSON(out io.Writer, result any, err error) error {
	message, failed := json.Marshal(result)
	return r.report(out, string(message), errors.Join(err, failed))
}

// Snapshots of a Chroma in the repository.
type Snapshots struct {
	Repository
	arguments.Snapshots
}

// Run writes the snapshots as a list of v1alpha1.BackupStatus, the oldest first. Only the last complete one has a loss.
func (s Snapshots) Run(ctx context.Context, out io.Writer) error {
	// A user waits for the list, and no work is lost if it fails.
	const connectTimeout = 7 * time.Second
	restic := backup.Restic{Program: s.Restic, Scratch: os.TempDir(), ConnectBy: time.Now().Add(connectTimeout)}
	all, err := restic.AllSnapshots(ctx)
	damage := ""
	if err != nil && slices.ContainsFunc(all, func(one backup.Snapshot) bool { return one.Of() == s.Of }) {
		damage, err = err.Error(), nil // The user needs the other IDs.
	}
	list := []v1alpha1.BackupStatus{}
	last := backup.Last(all, s.Of)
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
			_, loss := backup.LossesAt(all, one).Warning(one)
			status.Message = strings.TrimSpace(loss + backup.PeakNote(one))
		}
		if one.ID == last.ID {
			status.Loss, status.Message = backup.LossesAt(all, one).Warning(one)
		}
		list = append(list, status)
	}
	return s.reportJSON(out, list, err)
}

// statusOf a snapshot, without its time.
func statusOf(id string, size int64, has backup.Contents) v1alpha1.BackupStatus {
	status := v1alpha1.BackupStatus{Snapshot: id, Size: size, Image: has.Image, Collections: int64(has.Collections), Records: int64(has.Records)}
	if len(has.Incomplete) > 0 {
		status.Incomplete = &has.Incomplete
	}
	if len(has.Agents) > 0 {
		status.Agents = &has.Agents
	}
	if has.ThroughAPI() {
		status.Method = v1alpha1.BackupThroughAPI
	}
	if !has.History.Empty() {
		status.CoversFrom, status.CoversTo = new(metav1.NewTime(has.History.From)), new(metav1.NewTime(has.History.To))
	}
	return status
}
