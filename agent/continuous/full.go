package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// After a few full backups of one lineage, the next ones are rare. A cause that repeats must not load the server.
const fullBurst, fullPeriod = 5, 10 * time.Minute

var errIncomplete = errors.New("the full backup is incomplete")

// fullBackups run beside the steps, one at a time.
type fullBackups struct {
	// running gets the result. Nil: none runs.
	running chan fullResult
	cancel  context.CancelFunc
	// held says that none may start, because this Pod or that of the server stops.
	held bool
	// lineage of the last one.
	lineage string
	budget  *rate.Limiter
	// failure of the last one, and the time of the next try.
	failure error
	retryAt time.Time
}

type fullResult struct {
	status *v1alpha1.BackupStatus
	err    error
}

// start a full backup unless one runs. The error says why it must wait.
func (f *fullBackups) start(
	ctx context.Context, lineage string, run func(context.Context) (*v1alpha1.BackupStatus, error),
) (started bool, _ error) {
	if f.running != nil {
		return false, f.failure
	}
	if f.held {
		return false, errStopping
	}
	if f.budget == nil || lineage != f.lineage {
		*f = fullBackups{lineage: lineage, budget: rate.NewLimiter(rate.Every(fullPeriod), fullBurst)}
	}
	if time.Now().Before(f.retryAt) || !f.budget.Allow() {
		return false, cmp.Or(f.failure, errors.New("after several full backups, the next one waits for up to ten minutes"))
	}
	result := make(chan fullResult, 1)
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx)) // A last step interrupts the round, but can need this.
	f.running, f.cancel = result, cancel
	go func() {
		defer cancel()
		status, err := run(ctx)
		result <- fullResult{status, err}
	}()
	return true, f.failure
}

// abort the running one, and wait until restic has removed its lock.
func (f *fullBackups) abort() {
	if f.running != nil {
		f.cancel()
		<-f.running
	}
}

// hasSaved says whether the last one was of a lineage, and has saved what it could.
func (f *fullBackups) hasSaved(lineage string) bool {
	return f.budget != nil && f.lineage == lineage && (f.failure == nil || errors.Is(f.failure, errIncomplete))
}

func (f *fullBackups) end(result fullResult, pause time.Duration) {
	f.running, f.failure = nil, nil
	if result.err != nil {
		f.failure = fmt.Errorf("the full backup failed: %w", result.err)
	} else if len(result.status.IncompleteCollections()) > 0 {
		f.failure = errIncomplete
	}
	if result.err == nil && result.status.Behind != nil { // Only a user can end that.
		pause = fullPeriod
	}
	if f.failure != nil {
		f.retryAt = time.Now().Add(pause)
	}
}

// Exports spaces the copies that give no backup. It runs beside the server, because a Pod that is killed or evicted
// during each full backup remembers nothing.
type Exports struct {
	mutex sync.Mutex
	// unfinished since the last backup.
	unfinished int
	next       time.Time
}

// Allows says whether a copy may begin.
func (e *Exports) Allows(now time.Time) bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return !now.Before(e.next)
}

// Count a copy. The first retry is free.
func (e *Exports) Count(began, ended time.Time) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.next = ended.Add(min(time.Hour, time.Duration(10*e.unfinished)*ended.Sub(began)))
	e.unfinished++
}

// Succeed after a backup.
func (e *Exports) Succeed() {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.unfinished, e.next = 0, time.Time{}
}
