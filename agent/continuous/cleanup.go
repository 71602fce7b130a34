package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/restic"
)

// A cleanup deletes the snapshots of steps that later ones have too.
type cleanup struct {
	due bool
	// replaced snapshots wait for the end of the next step, if this round has little time left.
	replaced []string
	// failure of the last one, since when they fail, and the time of the next try.
	failure          error
	failing, retryAt time.Time
	// lockFailure says why the locks of steps stay in the repository. unlockAt is the next try.
	lockFailure error
	unlockAt    time.Time
}

// fewSnapshots are not worth the lock on the whole repository, for example after a restart.
const fewSnapshots = 10

// cleanupTimeout bounds the wait of the next step. The next cleanup continues the work.
const cleanupTimeout = 3 * time.Minute

// longestLock of a lost Pod. Full backups of large databases can lock the repository for as long.
const longestLock = time.Hour

// maintain keeps the steps and their restore fast. Its error delays no step yet.
func (s *Shipper) maintain(ctx context.Context, began time.Time) error {
	s.removeLeftLocks(ctx)
	if c := &s.cleanup; c.due && c.lockFailure == nil && s.full.running == nil && time.Now().After(c.retryAt) {
		s.cleanUp(ctx, began)
	}
	if s.chain != nil && s.chain.size > s.chain.sizeLimit() {
		_ = s.needFullBackup(ctx, s.chain.cursor.Lineage, errors.New("the steps have become large"))
	}
	return cmp.Or(s.cleanup.lockFailure, s.full.failure, s.listWarning, s.cleanup.failure)
}

// unlockInterval is the time between two tries to remove locks.
const unlockInterval = time.Minute

// removeLeftLocks of steps. A step succeeds even if the store refuses to delete its lock, and each later step reads
// that lock.
func (s *Shipper) removeLeftLocks(ctx context.Context) {
	c := &s.cleanup
	if time.Now().Before(c.unlockAt) {
		return
	}
	limited, cancel := context.WithTimeout(ctx, cleanupTimeout)
	defer cancel()
	err := s.Repository.RemoveLeftLocks(withConnectTimeout(limited))
	if ctx.Err() != nil {
		return
	}
	c.lockFailure = err
	if err != nil {
		c.unlockAt = time.Now().Add(unlockInterval)
		s.logf("Warning: %v", err)
	}
}

func (s *Shipper) cleanUp(ctx context.Context, began time.Time) {
	c := &s.cleanup
	limited, cancel := context.WithTimeout(ctx, cleanupTimeout)
	defer cancel()
	err := s.forgetReplaced(limited, began)
	if err == nil {
		return
	}
	c.failing = cmp.Or(c.failing, time.Now())
	// Other Chromas lock a shared repository in the rhythm of their steps.
	c.retryAt = time.Now().Add(wait.Jitter(min(time.Since(c.failing)+time.Second, 5*time.Minute), 1))
	if ctx.Err() != nil || !restic.IsFailedDeletion(err) && time.Since(c.failing) < longestLock {
		return
	}
	// Older backups can stay damaged, so only the first failure counts.
	isFirst := c.failure == nil
	if isFirst && restic.IsFailedDeletion(err) && restic.IsDamage(s.Repository.Check(withConnectTimeout(limited))) {
		s.abandon(ctx, s.chain.full, errors.New("the store has lost files of the repository"))
	}
	c.failure = fmt.Errorf("the snapshots of old steps were not deleted, so new steps get slower: %w", err)
	s.logf("Warning: %v", c.failure)
}

// forgetReplaced leaves the deletion to the next round if half of this round has passed.
func (s *Shipper) forgetReplaced(ctx context.Context, began time.Time) error {
	c := &s.cleanup
	if c.replaced == nil {
		all, err := s.Repository.List(withConnectTimeout(ctx))
		if err != nil {
			return err
		}
		repeated := all.RepeatedSteps(s.Of)
		if len(repeated) < fewSnapshots {
			c.due, c.failing = false, time.Time{}
			return nil
		}
		c.replaced = repeated
		if time.Since(began) > s.Interval/2 {
			return nil
		}
	}
	err := s.Repository.ForgetQuickly(withConnectTimeout(ctx), c.replaced)
	c.replaced = nil
	if err != nil {
		return err
	}
	c.due, c.failing, c.failure = false, time.Time{}, nil
	return nil
}
