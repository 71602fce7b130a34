package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/report"
)

const (
	// stepsPerCleanup bounds the snapshots and index files in the repository, which restic reads for each step.
	stepsPerCleanup = 100
	// sizePerJoin bounds the delay of a step that joins files, because restic reads all of them again.
	sizePerJoin = 4 << 20
	// listInterval is how long a lost backup of an idle server can stay unnoticed.
	listInterval = 10 * time.Minute
	// connectTimeout ends restic's retries for a store that is down. The next round is sooner than its next retry.
	connectTimeout = 2 * time.Second
)

// errBusy is no failure.
var errBusy = errors.New("waiting for the full backup")

// Repository is what a Shipper needs of a repository.Repository. With another one, tests can control the clock.
type Repository interface {
	List(ctx context.Context) (catalog.Catalog, error)
	ListOrCreate(ctx context.Context, of catalog.Source) (catalog.Catalog, error)
	ReadState(ctx context.Context, id, key string, value any) error
	Restore(ctx context.Context, id, folder string, progress func(report.Progress)) error
	BackupQuickly(ctx context.Context, files restic.Files, parent string) (id string, err error)
	ForgetQuickly(ctx context.Context, ids []string) error
	RemoveLeftLocks(ctx context.Context) error
	Check(ctx context.Context) error
}

// A Shipper fetches steps from the agent beside the server, and saves them.
type Shipper struct {
	Repository Repository
	Of         catalog.Source
	Folder     string
	Interval   time.Duration
	// Post a value to a path of the agent.
	Post func(ctx context.Context, path string, value any) (io.ReadCloser, error)
	// Connect to the agent, for the last step.
	Connect func(context.Context) (Connection, error)
	// BackUp saves a full backup. It runs beside the steps.
	BackUp func(context.Context) (*v1alpha1.BackupStatus, error)
	Health *Health
	Out    io.Writer

	// chain is nil while there is no full backup to continue.
	chain *chain
	// ended is the last full backup that no step can follow, with the cause.
	ended struct {
		id    string
		cause error
	}
	// gap is the last one that was found, or nil.
	gap  *gap
	full fullBackups
	// refusedSince is when the agent first said that no steps are possible.
	refusedSince time.Time
	// listAt is the next look for another full backup. It is due at once after the agent has heard of one.
	listAt, backedUp time.Time
	cleanup          cleanup
	// listWarning is from the last list.
	listWarning error
	progress    report.Continuous
	// stopped is nil while a server runs.
	stopped *stoppedServer
}

// Run until the context ends, and then save one more step.
func (s *Shipper) Run(ctx context.Context) {
	lasting, end := context.WithCancel(context.WithoutCancel(ctx))
	defer end()
	defer s.full.abort()
	for ctx.Err() == nil {
		server := listen(lasting, s.Connect)
		server.interrupting(ctx, s.repeatRounds)
		if server.hasStopped() {
			s.lastStep(lasting, server)
		} else {
			s.leave(lasting, server)
		}
	}
}

func (s *Shipper) repeatRounds(ctx context.Context) {
	pause, logged := time.Duration(0), ""
	for ctx.Err() == nil {
		began := time.Now()
		err := s.round(ctx)
		next, text := began.Add(s.Interval), "The repository has all writes."
		if err == nil {
			pause = 0
			if s.listAt.IsZero() { // Otherwise a last step without new writes would need the store.
				next = began.Add(min(s.Interval, time.Second))
			}
		} else {
			pause = min(max(2*pause, time.Second/2), s.Interval, 10*time.Second)
			next, text = time.Now().Add(pause), "Delayed: "+err.Error()
		}
		if text != logged && ctx.Err() == nil {
			s.logf("%s", text)
			logged = text
		}
		s.pause(ctx, time.Until(next))
	}
}

// pause ends early with a full backup.
func (s *Shipper) pause(ctx context.Context, length time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(length):
	case result := <-s.full.running:
		s.endFullBackup(result)
	}
}

func (s *Shipper) logf(format string, arguments ...any) {
	fmt.Fprintln(s.Out, coverage.Text(time.Now()), fmt.Sprintf(format, arguments...))
}

func withConnectTimeout(ctx context.Context) context.Context {
	return restic.WithConnectTimeout(ctx, connectTimeout)
}

