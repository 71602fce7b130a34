// Package copying has the commands that kubectl chroma copy runs in Jobs: copy and tenants.
package copying

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/function-chroma/function-chroma/agent/records"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
	"github.com/function-chroma/function-chroma/internal/words"
)

// Copy records from one Chroma to another, or from one Vald to another.
type Copy struct {
	termination.Log
	records.Connector
	arguments.Copy
}

// Run writes the progress and the result, and then the report as one line of JSON.
func (c Copy) Run(ctx context.Context, out io.Writer) error {
	transfer.LimitMemory()
	report, err := c.run(ctx, out)
	if exit.CodeOf(err) == exit.Usage { // Go ends a crashed program with the same code. The plugin changes it back.
		err = exit.With(exit.Refused, err)
	}
	total := report.Total()
	err = c.Report(out, fmt.Sprintf("Records in the source: %s. Written: %s. Deleted: %s.",
		words.Number(total.Records), words.Number(total.Written), words.Number(total.Deleted)), err)
	return errors.Join(err, json.NewEncoder(out).Encode(report))
}

func (c Copy) run(ctx context.Context, out io.Writer) (transfer.Report, error) {
	if c.SourceVald.Gateway != "" || c.TargetVald.Gateway != "" {
		return c.runValds(ctx, out)
	}
	from, sourceErr := c.Connect(c.Source, chromaapi.Config{KnownTenants: c.KnownTenants, Loading: func(collections int) error {
		if warning := sizing.LoadingWarning(int64(collections), 0, 0); warning != "" {
			fmt.Fprintln(out, "warning: "+warning)
		}
		return nil
	}})
	to, targetErr := c.Connect(c.Target, chromaapi.Config{Backlog: c.Compactors.Backlog, CompactorMemory: c.Compactors.Memory})
	if err := errors.Join(sourceErr, targetErr); err != nil {
		return transfer.Report{}, err
	}
	return c.transfer(ctx, from, to, out)
}

func (c Copy) runValds(ctx context.Context, out io.Writer) (transfer.Report, error) {
	source, sourceErr := valdstore.Open(c.SourceVald)
	target, targetErr := valdstore.Open(c.TargetVald)
	if err := errors.Join(sourceErr, targetErr); err != nil {
		return transfer.Report{}, err
	}
	defer source.Close()
	defer target.Close()
	from, to := valdstore.Sides(source, target)
	return c.transfer(ctx, from, to, out)
}

func (c Copy) transfer(
	ctx context.Context, from transfer.Source, to transfer.Target, out io.Writer,
) (transfer.Report, error) {
	options, err := transfer.OptionsOf(c.Choice)
	if err != nil {
		return transfer.Report{}, err
	}
	options.OnlyMissing, options.Delete, options.DryRun = c.OnlyMissing, c.Delete, c.DryRun
	options.Confirmed, options.Progress, options.Warn = c.Yes, records.LogProgress(out), records.LogWarning(out)
	options.Suspicion = transfer.Suspicion{Cause: c.Suspect, Collections: c.SuspectCollections}
	return transfer.Run(ctx, from, to, options, func(_ transfer.Report, losses transfer.Losses) error {
		return exit.Errorf(exit.Usage, "nothing was written. The copy needs --yes to overwrite %s and the "+
			"metadata of %s, and to delete %s",
			words.Count(losses.Overwritten, "record"), words.Count(losses.Metadata, "collection"),
			words.Count(losses.Deleted, "record"))
	})
}
