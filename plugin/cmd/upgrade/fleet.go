package upgrade

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/rollout"
)

// A fleet is the upgrade of several Chromas.
type fleet struct {
	*applyOptions

	members []*member

	// rechecking is held while members that have passed are checked again. The next write waits for the result.
	rechecking sync.Mutex

	// lock guards the following fields, and the error stream.
	lock sync.Mutex
	// tags has the registry's answer about each image. Registries limit the number of requests.
	tags map[string]func() (string, error)
	// failure is the first member that failed.
	failure *member
	// troubled are the new servers that have had a problem, and have not passed yet.
	troubled map[*member]bool
	// passed are the members that have passed their check in this run, and first is the first that it upgraded.
	passed []*member
	first  *member
	// finished of all the members that the run has work for.
	finished, total int
}

// runFleet upgrades the selected Chromas.
func (o *applyOptions) runFleet(ctx context.Context) error {
	client, namespace, err := o.ClientAndNamespace()
	if err != nil {
		return err
	}
	objects, err := o.selection.List(ctx, client, namespace)
	if err != nil {
		return err
	}
	o.Cluster = client
	f := &fleet{applyOptions: o, tags: map[string]func() (string, error){}, troubled: map[*member]bool{}}
	if len(objects) == 0 {
		f.say(o.selection.NothingFound(namespace))
	}
	for _, object := range objects {
		f.members = append(f.members, &member{
			object: object, Namespace: object.GetNamespace(), Name: object.GetName(), From: live.Text(object, "status", "image"),
		})
	}
	forEach(o.Streams.ErrOut, "checked", len(objects), func(i int) { f.assess(ctx, f.members[i], objects[i]) })
	if ctx.Err() != nil {
		return exit.Errorf(exit.Error, "interrupted: nothing was changed")
	}
	if failed := f.in(v1.UpgradeFailed); len(failed) > 0 {
		f.failure = failed[0]
	}
	f.printNotes()
	f.total = len(f.in(v1.UpgradeStarted, v1.UpgradePending))
	if f.total > 0 && f.failure == nil && !o.Dry() {
		if err := f.confirm(ctx); err != nil {
			return err
		}
		f.roll(ctx)
	}
	if err := f.printResults(); err != nil {
		return err
	}
	return f.outcome(ctx)
}

// in some states, in the order of the members.
func (f *fleet) in(states ...v1.UpgradeState) []*member {
	return slices.DeleteFunc(slices.Clone(f.members), func(m *member) bool { return !slices.Contains(states, m.State) })
}

// confirm the upgrades, if there are any.
func (f *fleet) confirm(ctx context.Context) error {
	pending := f.in(v1.UpgradePending)
	if len(pending) == 0 {
		return nil
	}
	if err := f.printTable(f.Streams.ErrOut, nil); err != nil {
		return err
	}
	if len(pending) == 1 {
		return f.Confirm(ctx, fmt.Sprintf("Replace the server of %s?", pending[0]))
	}
	return f.Confirm(ctx, fmt.Sprintf("Replace the servers of %d Chromas: %s first, then %d at a time?", len(pending), pending[0], f.parallel))
}

// roll out the image: check the upgrades of an earlier run, upgrade one Chroma, then the others, and check all again.
func (f *fleet) roll(ctx context.Context) {
	f.inParallel(ctx, max(f.parallel, readers), f.in(v1.UpgradeStarted), func(m *member) { f.await(ctx, m, v1.UpgradeCurrent) })
	upgrade := func(m *member) { f.upgrade(ctx, m) }
	// Each run has its own first upgrade. A Chroma that has the image may have been created with it, which proves no migration.
	pending := f.in(v1.UpgradePending)
	for proven := false; !proven && len(pending) > 0; pending = pending[1:] {
		f.inParallel(ctx, 1, pending[:1], upgrade)
		proven = pending[0].State == v1.UpgradeUpgraded
	}
	f.inParallel(ctx, f.parallel, pending, upgrade)
	f.recheckAll(ctx)
}

// inParallel works on members in their order. After a failure it begins with no other member, but finishes the work that has begun.
func (f *fleet) inParallel(ctx context.Context, limit int, members []*member, work func(*member)) {
	var group errgroup.Group
	group.SetLimit(limit)
	for _, m := range members {
		group.Go(func() error {
			if f.mayContinue(ctx) {
				work(m)
				f.finish(m)
			}
			return nil
		})
	}
	_ = group.Wait()
}

// mayContinue tells whether no member has failed. While a new server has a problem, it waits for the result.
func (f *fleet) mayContinue(ctx context.Context) bool {
	for ctx.Err() == nil {
		if failed, hadTrouble := f.troubles(); failed || !hadTrouble {
			return !failed
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Second):
		}
	}
	return false
}

// troubles of all members: whether one has failed, and whether one may still fail after a problem.
func (f *fleet) troubles() (failed, hadTrouble bool) {
	f.lock.Lock()
	defer f.lock.Unlock()
	return f.failure != nil, len(f.troubled) > 0
}

// finish the work on a member.
func (f *fleet) finish(m *member) {
	f.lock.Lock()
	defer f.lock.Unlock()
	delete(f.troubled, m)
	if m.State == v1.UpgradePending || m.State == v1.UpgradeStarted {
		return // The run has stopped.
	}
	f.finished++
	if m.hasPassed() {
		f.passed = append(f.passed, m)
	}
	if f.first == nil && m.State == v1.UpgradeUpgraded {
		f.first = m
	}
	f.report(fmt.Sprintf("[%d/%d]", f.finished, f.total), m)
}

