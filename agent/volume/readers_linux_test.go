package volume_test

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// The bytes of the database that SQLite locks without WAL.
const pendingByte, reservedByte, sharedFirst, sharedBytes = 1 << 30, 1<<30 + 1, 1<<30 + 2, 510

// readAndWatch takes the locks of a reader for a moment, as another process would. It says whether it got them, and whether the write lock was
// taken meanwhile.
func readAndWatch(t *testing.T, database *os.File) (read, writeLocked bool) {
	t.Helper()
	lock := func(kind int16, first, bytes int64) bool {
		return unix.FcntlFlock(database.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: kind, Start: first, Len: bytes}) == nil
	}
	defer lock(unix.F_UNLCK, 0, 0)
	read = lock(unix.F_RDLCK, pendingByte, 1) && lock(unix.F_RDLCK, sharedFirst, sharedBytes) && lock(unix.F_UNLCK, pendingByte, 1)
	for began := time.Now(); read && !writeLocked && time.Since(began) < 200*time.Microsecond; {
		writer := unix.Flock_t{Type: unix.F_WRLCK, Start: reservedByte, Len: 1}
		must(t, unix.FcntlFlock(database.Fd(), unix.F_OFD_GETLK, &writer))
		writeLocked = writer.Type != unix.F_UNLCK
	}
	return read, writeLocked
}

// SQLite fails a reader at once that wants to write while the write lock is taken. The real server hits that moment only once in thousands
// of writes, so this reader looks at the lock all the time.
func TestWriteWithoutWALTakesNoLockBesideReader(t *testing.T) {
	t.Parallel()
	db := withoutTables(t, "delete")
	database, err := os.Open(filepath.Join(db.Folder(), sqlite.Database))
	must(t, err)
	defer database.Close()

	failure, writes, stop := make(chan error, 1), atomic.Int64{}, atomic.Bool{}
	go func() {
		var err error
		for err == nil && !stop.Load() {
			err = db.Write(t.Context(), sqlite.Write{Timeout: time.Minute, WithoutReaders: true}, func(sqlite.Writer) error { writes.Add(1); return nil })
		}
		failure <- err
	}()
	reads, locks := 0, 0
	for began := time.Now(); (reads < scaled(200) || writes.Load() == 0) && len(failure) == 0 &&
		time.Since(began) < time.Minute; time.Sleep(2 * time.Millisecond) {
		read, writeLocked := readAndWatch(t, database)
		if read {
			reads++
		}
		if writeLocked {
			locks++
		}
	}
	stop.Store(true)
	must(t, <-failure)
	if locks > 0 || reads == 0 || writes.Load() == 0 {
		t.Errorf("want reads, writes, and no write lock beside a reader, got %d, %d and %d", reads, writes.Load(), locks)
	}
}

// SQLite unlocks the database only after the last reader of the process.
func TestRefusedWriteWithoutWALLetsReadersIn(t *testing.T) {
	t.Parallel()
	db := withoutTables(t, "delete")
	database, err := os.Open(filepath.Join(db.Folder(), sqlite.Database))
	must(t, err)
	defer database.Close()
	must(t, db.Snapshot(t.Context(), func() error {
		_, err := db.Number(t.Context(), `SELECT count(*) FROM sqlite_schema`)
		must(t, unix.FcntlFlock(database.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_RDLCK, Start: sharedFirst, Len: sharedBytes}))
		refused := db.Write(t.Context(), sqlite.Write{Timeout: 50 * time.Millisecond, WithoutReaders: true}, func(sqlite.Writer) error { return nil })
		if read, writeLocked := readAndWatch(t, database); !sqlite.IsBusy(refused) || !read || writeLocked {
			t.Errorf("want a refused write, a new reader and no write lock, got %v, %t and %t", refused, read, writeLocked)
		}
		return err
	}))
}
