package backup

import (
	"context"
	"fmt"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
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
	found, err := backups.List(ctx, &change.Options{Factory: f, Cluster: client}, v, job.Limits{}, backups.ListingJob)
	if exit.CodeOf(err) == exit.Unhealthy {
		return fmt.Errorf("%w\nCheck that the store is reachable, and that Secret %s has the right address, keys and password",
			err, live.BackupsOf(v.Object).Spec.RepositorySecret.Name)
	}
	if err != nil {
		return err
	}
	// The status learns of a proof a moment after the backup has ended.
	if _, later, err := live.Either(ctx, f, argument); err == nil {
		v = later
	}
	if damage := backups.DamageIn(found); damage != "" {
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
	rows := [][]string{header()}
	for i := range found {
		rows = append(rows, columns(owner, &found[i]))
	}
	return printTable(f, rows)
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
