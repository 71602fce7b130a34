package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/words"
)

// A gap between a volume and a backup that it lacks lasts until the next start of the server or a newer backup. The
// receipt alone would end it too early: it has a confirmed loss before the repository has the backup with it.
type gap struct{ start, backup string }

// follow the newest backup of the volume, or start a full one.
func (s *Shipper) follow(ctx context.Context) error {
	if s.chain == nil && s.full.running != nil {
		return cmp.Or(s.full.failure, errBusy)
	}
	lineage, volume, err := s.lineage(ctx)
	if err != nil {
		return err
	}
	all, err := s.Repository.ListOrCreate(withConnectTimeout(ctx), s.Of)
	if restic.DoesNotOpen(err) {
		hasOpened := !s.progress.Until.IsZero() // Otherwise another Chroma can be creating the repository.
		s.lose(ctx)
		if hasOpened {
			s.Health.failAtOnce(time.Now(), err)
		}
	}
	if err != nil {
		return err
	}
	s.listAt, s.listWarning = time.Now().Add(listInterval), cmp.Or(all.Unreadable(), all.Rivalry(s.Of))
	s.cleanup.replaced = nil // The repository can have changed since.
	ahead, isBehind := all.Ahead(s.Of, volume)
	present := gap{start: volume.Start, backup: ahead.ID}
	if isBehind || s.gap != nil && *s.gap == present { // Steps could continue an older backup, and would become latest.
		s.gap = &present
		s.Health.setAhead(ahead.AsNewer())
		return s.needFullBackup(ctx, lineage, fmt.Errorf("the volume lacks writes of the backup %.8s", ahead.ID))
	}
	s.Health.setAhead(v1alpha1.NewerBackup{})
	newest, found := all.ToContinue(s.Of, lineage)
	full := *newest.Full()
	if doubt := all.Doubt(newest); found && doubt != nil {
		s.abandon(ctx, full, doubt)
	}
	switch {
	case !found:
		if s.chain != nil || s.progress.Until.IsZero() { // A new Pod can have another repository.
			s.lose(ctx)
		}
		return s.needFullBackup(ctx, lineage, errors.New("the repository has no full backup that the log continues"))
	case full.ID == s.ended.id:
		s.chain = nil
		return s.needFullBackup(ctx, lineage, s.ended.cause)
	case s.chain != nil && full.ID == s.chain.full.ID && !all.IsOvertaken(newest):
		s.chain.compare(newest)
		return nil
	}
	s.chain, err = openChain(withConnectTimeout(ctx), s.Repository, newest, folder(s.Folder))
	if errors.Is(err, errUnusable) && s.storeAnswers(ctx) {
		s.abandon(ctx, full, err)
	}
	if err != nil {
		return err
	}
	s.chain.overtaken = all.IsOvertaken(newest)
	s.cleanup.due, s.full.failure = true, nil
	s.logf("Continuing the full backup %.8s after step %d.", full.ID, s.chain.last.Number)
	return nil
}

// storeAnswers tells a damaged backup from a store that is away.
func (s *Shipper) storeAnswers(ctx context.Context) bool {
	_, err := s.Repository.List(withConnectTimeout(ctx))
	return err == nil
}

// compare a chain with what the repository has of it. A user can have deleted snapshots, and so can a second Pod.
func (c *chain) compare(stored catalog.Backup) {
	if stored.Time.Before(c.saved.Time) {
		c.saved, c.unsavedSize = catalog.LastStep{}, c.size
	}
	c.snapshot = ""
	if stored.Steps != nil {
		c.snapshot = stored.Steps.Snapshot
	}
}

// lineage of the volume, with its receipt unless a chain runs. If no steps are possible, it saves what it can with one
// full backup.
func (s *Shipper) lineage(ctx context.Context) (_ string, volume receipt.Receipt, _ error) {
	if s.chain != nil {
		return s.chain.cursor.Lineage, volume, nil
	}
	answer, err := s.Post(ctx, report.PathStep, &cursor{})
	if err != nil {
		return "", volume, err
	}
	defer answer.Close()
	_, err = newDecoder(answer).verify("")
	switch refused, ok := errors.AsType[*refusal](err); {
	case !ok:
		return "", volume, fmt.Errorf("cannot read the answer of the agent: %w", err)
	case refused.Lineage != "":
		s.refusedSince = time.Time{}
		return refused.Lineage, refused.Receipt, nil
	case refused.Remedy == remedyUser:
		s.refusedSince = cmp.Or(s.refusedSince, time.Now())
		// A new server needs a moment until the agent watches its log.
		if !s.full.hasSaved("") && time.Since(s.refusedSince) > reportDelay/2 {
			_ = s.needFullBackup(ctx, "", refused)
		}
	}
	return "", volume, err
}

// needFullBackup returns errBusy, or why there is none.
func (s *Shipper) needFullBackup(ctx context.Context, lineage string, cause error) error {
	started, err := s.full.start(ctx, lineage, s.BackUp)
	if started {
		s.logf("Starting a full backup: %v.", cause)
	}
	if err != nil {
		return fmt.Errorf("%w, and %w", cause, err)
	}
	return errBusy
}

func (s *Shipper) endFullBackup(result fullResult) {
	s.full.end(result, min(s.Interval, time.Minute))
	s.listAt = time.Time{}
	if result.err == nil {
		s.Health.backedUp(result.status)
		s.logf("Saved the full backup %.8s with %s. %s",
			result.status.Snapshot, words.Count(result.status.Records, "record"), result.status.Warnings())
	}
	if s.full.failure != nil {
		s.logf("Warning: %v", s.full.failure)
	}
}
