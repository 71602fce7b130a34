package continuous

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

// LeastHistory keeps the compaction away from entries that wait for a step, also during a long full backup. A volume
// that is short of space still shortens it.
const LeastHistory = time.Hour

// largestCursor fits into the memory of the agent beside the server. A collection takes about 300 bytes.
const largestCursor = 6 << 20

// A remedy for a refused step.
type remedy string

const (
	remedyRetry      remedy = "Retry"
	remedyFullBackup remedy = "FullBackup"
	// remedyUser says that no steps could follow a new full backup either.
	remedyUser remedy = "User"
)

// A refusal of the agent to give a step.
type refusal struct {
	Remedy  remedy `json:"remedy"`
	Message string `json:"message"`
	// Lineage that a full backup needs. Only the answer to an empty cursor has it.
	Lineage string `json:"lineage,omitempty"`
	// Receipt of the volume, together with Lineage.
	Receipt receipt.Receipt `json:"receipt,omitzero"`
}

func (r *refusal) Error() string { return r.Message }

func needsFullBackup(cause string) *refusal {
	return &refusal{Remedy: remedyFullBackup, Message: cause}
}

var errDiverged = errors.New("the volume has gone back in time")

// A Source reads the steps of a running server. It writes nothing to the database, and remembers no cursor.
type Source struct {
	Folder string
	// State is locked while its file changes.
	State sync.Locker
	// Failed is told why a step was refused. It can be nil.
	Failed func(error)

	mutex sync.Mutex
	// db stays open, because only the same connection can tell cheaply that nothing has changed.
	db         *sqlite.Running
	connection string
}

// Close the database. The next step opens it again.
func (s *Source) Close() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.disconnect()
}

func (s *Source) disconnect() {
	if s.db != nil {
		_ = s.db.Close() // It was only read.
		s.db = nil
	}
}

// Answer a cursor with the next step, or with a refusal.
func (s *Source) Answer(ctx context.Context, request io.Reader, out io.Writer) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	to := newEncoder(out)
	err := s.answer(ctx, request, to)
	if err == nil {
		return to.end()
	}
	s.disconnect()
	if s.Failed != nil {
		s.Failed(err)
	}
	if errors.Is(err, errDiverged) { // Otherwise the next full backup would seem to cover the steps, which it lacks.
		_, err = s.lineage(func(string) string { return "" })
		err = cmp.Or[error](err, needsFullBackup(errDiverged.Error()))
	}
	refused := &refusal{Remedy: remedyRetry, Message: err.Error()}
	errors.As(err, &refused)
	return to.json(kindRefusal, refused)
}

// Refuse a step without ending its chain, so that the fetched steps are still saved.
func Refuse(out io.Writer, cause error) error {
	return newEncoder(out).json(kindRefusal, &refusal{Remedy: remedyRetry, Message: cause.Error()})
}

// lineage of the volume after a change.
func (s *Source) lineage(change func(string) string) (string, error) {
	s.State.Lock()
	defer s.State.Unlock()
	return state.ChangeLineage(s.Folder, change)
}

func (s *Source) answer(ctx context.Context, request io.Reader, to encoder) error {
	from, limited := &cursor{}, &io.LimitedReader{R: request, N: largestCursor}
	if err := json.NewDecoder(limited).Decode(from); limited.N == 0 {
		return errors.New("the server has too many collections for a continuous backup")
	} else if err != nil {
		return fmt.Errorf("cannot read the cursor: %w", err)
	}
	volume, err := state.Read(s.Folder)
	switch {
	case err != nil:
		return err
	case from.Lineage == "":
		return s.begin(ctx, volume)
	case volume.Receipt.Lacks(from.Receipt):
		return errDiverged
	case from.Lineage != volume.Lineage || from.Version != Version:
		return needsFullBackup("the volume was replaced, upgraded, compacted or repaired")
	}
	if err := s.connect(ctx); err != nil {
		return err
	}
	h := header{
		Version: Version, Previous: from.Checksum, Time: time.Now().UTC(), Unchanged: from.Time, BackedUp: volume.BackedUp,
		Reading: reading{Connection: s.connection},
	}
	if behind := from.Time.Sub(h.Time); behind >= 0 { // The times of a chain must grow, for a restore to a second.
		return needsFullBackup("the clock of the server's Node is behind the last backup, from " + coverage.Text(from.Time))
	}
	found, content := counts{}, ""
	err = s.db.Snapshot(ctx, func() error {
		if h.Reading.Version, err = s.db.Number(ctx, `PRAGMA data_version`); err != nil {
			return err
		}
		if err := to.json(kindHeader, h); err != nil || h.Reading == from.Reading {
			return err
		}
		changes := difference{db: s.db, from: from, to: to, reopened: from.Reading.Connection != s.connection}
		if err := changes.write(ctx, volume); err != nil {
			return err
		}
		found, err = readCounts(ctx, s.db)
		content = chromadb.Content(ctx, s.db)
		return err
	})
	if err != nil || h.Reading == from.Reading {
		return err
	}
	found.Receipt = s.receiptAfter(from.Receipt).With(content)
	return to.json(kindCounts, found)
}

// receiptAfter a step. A volume that cannot store it still gives the step.
func (s *Source) receiptAfter(saved receipt.Receipt) receipt.Receipt {
	s.State.Lock()
	defer s.State.Unlock()
	_, given, _ := state.ChangeReceipt(s.Folder, func(r receipt.Receipt) receipt.Receipt {
		return r.Next(saved, receipt.Receipt{})
	})
	return given
}

func (s *Source) connect(ctx context.Context) (err error) {
	if s.db != nil {
		return nil
	}
	if s.db, err = chromadb.Open(ctx, s.Folder, sqlite.OpenRunning); err != nil {
		return err
	}
	s.connection = rand.Text()
	if wal, err := sqlite.InWALMode(ctx, s.db); err != nil || !wal {
		return cmp.Or(err, volume.ErrJournal)
	}
	return s.db.Local(ctx, `PRAGMA cache_size = -500`)
}

// begin answers an empty cursor, always with an error.
func (s *Source) begin(ctx context.Context, volume state.State) error {
	err := s.connect(ctx)
	if errors.Is(err, chromadb.ErrUnknownFormat) {
		return &refusal{Remedy: remedyUser, Message: "the agent does not know the data format, so only full backups work"}
	} else if err != nil {
		return err
	}
	watched, err := isWatched(ctx, s.db, volume)
	missing, failed := chromadb.MissingForDeleted(ctx, s.db)
	if err := errors.Join(err, failed); err != nil {
		return err
	}
	if len(volume.Record.Allowed) > 0 || watched && len(missing) > 0 { // A migration would end the steps at once.
		return errors.New("the server is starting")
	}
	refused := needsFullBackup("no full backup can be continued")
	refused.Receipt = volume.Receipt
	if watched && volume.Log.HasVectors() {
		refused.Lineage, err = s.lineage(func(present string) string { return cmp.Or(present, rand.Text()) })
	}
	if refused.Lineage == "" {
		refused = &refusal{Remedy: remedyUser, Message: "the log of the server is incomplete. " +
			"Correct the cause that kubectl chroma status shows, and restart the server"}
	}
	return cmp.Or[error](err, refused)
}
