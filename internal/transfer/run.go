package transfer

import (
	"cmp"
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// Options of a copy.
type Options struct {
	Selection Selection
	// Rename has the names in the target. An empty part keeps the name of the source.
	Rename Path
	// RenameKeys has the new names of some keys of metadata.
	RenameKeys map[string]string
	// Partial writes all that the target can hold. Without it, one refusal stops the whole copy.
	Partial bool
	// OnlyMissing overwrites nothing.
	OnlyMissing bool
	// Suspicion adds to what the source and the engine find out themselves.
	Suspicion Suspicion
	// Delete the records that only the target has. Collections are never deleted.
	Delete bool
	// Confirmed allows all losses without a question, also those that appear after the comparison.
	Confirmed bool
	// Asks says that the user can still confirm losses after the comparison. Run sets it.
	Asks bool
	// DryRun lets Run or a restore end after the comparison.
	DryRun bool
	// Progress can be nil. It is called by one goroutine at a time.
	Progress func(Progress)
	// Warn can be nil. It gets the warnings that cannot wait for the report, before the first write.
	Warn func(text string)
}

// OptionsOf returns the options for the flags of a command.
func OptionsOf(choice arguments.Choice) (Options, error) {
	keys, err := choice.Keys()
	return Options{
		Selection:  Selection{Tenants: choice.Tenants, Databases: choice.Databases, Collections: choice.Collections},
		Rename:     Path{Tenant: choice.ToTenant, Database: choice.ToDatabase, Name: choice.ToCollection},
		RenameKeys: keys,
	}, exit.With(exit.Usage, err)
}

// A Confirmation is asked before a copy overwrites or deletes anything. Its error ends the copy.
type Confirmation func(found Report, losses Losses) error

// Run compares two systems, and applies the plan unless the options ask for a dry run. Its error has the exit code of
// the copy. The report has no list of collections if the comparison has failed.
func Run(ctx context.Context, from Source, to Target, options Options, confirm Confirmation) (Report, error) {
	options.Asks = true
	plan, err := Compare(ctx, from, to, options)
	switch unchosen, isUnchosen := errors.AsType[UnchosenError](err); {
	case ctx.Err() != nil:
		return Report{}, errors.New("interrupted during the comparison: nothing was written")
	case isUnchosen:
		return Report{Unchosen: unchosen.Tenants}, exit.With(exit.Usage, unchosen)
	case errors.Is(err, ErrSelection):
		return Report{}, exit.With(exit.Usage, err)
	case err != nil:
		return Report{}, exit.With(exit.Error, err)
	}
	if options.DryRun {
		plan.readBacklogs(ctx)
	}
	report := plan.Report()
	if options.DryRun || report.Refused() {
		return report, report.Err()
	}
	if losses := plan.Losses(); !losses.None() && !options.Confirmed {
		if err := confirm(report, losses); err != nil {
			return report, err
		}
	}
	_, err = plan.Apply(ctx)
	plan.readBacklogs(ctx)
	if report = plan.Report(); ctx.Err() != nil {
		err = errors.New("interrupted. Run the same command again to continue: it writes only what still differs")
	}
	return report, cmp.Or(exit.With(exit.Error, err), report.Err())
}

// Err returns nil for a complete copy or comparison, and otherwise an error with an exit code.
func (r Report) Err() error {
	switch {
	case r.Refused():
		return exit.Errorf(exit.Refused, "%w. Choose the others with --collection", ErrRefused)
	case r.Complete():
		return nil
	case len(r.Suspects()) > 0:
		return exit.Errorf(exit.Unhealthy, "the source is suspect, so a copy only adds records, and is not verified. "+
			"Repair the source, and run the same command again")
	case r.Applied:
		return exit.Errorf(exit.Unhealthy,
			"the copy is not verified. Correct the causes above, and run the same command again")
	}
	return exit.Errorf(exit.Unhealthy, "the comparison is incomplete")
}
