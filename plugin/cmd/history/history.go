// Package history is kubectl chroma history: when the records of a Chroma were written.
package history

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	route "github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

type options struct {
	factory factory.Factory
	// query has what the flags say. Its interval is 0 without the flag.
	query  route.Query
	output string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{factory: f}
	command := &cobra.Command{
		Use:   "history NAME",
		Short: "Show when records were added, changed and deleted",
		Long: `Show how many records of a single-node Chroma were added, changed and deleted, per collection and interval. The command
prints no data. A deleted collection or database has a row with the second of its deletion.
The command ends with the restore of the second before the largest deletion.

The agent counts the writes in Chroma's log, which reaches back as far as spec.storage.history says. With millions of
writes, this takes minutes. With spec.access, the command reads a token from its Secret.`,
		Example: `  kubectl chroma history demo
  kubectl chroma history demo --since 10m --interval 1s --collection books`,
		Args: factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error { return o.run(command.Context(), args[0]) },
	}
	flags := command.Flags()
	moment := func(to *time.Time) func(string) error {
		return func(text string) (err error) {
			*to, err = parseMoment(text, f.Now())
			return err
		}
	}
	flags.Func("since", "the first `time`, like 2026-12-18T09:00:00Z, or 2h for two hours ago; default: the start of the history", moment(&o.query.Since))
	flags.Func("until", "the last `time`, in the same way; default: now", moment(&o.query.Until))
	flags.Func("interval", fmt.Sprintf("the `duration` of a row, like 1s or 1h; default: the shortest that gives at most %d rows", mostRows),
		func(text string) (err error) {
			o.query.Interval, err = time.ParseDuration(text)
			if err != nil || !route.IsInterval(o.query.Interval) {
				return errors.New("must be " + route.IntervalRule)
			}
			return nil
		})
	flags.StringVar(&o.query.Tenant, "tenant", "", "only the tenant with this `name`")
	flags.StringVar(&o.query.Collection, "collection", "", "only the collections with this `name`")
	factory.OutputFlag(flags, &o.output)
	return command
}

// parseMoment reads a time, or a duration before now.
func parseMoment(text string, now time.Time) (time.Time, error) {
	if ago, err := time.ParseDuration(text); err == nil && ago >= 0 {
		return now.Add(-ago).UTC().Truncate(time.Second), nil
	}
	if at, err := time.Parse(time.RFC3339, text); err == nil && at.Unix() >= 0 {
		return at.UTC().Truncate(time.Second), nil
	}
	return time.Time{}, errors.New("must be a time with its zone, like 2026-12-18T09:41:07Z, or a duration before now, like 10m")
}

func (o *options) run(ctx context.Context, argument string) error {
	if !o.query.Until.IsZero() && o.query.Until.Before(o.query.Since) {
		return exit.Errorf(exit.Usage, "--until %s is before --since %s", live.Timestamp(o.query.Until), live.Timestamp(o.query.Since))
	}
	client, v, err := live.Chroma(ctx, o.factory, argument)
	if err != nil {
		return err
	}
	if err := whyNoAgent(v); err != nil {
		return err
	}
	v.Volume, err = live.AskAgent(ctx, client, v.Pod)
	if err != nil {
		return err
	}
	query, err := o.withinHistory(v)
	if err != nil {
		return err
	}
	found, err := o.find(ctx, agent{client: client, view: v, progress: terminal.NewProgress(o.factory.Streams.ErrOut, time.Now())}, query)
	if err != nil {
		return err
	}
	if live.ConditionOf(v.Reported(), string(finding.RestartPending)).Reason == string(finding.AgentOutdated) {
		fmt.Fprintln(o.factory.Streams.ErrOut, "note: this Pod has an earlier agent, which may leave out deleted collections. "+
			"The history outlasts a restart: kubectl chroma restart "+change.Arguments(v.Object))
	}
	document := found.document(v)
	if o.output != "" {
		return terminal.Document(o.factory.Streams.Out, o.output, document)
	}
	return printText(o.factory.Streams.Out, o.factory.Palette(), document)
}

