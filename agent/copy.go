package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Copy records from one Chroma to another.
type Copy struct {
	Reporting
	Connecting
	arguments.Copy
}

// Run writes the progress and the result, and then the report as one line of JSON.
func (c Copy) Run(ctx context.Context, out io.Writer) error {
	transfer.LimitMemory()
	report, err := c.run(ctx, out)
	if err == nil && !report.Complete() {
		err = exit.Errorf(exit.Unhealthy, "not all records are verified")
	}
	total := report.Total()
	err = c.report(out, fmt.Sprintf("Records in the source: %d. Written: %d. Deleted: %d.", total.Records, total.Written, total.Deleted), err)
	return errors.Join(err, json.NewEncoder(out).Encode(report))
}

func (c Copy) run(ctx context.Context, out io.Writer) (transfer.Report, error) {
	from, sourceErr := c.connect(c.Source, nil)
	to, targetErr := c.connect(c.Target, nil)
	if err := errors.Join(sourceErr, targetErr); err != nil {
		return transfer.Report{}, err
	}
	plan, err := transfer.Compare(ctx, from, to, transfer.Options{
		Selection:   transfer.Selection{Tenants: c.Tenants, Databases: c.Databases, Collections: c.Collections},
		Rename:      transfer.Path{Tenant: c.ToTenant, Database: c.ToDatabase, Name: c.ToCollection},
		OnlyMissing: c.OnlyMissing, Delete: c.Delete, Progress: logProgress(out),
	})
	switch {
	case errors.Is(err, transfer.ErrSelection):
		return transfer.Report{}, exit.With(exit.Refused, err)
	case err != nil:
		return transfer.Report{}, err
	case plan.Report().Refused():
		return plan.Report(), exit.With(exit.Refused, transfer.ErrRefused)
	case c.DryRun:
		return plan.Report(), nil
	case !c.Yes && !plan.Losses().None():
		losses := plan.Losses()
		return plan.Report(), exit.Errorf(exit.Refused, "nothing was written. The copy needs --yes to overwrite %d records and the metadata of %d collections, and to delete %d records",
			losses.Overwritten, losses.Metadata, losses.Deleted)
	}
	return plan.Apply(ctx)
}
