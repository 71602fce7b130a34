package volume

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
func readAndWatch(database *os.File) (read, refused bool) {
	lock := func(kind int16, first, bytes int64) bool {
		return unix.FcntlFlock(database.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: kind, Start: first, Len: bytes}) == nil
	}
	defer lock(unix.F_UNLCK, 0, 0)
	read = lock(unix.F_RDLCK, pendingByte, 1) && lock(unix.F_RDLCK, sharedFirst, sharedBytes) && lock(unix.F_UNLCK, pendingByte, 1)
	for began := time.Now(); read && !refused && time.Since(began) < 200*time.Microsecond; {
		writer := unix.Flock_t{Type: unix.F_WRLCK, Start: reservedByte, Len: 1}
		refused = unix.FcntlFlock(database.Fd(), unix.F_OFD_GETLK, &writer) != nil || writer.Type != unix.F_UNLCK
	}
	return read, refused
}

// SQLite fails a reader at once that wants to write while the write lock is taken. The real server hits that moment only once in thousands
// of writes, so this reader looks at the lock all the time.
func TestWriteWithoutWALTakesNoLockBesideReader(t *testing.T) {
	t.Parallel()
	db := withoutTables(t, "delete")
	database, err := os.Open(filepath.Join(db.Folder(), sqlite.Database))
	must(t, err)
	defer database.Close()

	failure, writes, stop := make(chan error, 1), 0, atomic.Bool{}
	go func() {
		var err error
		for err == nil && !stop.Load() {
			err = db.Write(t.Context(), sqlite.Write{Timeout: time.Minute, WithoutReaders: true}, func(sqlite.Writer) error { writes++; return nil })
		}
		failure <- err
	}()
	refusals := 0
	for reads := 0; reads < 200 && len(failure) == 0; time.Sleep(2 * time.Millisecond) {
		read, refused := readAndWatch(database)
		if read {
			reads++
		}
		if refused {
			refusals++
		}
	}
	stop.Store(true)
	must(t, <-failure)
	if refusals > 0 || writes < 2 {
		t.Errorf("want writes, and no write lock beside a reader, got %d writes and %d such locks", writes, refusals)
	}
}
