package restore

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/records"
	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/sysdb"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
	"github.com/function-chroma/function-chroma/internal/words"
)

// Import restores a backup through the API of a running system.
type Import struct {
	termination.Log
	repository.Flags
	records.Connector
	arguments.Import
}

// Run writes the progress, and then what was restored, or why the restore is not complete.
func (i Import) Run(ctx context.Context, out io.Writer) error {
	transfer.LimitMemory()
	result, err := i.run(ctx, out)
	if errors.Is(err, archive.ErrOtherData) || errors.Is(err, catalog.ErrNoChoice) ||
		errors.Is(err, transfer.ErrSelection) {
		err = exit.With(exit.Refused, err)
	}
	result.Message, err = shortened(result.Message, longestMessage), forStatus(err)
	if err == nil && !i.Plan && i.Vald.Gateway != "" {
		result.Agents, err = i.countsOfAgents(ctx)
		termination.AbridgeAgents(result, result.Agents)
	}
	if err != nil || len(result.Agents) == 0 && result.Alarm == nil {
		return i.Report(out, result.Message, err)
	}
	fmt.Fprintln(out, result.Message)
	return i.ReportJSON(io.Discard, result, nil)
}

// countsOfAgents lets the function record which agents of Vald have vectors to lose.
func (i Import) countsOfAgents(ctx context.Context) (map[string]int64, error) {
	vald, err := valdstore.Open(i.Vald)
	if err != nil {
		return nil, err
	}
	defer vald.Close()
	return vald.StoredCounts(ctx), nil
}

// run returns the result of the restore. That of a plan is the JSON in its Message.
func (i Import) run(ctx context.Context, out io.Writer) (none report.Restore, err error) {
	if _, err := i.Choice.Keys(); err != nil && i.Plan {
		return none, exit.With(exit.Refused, err)
	}
	var to transfer.Target
	switch {
	case i.OnlyMissing && i.Overwrite:
		return none, exit.Errorf(exit.Refused, "--only-missing and --overwrite exclude each other")
	case i.Vald.Gateway != "":
		vald, err := valdstore.Open(i.Vald)
		if err != nil {
			return none, err
		}
		defer vald.Close()
		vald.InUse, to = i.OnlyMissing || i.Overwrite, vald
	case i.Chroma.Server != "" || !i.Plan:
		config := chromaapi.Config{Restores: true, Backlog: i.Compactors.Backlog, CompactorMemory: i.Compactors.Memory}
		if i.Created != nil {
			config.Tenants = func(ctx context.Context) ([]string, error) { return sysdb.Tenants(ctx, i.Postgres) }
		}
		to, err = i.Connect(i.Chroma, config)
		if err != nil {
			return none, err
		}
	}
	if !i.Plan {
		return i.restore(ctx, to, out)
	}
	found, err := i.plan(ctx, to, out)
	message, encodeErr := json.Marshal(found)
	return report.Restore{Message: string(message)}, cmp.Or(err, encodeErr)
}

// choose a backup that has records.
func (i Import) choose(ctx context.Context, repo repository.Repository) (repository.Chosen, error) {
	chosen, err := choose(ctx, repo, choiceOf(i.Of, i.Snapshot, i.Before), i.Created != nil)
	if err == nil && !chosen.ThroughAPI() {
		err = i.refuseFiles(chosen)
	}
	return chosen, err
}

// A plan and the restore after it both download and compare. The plan names these steps differently, because the
// restore would otherwise seem to start twice.

func (i Import) logDownload(out io.Writer) func(report.Progress) {
	log := report.Log(out)
	return func(progress report.Progress) {
		if i.Plan {
			progress.Step = report.StepReadForCheck
		}
		log(progress)
	}
}

func (i Import) logRecords(out io.Writer) func(transfer.Progress) {
	log := records.LogProgress(out)
	return func(progress transfer.Progress) {
		if i.Plan {
			progress.Step = transfer.StepCheck
		}
		log(progress)
	}
}

func (i Import) download(
	ctx context.Context, repo repository.Repository, chosen repository.Chosen, folder string, out io.Writer,
) (*archive.Archive, error) {
	err := repo.Fetch(ctx, chosen.Backup, folder, func() error {
		return repo.Restore(ctx, chosen.ID, folder, i.logDownload(out))
	})
	if err != nil {
		return nil, err
	}
	from, err := archive.Open(folder)
	if err != nil {
		return nil, fmt.Errorf("nothing was restored: %w", err)
	}
	return from, nil
}

