package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/time/rate"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// After a few full backups of one lineage, the next ones are rare. A cause that repeats must not load the server.
const fullBurst, fullPeriod = 5, 10 * time.Minute

// fullBackups run beside the steps, one at a time.
type fullBackups struct {
	// running gets the result. Nil: none runs.
	running chan fullResult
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
	if f.budget == nil || lineage != f.lineage {
		*f = fullBackups{lineage: lineage, budget: rate.NewLimiter(rate.Every(fullPeriod), fullBurst)}
	}
	if time.Now().Before(f.retryAt) || !f.budget.Allow() {
		return false, cmp.Or(f.failure, errors.New("after several full backups, the next one waits for up to ten minutes"))
	}
	result := make(chan fullResult, 1)
	f.running = result
	go func() {
		status, err := run(ctx)
		result <- fullResult{status, err}
	}()
	return true, f.failure
}

func (f *fullBackups) end(result fullResult, pause time.Duration) {
	f.running, f.failure = nil, nil
	if result.err != nil {
		f.failure = fmt.Errorf("the full backup failed: %w", result.err)
	} else if len(result.status.IncompleteCollections()) > 0 {
		f.failure = errors.New("the full backup is incomplete")
	}
	if f.failure != nil {
		f.retryAt = time.Now().Add(pause)
	}
}
