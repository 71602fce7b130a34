package fault

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const (
	// leastFree is the space below which even a small write would fail, and so would cost a restart.
	leastFree = 256 << 10
	// A new server needs a share of the volume to start, within these bounds. The brake keeps more than that free.
	startShare, leastForStart, mostForStart = 0.02, 1 << 20, 64 << 20
	// probeSize is a few pages of the database.
	probeSize    = 64 << 10
	probeTimeout = 20 * time.Second
)

// A diskState says what the disk would do with a write.
type diskState int

const (
	diskUsable diskState = iota
	// diskTight takes small writes, but has no room for the start of a server.
	diskTight
	diskFull
	diskOverQuota
	diskFailing
	// diskUnreadable has a file system that has shut down, as XFS does after an error in its journal.
	diskUnreadable
)

// cause of the fault that a write would meet. Empty: it would meet none.
func (d diskState) cause() v1alpha1.Fault {
	switch d {
	case diskFull:
		return v1alpha1.FaultDiskFull
	case diskOverQuota:
		return v1alpha1.FaultQuotaExceeded
	case diskFailing, diskUnreadable:
		return v1alpha1.FaultDiskError
	case diskUsable, diskTight:
	}
	return ""
}

// spaceOf a folder. It writes nothing, and is fast enough for each request.
func spaceOf(folder string) diskState {
	if free, err := filesystem.Available(folder); err != nil || free >= mostForStart {
		return diskUsable
	}
	switch space, err := filesystem.Read(folder); {
	case err != nil, space.Size == 0: // Some file systems do not know their size.
	case space.Free < leastFree:
		return diskFull
	case space.Free < min(max(startShare*space.Size, leastForStart), mostForStart):
		return diskTight
	}
	return diskUsable
}

// probe the disk with a write, because the free space shows neither a quota nor an error.
func probe(folder string) diskState {
	if _, err := os.Stat(filepath.Join(folder, sqlite.Database)); errors.Is(err, syscall.EIO) {
		return diskUnreadable
	}
	space := spaceOf(folder)
	if space == diskFull {
		return space
	}
	written := make(chan error, 1)
	go func() { written <- writeProbe(folder) }()
	select {
	case err := <-written:
		return max(space, stateAfter(err))
	case <-time.After(probeTimeout): // All writes wait for the probe, so a disk that hangs must not keep it.
		return diskFailing
	}
}

// stateAfter a write. Other errors, like a lack of permissions or of file descriptors, say nothing about the disk.
func stateAfter(err error) diskState {
	switch code, _ := errors.AsType[syscall.Errno](err); code { //nolint:exhaustive // There are more than a hundred.
	case 0, syscall.EACCES, syscall.EPERM, syscall.ENOENT, syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM:
		return diskUsable
	case syscall.ENOSPC:
		return diskFull
	case syscall.EDQUOT:
		return diskOverQuota
	}
	return diskFailing
}

func writeProbe(folder string) error {
	file, err := os.CreateTemp(folder, ".probe-")
	if err != nil {
		return err
	}
	removeErr := os.Remove(file.Name()) // It comes first, so that a kill leaves no file.
	_, err = file.Write(make([]byte, probeSize))
	return errors.Join(err, file.Sync(), file.Close(), removeErr)
}

// OfDisk returns why the disk with a folder takes no writes. Empty: it takes them.
func OfDisk(folder string) v1alpha1.Fault { return probe(folder).cause() }