// round saves one step, and does what is due after it.
func (s *Shipper) round(ctx context.Context) error {
	began := time.Now()
	err := s.step(ctx)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	serverRuns := s.tellAgent(ctx)
	s.reportLastStep(serverRuns)
	switch {
	case errors.Is(err, errBusy):
		s.Health.work()
	case err != nil:
		s.Health.fail(began, time.Now(), err)
		if restic.IsRefusedDeletion(err) { // With too many locks, no step ends in time.
			s.removeLeftLocks(ctx)
		}
	default:
		s.Health.succeed(began)
		s.Health.warn(s.maintain(ctx, began))
	}
	return err
}

// step also fetches while the store is away, and saves while the server is away.
func (s *Shipper) step(ctx context.Context) error {
	var listErr error
	if s.chain == nil || !time.Now().Before(s.listAt) {
		listErr = s.follow(ctx)
		if s.chain == nil {
			return listErr
		}
	}
	fetchErr := errors.New("the steps are catching up after an outage of the store")
	if s.chain.isSaved() || s.chain.size < 2*s.chain.sizeLimit() {
		fetchErr = s.fetch(ctx)
	}
	if s.chain == nil || listErr != nil {
		return cmp.Or(listErr, fetchErr)
	}
	if !s.chain.isSaved() {
		if err := s.chain.save(withConnectTimeout(ctx), s.Repository); err != nil {
			s.listAt = time.Time{}                         // The repository can have lost what the step builds on.
			if ctx.Err() == nil && restic.IsBadFile(err) { // restic can say the same about a read that a stop interrupts.
				s.abandon(ctx, s.chain.full, err)
			}
			return err
		}
	}
	s.progress = report.Continuous{Until: s.chain.cursor.Time}
	return fetchErr
}

func (s *Shipper) fetch(ctx context.Context) error {
	answer, err := s.Post(ctx, report.PathStep, &s.chain.cursor)
	if err != nil {
		return err
	}
	defer answer.Close()
	before := s.chain.last.Number
	h, err := s.chain.receive(answer)
	if refused, ok := errors.AsType[*refusal](err); ok {
		if refused.Remedy == remedyFullBackup {
			s.end(s.chain.full, err)
		}
		return err
	}
	if err != nil {
		return fmt.Errorf("cannot fetch a step: %w", err)
	}
	if s.stopped != nil {
		s.stopped.fetched = h.Time
	}
	if !h.BackedUp.Equal(s.backedUp) {
		s.backedUp, s.listAt = h.BackedUp, time.Time{}
	}
	if s.chain.last.Number == before {
		return nil
	}
	cleansUp := s.chain.last.Number%stepsPerCleanup == 0
	s.cleanup.due = s.cleanup.due || cleansUp
	if moved := s.chain.folder.recentSize(); cleansUp || moved >= sizePerJoin {
		s.chain.unsavedSize = min(s.chain.size, s.chain.unsavedSize+moved)
		if err := s.chain.folder.join(); err != nil {
			s.chain = nil
			return err
		}
	}
	return nil
}

// end the steps of a full backup. Those that the store lacks can have data that a compaction has erased since.
func (s *Shipper) end(full catalog.Backup, cause error) {
	s.chain, s.ended.id, s.ended.cause = nil, full.ID, cause
	_ = os.RemoveAll(s.Folder) // The next chain reports a failure.
}

// abandon a chain that may not restore. The next full backup repairs the repository, and is read back.
func (s *Shipper) abandon(ctx context.Context, full catalog.Backup, cause error) {
	s.end(full, cause)
	s.lose(ctx)
}

// lose the progress, because the repository no longer restores it.
func (s *Shipper) lose(ctx context.Context) {
	s.chain, s.progress = nil, report.Continuous{Lost: true}
	s.Health.lose()
	s.tellAgent(ctx)
}

// tellAgent the progress, for the plugin and the metrics. Without it, they show a longer delay.
func (s *Shipper) tellAgent(ctx context.Context) (heard bool) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	s.progress.IntervalSeconds = s.Interval.Seconds()
	answer, err := s.Post(ctx, report.PathContinuous, s.progress)
	return err == nil && answer.Close() == nil
}
