package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/arguments"
	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/report"
)

// Restore a backup into an empty volume.
type Restore struct {
	Repository
	arguments.Restore
}

// Run writes the progress of the download, and then which snapshot was restored, or why there is none.
func (r Restore) Run(ctx context.Context, out io.Writer) error {
	message := "The volume has data, so no backup is restored."
	_, err := volume.Fill(ctx, r.Folder, func(folder string) error {
		restic := backup.Restic{Program: r.Restic, Scratch: os.TempDir()}
		all, err := restic.Snapshots(ctx)
		if err != nil {
			return err
		}
		choice := backup.Choice{Of: r.Of, Snapshot: r.Snapshot}
		if r.Before != nil {
			choice.Before = *r.Before
		}
		chosen, err := backup.Choose(all, choice)
		if err != nil {
			return err
		}
		message = fmt.Sprintf("Restored the snapshot %s of %s from %s.", chosen.ID, chosen.Of(), chosen.Time.UTC().Format(time.RFC3339))
		if incomplete := chosen.Contents().Incomplete; len(incomplete) > 0 {
			message += fmt.Sprintf(" It is incomplete: it lacks vectors of %s.", strings.Join(incomplete, ", "))
		}
		return restic.Restore(ctx, chosen.ID, folder, report.Log(out))
	})
	return r.report(out, message, err)
}