// report the result of a member. The first failure stops the run. The caller holds the lock.
func (f *fleet) report(progress string, m *member) {
	line := fmt.Sprintf("%s %s  %s", progress, m, m.State)
	if m.Reason != "" {
		line += " (" + m.Reason + ")"
	}
	if f.failure == nil && (m.State == v1.UpgradeFailed || m.State == v1.UpgradeUnknown) {
		f.failure = m
		line += ". No other upgrade starts."
	}
	_, _ = fmt.Fprintln(f.Streams.ErrOut, line)
}

// upgrade a member that was pending, and check it. After a backup or a wait for other members, it assesses the member again.
func (f *fleet) upgrade(ctx context.Context, m *member) {
	for needsBackup := f.backup; m.State == v1.UpgradePending && f.mayContinue(ctx); {
		f.recheckSome(ctx)
		before := *m
		v := f.reassess(ctx, m)
		switch failed, hadTrouble := f.troubles(); {
		case ctx.Err() != nil:
			*m = before
		case m.State == v1.UpgradeStarted: // Another user or another run was faster.
			f.await(ctx, m, v1.UpgradeCurrent)
		case m.State != v1.UpgradePending, failed, hadTrouble:
		case needsBackup:
			needsBackup = false
			if err := backups.Create(ctx, &f.single(m, f.outputOf(m)).Options, v); err != nil && ctx.Err() == nil {
				m.fail(string(finding.BackupFailed), fmt.Errorf("the image was not changed: %w", err))
			}
		default:
			f.replaceServer(ctx, m, v)
		}
	}
}

func (f *fleet) replaceServer(ctx context.Context, m *member, v *live.View) {
	m.set(v1.UpgradeStarted, "", "") // An interrupted write may take effect.
	_, _ = fmt.Fprintln(f.outputOf(m), "changing the image to", m.To)
	switch err := applyImage(ctx, f.Cluster, v.Object, m.To, false); {
	case err == nil:
		f.await(ctx, m, v1.UpgradeUpgraded)
	case ctx.Err() == nil:
		m.fail(reasonError, err)
	}
}

// await the new server of a member. If it passes the check, the member gets the state.
func (f *fleet) await(ctx context.Context, m *member, passed v1.UpgradeState) {
	var trial rollout.StabilityCheck
	var seen rollout.Observation
	err := f.single(m, f.outputOf(m)).Watch(ctx, f.Timeout, "a server that stays ready", func(ctx context.Context) (string, bool, error) {
		object, err := f.Cluster.Find(ctx, cluster.Chroma(), m.Namespace, m.Name)
		if err != nil {
			return "", false, err
		}
		if reason, message := f.exclusion(m, object); reason != "" {
			// A user may have stopped the server because the new image fails.
			m.fail(reason, exit.Errorf(exit.Refused, "the check of the new server could not end. %s", strings.TrimSpace(message+" "+seen.Message)))
			return "", true, nil
		}
		if now := specImage(object); now != m.To {
			m.fail(reasonSpecChanged, exit.Errorf(exit.Refused, "another writer has changed spec.image to %q during the upgrade", now))
			return "", true, nil
		}
		v, err := f.view(ctx, object)
		if err != nil {
			return "", false, err
		}
		seen = m.sight(v)
		switch trial.After(seen, time.Now()) {
		case rollout.Working:
			m.process = seen.Process
			m.set(passed, "", "")
		case rollout.Failing:
			m.fail(seen.Reason, exit.With(exit.Unhealthy, errors.New(seen.Message)))
		case rollout.Starting:
		}
		if trial.HadTrouble {
			f.markTroubled(m)
		}
		if seen.State == rollout.Working {
			return "ready, and must stay ready for " + rollout.StableFor.String(), m.State != v1.UpgradeStarted, nil
		}
		return "waiting: " + seen.Reason, m.State != v1.UpgradeStarted, nil
	})
	if err != nil && ctx.Err() == nil {
		if seen.Message != "" {
			err = fmt.Errorf("%w. %s", err, seen.Message)
		}
		m.fail(reasonError, err)
	}
}

func (f *fleet) markTroubled(m *member) {
	f.lock.Lock()
	defer f.lock.Unlock()
	f.troubled[m] = true
}

// lookUpTag is findTag, once for each image.
func (f *fleet) lookUpTag(ctx context.Context, image string) (note string, err error) {
	f.lock.Lock()
	answer, asked := f.tags[image]
	if !asked {
		answer = sync.OnceValues(func() (string, error) { return (&applyOptions{image: image, registry: f.registry}).findTag(ctx, nil) })
		f.tags[image] = answer
	}
	f.lock.Unlock()
	return answer()
}

// outcome of the run, with its exit code.
func (f *fleet) outcome(ctx context.Context) error {
	switch unknown, refused := f.in(v1.UpgradeUnknown), f.in(v1.UpgradeRefused); {
	case f.failure != nil:
		return exit.Errorf(f.failure.code, "stopped at %s. Correct the cause, or exclude this Chroma with --selector. To continue, run the command again", f.failure)
	case ctx.Err() != nil:
		return exit.Errorf(exit.Error, "interrupted. The upgrades that have started continue in the cluster. To check them and continue, run the command again")
	case len(unknown) > 0:
		return exit.Errorf(exit.Error, "cannot check or change %s", some(unknown))
	case len(refused) > 0:
		return exit.Errorf(exit.Refused, "the upgrade is refused for %s", some(refused))
	}
	return nil
}
