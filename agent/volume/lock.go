package volume

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// The locks keep a new server from a volume that an old one still uses, after a Pod was force-deleted for example. They work between the
// containers of one node, and end with their process. They are on the folder itself, so they need no file and no space.

// retryDelay is how often Lock tries again.
const retryDelay = 50 * time.Millisecond

// Lock a volume for the work before a server starts. It waits while another agent has a lock, or any program has the database open: the
// server holds no lock of ours, and can outlive its agent. It calls waiting before each pause. A file system without locks stops nothing.
// The process must not have the database open yet: closing any descriptor of a file releases SQLite's locks on it.
func Lock(ctx context.Context, folder string, waiting func()) (unlock func(), err error) {
	file, err := os.Open(folder)
	if err != nil {
		return func() {}, nil // The caller fails with a better message.
	}
	for errors.Is(unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB), unix.EWOULDBLOCK) || databaseInUse(folder) {
		waiting()
		select {
		case <-ctx.Done():
			return nil, errors.Join(fmt.Errorf("another program still uses the volume: %w", ctx.Err()), file.Close())
		case <-time.After(retryDelay):
		}
	}
	return func() { _ = file.Close() }, nil
}

// Occupy a volume beside a running server, so that Lock waits.
func Occupy(folder string) (leave func()) {
	file, err := os.Open(folder)
	if err != nil {
		return func() {}
	}
	left := make(chan struct{})
	go func() {
		defer file.Close()
		for errors.Is(unix.Flock(int(file.Fd()), unix.LOCK_SH|unix.LOCK_NB), unix.EWOULDBLOCK) {
			select {
			case <-left:
				return
			case <-time.After(retryDelay):
			}
		}
		<-left
	}()
	return func() { close(left) }
}

// databaseInUse says whether another process has one of SQLite's locks. In WAL mode, each open connection has one. Chroma closes a
// connection that was idle for ten minutes.
func databaseInUse(folder string) bool {
	file, err := os.OpenFile(filepath.Join(folder, sqlite.Database), os.O_RDONLY|unix.O_NONBLOCK, 0)
	if err != nil {
		return false
	}
	defer file.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK, Whence: io.SeekStart}
	return unix.FcntlFlock(file.Fd(), unix.F_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK
}