// apply writes a backup to the target. For a plan, it only compares them.
func (i Import) apply(
	ctx context.Context, chosen repository.Chosen, from *archive.Archive, to transfer.Target, out io.Writer,
) (transfer.Report, error) {
	options, err := transfer.OptionsOf(i.Choice)
	if err != nil {
		return transfer.Report{}, err
	}
	options.OnlyMissing, options.Confirmed, options.DryRun = i.OnlyMissing, i.Overwrite, i.Plan
	options.Progress, options.Warn = i.logRecords(out), records.LogWarning(out)
	restore := from.Restore
	if i.OnlyMissing || i.Overwrite || !options.Selection.All() {
		restore = from.Merge
	}
	result, err := restore(ctx, to, options)
	records.LogFailures(out, result)
	return result, i.verdict(chosen, result, err)
}

// verdict gives an error the exit code Refused or Unhealthy if it must not be retried.
func (i Import) verdict(chosen repository.Chosen, result transfer.Report, err error) error {
	total, problems := result.Total(), strings.Join(result.Problems(), " ")
	switch {
	case i.OnlyMissing && result.StoredWrongly(): // A retry would keep these records, like those of a client.
		return exit.Errorf(exit.Unhealthy, "some records differ from the backup after they were written. If a client has "+
			"changed them, restore %.8s with --only-missing, which keeps them. "+
			"Otherwise correct the cause, and restore it with --overwrite. %.1500s", chosen.ID, problems)
	case errors.Is(err, transfer.ErrRefused):
		return exit.Errorf(exit.Refused, "%w. %.1500s", err, problems)
	case !i.OnlyMissing && total.Kept > 0 && (errors.Is(err, archive.ErrOtherData) || err == nil && !result.HasFailure()):
		return i.refuseSuspect(chosen, result)
	case errors.Is(err, archive.ErrOtherData):
		return i.refuseOtherData(err, chosen)
	case err != nil || i.Plan || !result.HasFailure(): // A suspect backup can be all that is left, so it restores.
		return err
	}
	var count string
	if verified := total.Equal + total.Written; verified < total.Records { // Verified ones can have vanished too.
		count = fmt.Sprintf("%s: %s of %s. ", recordsLabel(result), words.Number(verified), words.Number(total.Records))
	}
	err = fmt.Errorf("the target has only a part of the backup. %sCorrect the cause, and restore %.8s again. %.1500s",
		count, chosen.ID, problems)
	if result.OnlyUnfit() { // Another attempt would end alike.
		err = exit.With(exit.Unhealthy, err)
	}
	return err
}

func (i Import) restore(ctx context.Context, to transfer.Target, out io.Writer) (none report.Restore, err error) {
	repo, folder, err := i.OpenWithFolder(i.Folder)
	if err != nil {
		return none, err
	}
	chosen, err := i.choose(ctx, repo)
	if err != nil {
		return none, err
	}
	from, err := i.download(ctx, repo, chosen, folder, out)
	if err != nil {
		return none, err
	}
	if chroma, isChroma := to.(*chromaapi.Server); isChroma {
		stop := chroma.AnnounceRestore(ctx)
		defer stop()
	}
	result, err := i.apply(ctx, chosen, from, to, out)
	if err != nil {
		return none, err
	}
	sentences := append([]string{restored(chosen)}, i.counts(result)...)
	if lacks := from.Incomplete(); len(lacks) > 0 {
		sentences = append(sentences,
			fmt.Sprintf("The backup is incomplete. It lacks all or a part of: %.800s.", strings.Join(lacks, ", ")))
	}
	notes := slices.Concat(result.Problems(), result.Warnings(), result.Changes())
	if text := strings.Join(notes, " "); len(text) > 1500 {
		notes = []string{fmt.Sprintf("%.1500s… The log of the Pod has all warnings.", text)}
	}
	return report.Restore{Found: report.FoundRecords, Message: strings.Join(append(sentences, notes...), " "), Alarm: chosen.Alarm}, nil
}
