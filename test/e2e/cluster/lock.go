//go:build linux

package cluster

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// A lockMode says what happens if another process has the lock.
type lockMode int

const (
	waitForLock  lockMode = unix.LOCK_EX
	failIfLocked lockMode = unix.LOCK_EX | unix.LOCK_NB
)

// lockFolder against the other clusters of this machine. The lock ends with this process at the latest.
func lockFolder(folder string, mode lockMode) (unlock func(), err error) {
	// The garbage collector would close an os.File, and so end the lock.
	descriptor, err := unix.Open(folder, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("cannot open %s: %w", folder, err)
	}
	unlock = func() { _ = unix.Close(descriptor) } // Nothing was written.
	if err := unix.Flock(descriptor, int(mode)); err != nil {
		unlock()
		return nil, fmt.Errorf("cannot lock %s: %w", folder, err)
	}
	return unlock, nil
}
