package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
)

// Import restores a backup through the API of a running system.
type Import struct {
	Repository
	Connecting
	arguments.Import
}

// Run writes the progress, and then what was restored, or why the restore is not complete.
func (i Import) Run(ctx context.Context, out io.Writer) error {
	transfer.LimitMemory()
	message, err := i.run(ctx, out)
	if errors.Is(err, archive.ErrOtherData) || errors.Is(err, backup.ErrNoChoice) ||
		errors.Is(err, transfer.ErrSelection) {
		err = exit.With(exit.Refused, err)
	}
	return i.report(out, message, err)
}

func (i Import) run(ctx context.Context, out io.Writer) (string, error) {
	if i.Vald.Gateway == "" {
		server, err := i.connect(i.Chroma, chromaapi.Config{})
		if err != nil {
			return "", err
		}
		return i.restore(ctx, server, out)
	}
	vald, err := valdstore.Open(i.Vald)
	if err != nil {
		return "", err
	}
	defer vald.Close()
	return i.restore(ctx, vald, out)
}

func (i Import) restore(ctx context.Context, to transfer.Target, out io.Writer) (string, error) {
	options, err := transfer.OptionsOf(i.Choice)
	if err != nil {
		return "", err
	}
	options.Progress = logProgress(out)
	restic, folder, err := i.workIn(i.Folder)
	if err != nil {
		return "", err
	}
	all, err := restic.Snapshots(ctx)
	if err != nil {
		return "", err
	}
	chosen, err := backup.Choose(all, choiceOf(i.Of, i.Snapshot, i.Before))
	if err != nil {
		return "", err
	}
	if !chosen.Contents().ThroughAPI() {
		return "", exit.Errorf(exit.Refused, "the backup %.8s has the files of a volume. Restore it into a new Chroma, and then use kubectl chroma copy: "+
			"kubectl chroma restore %.8[1]s --of %s --name NAME", chosen.ID, chosen.Of())
	}
	if err := restic.Restore(ctx, chosen.ID, folder, report.Log(out)); err != nil {
		return "", err
	}
	from, err := archive.Open(folder)
	if err != nil {
		return "", fmt.Errorf("nothing was restored: %w", err)
	}
	result, err := from.Restore(ctx, to, options)
	logFailures(out, result)
	total, problems := result.Total(), strings.Join(result.Problems(), " ")
	switch {
	case errors.Is(err, transfer.ErrRefused):
		return "", exit.Errorf(exit.Refused, "%w. %.1500s", err, problems)
	case err != nil:
		return "", err
	case !result.Complete():
		err := fmt.Errorf("the target has only a part of the backup. Verified records: %d of %d. "+
			"Correct the cause, and restore %.8s again. %.1500s", total.Equal+total.Written, total.Records, chosen.ID, problems)
		if result.OnlyUnfit() { // Another attempt of the Job would end alike.
			err = exit.With(exit.Unhealthy, err)
		}
		return "", err
	}
	sentences := []string{restored(chosen), fmt.Sprintf("Verified records: %d.", total.Records)}
	if total.Equal > 0 {
		sentences = append(sentences, fmt.Sprintf("The target had %d of them already.", total.Equal))
	}
	if lacks := from.Incomplete(); len(lacks) > 0 {
		sentences = append(sentences, fmt.Sprintf("The backup is incomplete. It lacks all or a part of: %.800s.", strings.Join(lacks, ", ")))
	}
	notes := append(result.Warnings(), result.Changes()...)
	if text := strings.Join(notes, " "); len(text) > 1500 {
		notes = []string{fmt.Sprintf("%.1500s… The log of the Job has all warnings.", text)}
	}
	return strings.Join(append(sentences, notes...), " "), nil
}