// whyNoAgent can count the writes. Nil: one can.
func whyNoAgent(v *live.View) error {
	name, arguments := change.Name(v.Object), change.Arguments(v.Object)
	switch {
	case !v.SingleNode():
		return exit.Errorf(exit.Usage, "%s is distributed, and only single-node Chromas have a history", name)
	case v.Chroma.Spec.Hibernate:
		return exit.Errorf(exit.Unhealthy, "%s hibernates, so no agent can read its history. To start it: kubectl chroma wake %s", name, arguments)
	case v.PodError != nil:
		return fmt.Errorf("cannot read the Pod of %s: %w", name, v.PodError)
	case v.Pod == nil || live.Text(v.Pod, "status", "phase") != "Running":
		return exit.Errorf(exit.Unhealthy, "%s has no running Pod at the moment. To see why: kubectl chroma status %s", name, arguments)
	case !live.HasAgent(v.Pod):
		return exit.Errorf(exit.Unhealthy, "%s has no agent, which keeps the history. To see why: kubectl chroma explain %s", change.Name(v.Pod), arguments)
	}
	return nil
}

// withinHistory returns the query of the flags, without the time before the history.
func (o *options) withinHistory(v *live.View) (route.Query, error) {
	query, start := o.query, v.Volume.HistorySince
	switch {
	case start.IsZero() && v.Volume.NotCompacted != "":
		return query, exit.Errorf(exit.Unhealthy, "%s has no history. %s", change.Name(v.Object), terminal.Escape(v.Volume.NotCompacted))
	case !query.Until.IsZero() && query.Until.Before(start):
		return query, exit.Errorf(exit.Usage,
			"--until %s is before the history, which begins at %s. To see which times the backups cover: kubectl chroma backup list %s",
			live.Timestamp(query.Until), live.Timestamp(start), change.Arguments(v.Object))
	case query.Since.Before(start):
		query.Since = start
	}
	return query, nil
}

// find the writes of a query, and the largest deletion among them.
func (o *options) find(ctx context.Context, of agent, query route.Query) (result, error) {
	span := of.view.Now.Sub(query.Since)
	if !query.Until.IsZero() {
		span = min(span, query.Until.Sub(query.Since))
	}
	if o.query.Interval == 0 {
		query.Interval = intervalFor(span, countedIntervals)
	}
	rows, err := of.count(ctx, query)
	if err != nil {
		return result{}, err
	}
	found := result{query: query, rows: inOrder(rows)}
	found.deletion, err = findDeletion(found.rows, func(row report.Activity, interval time.Duration) ([]report.Activity, error) {
		return of.count(ctx, route.Query{Since: row.First, Until: row.Last, Interval: interval, Tenant: row.Tenant, Collection: row.Collection})
	})
	if err != nil {
		return result{}, err
	}
	if o.query.Interval == 0 {
		found.rows, found.query.Interval = readable(found.rows, query.Interval)
	}
	return found, nil
}

// The agent of a server.
type agent struct {
	client   *cluster.Client
	view     *live.View
	progress *terminal.Progress
}

func (a agent) count(ctx context.Context, query route.Query) ([]report.Activity, error) {
	v := a.view
	rows, err := live.CountWrites(ctx, a.client, v.Pod, query, a.tell)
	refusal, _ := errors.AsType[cluster.ServerError](err)
	switch {
	case err == nil:
		// An earlier agent ignores the tenant. The command check writes and deletes a collection each time, which is no user's data.
		return slices.DeleteFunc(rows, func(row report.Activity) bool {
			return query.Tenant != "" && row.Tenant != query.Tenant || strings.HasPrefix(row.Collection, live.TestCollectionPrefix)
		}), nil
	case ctx.Err() != nil:
		return nil, exit.Errorf(exit.Error, "interrupted")
	case refusal.Code == http.StatusUnauthorized:
		return nil, fmt.Errorf("the agent of %s refuses the token from Secret %s. If the Secret has just changed, try again in a minute",
			change.Name(v.Pod), live.AccessOf(v.Pod).Administrators())
	}
	return nil, fmt.Errorf("the agent of %s cannot count the writes: %w", change.Name(v.Pod), err)
}

func (a agent) tell(progress route.Progress) {
	line := "counting the writes"
	switch {
	case progress.Waiting:
		line = "waiting for another count to end"
	case progress.Total > 1:
		line += fmt.Sprintf(" of collection %d of %d", min(progress.Done+1, progress.Total), progress.Total)
	}
	a.progress.Tell(time.Now(), line)
}
