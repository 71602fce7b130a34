package backup

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/backup"
	"github.com/function-chroma/function-chroma/function/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// printSnapshots of an object in its repository.
func printSnapshots(ctx context.Context, f factory.Factory, argument, output string) error {
	client, v, err := live.Either(ctx, f, argument)
	if err != nil {
		return err
	}
	found, err := snapshotsOf(ctx, &change.Options{Factory: f, Cluster: client}, v, 0, jobLists)
	if err != nil {
		return err
	}
	// The status learns of a proof a moment after the backup has ended.
	if _, later, err := live.Either(ctx, f, argument); err == nil {
		v = later
	}
	if damage := damageIn(found); damage != "" {
		fmt.Fprintln(f.Streams.ErrOut, "warning:", damage)
	}
	list, owner := newDocument(), backups.OwnerOf(v.Object)
	for i := range found {
		backups.WarnOfLoss(f.Streams.ErrOut, owner, &found[i], f.Now())
		list.Items = append(list.Items, describeListed(v, found[i]))
	}
	if output != "" {
		return terminal.Document(f.Streams.Out, output, list)
	}
	if len(found) == 0 {
		_, err := fmt.Fprintf(f.Streams.ErrOut, "The repository has no backups of %s.\n", change.Name(v.Object))
		return err
	}
	rows := [][]terminal.Cell{terminal.Plain(header()...)}
	for i := range found {
		rows = append(rows, terminal.Plain(append(columns(owner, &found[i]), proofColumn(&list.Items[i]))...))
	}
	return terminal.Table(f.Streams.Out, rows)
}

// describeListed takes the proof from the status, because the repository does not store it.
func describeListed(v *live.View, listed chroma.BackupStatus) v1.Backup {
	reported := live.BackupsOf(v.Reported()).Reported(listed.Snapshot)
	if reported != nil {
		listed.ProvenAt = reported.ProvenAt
	}
	item := *live.DescribeBackup(v.Object, &listed)
	if reported == nil && listed.Continues == "" {
		item.Proven = nil
	}
	return item
}

// What a Job that lists the backups is for. One restore runs several of them, and a user should see that it goes on.
const (
	jobLists          = "the Job that lists the backups"
	jobFindsTime      = "the Job that looks for a backup of that time"
	jobFindsChosen    = "the Job that checks that the backup still exists"
	jobFindsAbandoned = "the Job that looks for a backup of the abandoned writes"
)

// snapshotsOf an object, the oldest first. A Job reads them from the repository.
func snapshotsOf(
	ctx context.Context, o *change.Options, v *live.View, timeout time.Duration, what string,
) ([]chroma.BackupStatus, error) {
	from, err := backups.CronJobOf(ctx, o, v)
	if err != nil {
		return nil, err
	}
	// The Job is no backup. So the CronJob does not own it, and no label of its Pod names the object.
	// Its identity can need the user's labels, and NetworkPolicies select it by its component and manager.
	object := backups.NewJob(o, from, func(job *batchv1.Job) {
		job.Name = from.Name + "-ls-" + strconv.FormatInt(o.Now().Unix(), 36) // A backup can start in the same second.
		maps.DeleteFunc(job.Spec.Template.Labels, func(key, _ string) bool {
			isForPolicies := key == workload.LabelComponent || key == chroma.LabelManagedBy
			return chroma.ReservedLabel(key) && !isForPolicies || key == valdv1.LabelOperatorRelease
		})
		job.Spec.Template.Spec.Containers[0].Args = arguments.Write(&arguments.Snapshots{Of: backups.OwnerOf(v.Object).Host()})
	})
	found, err := runListing(ctx, o, object, timeout, what)
	restored := backup.LastRestored(v.Restore(), from) // The repository learns of a restore with the next backup.
	for i := range found {
		found[i] = *restored.EndLoss(&found[i])
	}
	return found, err
}

// runListing runs a Job that prints the backups.
func runListing(
	ctx context.Context, o *change.Options, object *unstructured.Unstructured, timeout time.Duration, what string,
) ([]chroma.BackupStatus, error) {
	if err := job.CreateBrief(ctx, o.Cluster, object); err != nil {
		return nil, err
	}
	return awaitListing(ctx, o, object, timeout, what)
}

func awaitListing(
	ctx context.Context, o *change.Options, object *unstructured.Unstructured, timeout time.Duration, what string,
) ([]chroma.BackupStatus, error) {
	pod, _, err := backups.Await(ctx, o, object, timeout, what)
	if err != nil {
		return nil, err
	}
	log, err := o.Cluster.Read(ctx, cluster.Log{Pod: pod, Container: chroma.ComponentBackup, Tail: -1})
	if err != nil {
		return nil, fmt.Errorf("cannot read the list of backups: %w", err)
	}
	defer func() { _ = log.Close() }()
	var found []chroma.BackupStatus
	if err := json.NewDecoder(log).Decode(&found); err != nil {
		return nil, fmt.Errorf("cannot read the list of backups: %w", err)
	}
	return found, nil
}
