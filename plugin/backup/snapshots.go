package backup

import (
	"context"
	"encoding/json"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/function-chroma/function-chroma/agent/arguments"
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/cluster"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// The Job that lists the backups ends after the deadline at the latest, and Kubernetes deletes it after its lifetime. Both are in seconds.
const (
	deadline = 600
	lifetime = 60
)

// printSnapshots of a Chroma in its repository.
func printSnapshots(ctx context.Context, f factory.Factory, argument string) error {
	client, v, err := live.Chroma(ctx, f, argument)
	if err != nil {
		return err
	}
	o := &change.Options{Factory: f, Cluster: client}
	from, err := cronJobOf(ctx, o, v)
	if err != nil {
		return err
	}
	// The Job is no backup. So the CronJob does not own it, and its Pod has no labels of a backup.
	job, err := newJob(o, from, func(job *batchv1.Job) {
		job.Spec.ActiveDeadlineSeconds, job.Spec.TTLSecondsAfterFinished = new(int64(deadline)), new(int32(lifetime))
		job.Spec.BackoffLimit = new(int32(0))
		job.Spec.Template.Labels = nil
		job.Spec.Template.Spec.Containers[0].Args = arguments.Write(&arguments.Snapshots{Of: v.Namespace() + "/" + v.Name()})
	})
	if err != nil {
		return err
	}
	if err := client.Create(ctx, job, false); err != nil {
		return err
	}
	pod, _, err := await(ctx, o, job, 0, "the Job that lists the backups")
	if err != nil {
		return err
	}
	log, err := client.Read(ctx, cluster.Log{Pod: pod, Container: chroma.ComponentBackup, Tail: -1})
	if err != nil {
		return fmt.Errorf("cannot read the list of backups: %w", err)
	}
	defer func() { _ = log.Close() }()
	var found []chroma.BackupStatus
	if err := json.NewDecoder(log).Decode(&found); err != nil {
		return fmt.Errorf("cannot read the list of backups: %w", err)
	}
	if len(found) == 0 {
		_, err := fmt.Fprintf(f.Streams.ErrOut, "The repository has no backups of %s.\n", change.Name(v.Object))
		return err
	}
	rows := [][]terminal.Cell{terminal.Plain(header()...)}
	for _, one := range found {
		rows = append(rows, terminal.Plain(columns(&one)...))
	}
	return terminal.Table(f.Streams.Out, rows)
}
