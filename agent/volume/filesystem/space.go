// Package filesystem asks the operating system about the disk with the volume, and about the node.
package filesystem

import (
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/internal/report"
)

// A Space with the volume.
type Space struct {
	Size, Free float64
	// FreePages of the database. New entries of the log use them first.
	FreePages float64
	// NewPages of the database that only its WAL has. The next checkpoint takes this much from Free.
	NewPages float64
	// Withheld is the part of Free that additions must not take, because the kubelet would evict Pods. Only a disk that is OfNode has it.
	Withheld float64
	OfNode   bool
	// Local disks have the memory that processes share in SQLite's WAL mode. Network file systems do not.
	Local bool
}

// Read the space of the disk with a folder.
func Read(folder string) (Space, error) {
	found := unix.Statfs_t{}
	if err := unix.Statfs(folder, &found); err != nil {
		return Space{}, fmt.Errorf("cannot read the free space: %w", err)
	}
	// As in df: the server cannot use the space that the file system reserves for root.
	d := Space{Size: float64(found.Blocks-found.Bfree+found.Bavail) * float64(found.Bsize), Free: float64(found.Bavail) * float64(found.Bsize)}
	d.Local = isLocal(&found)
	d.Withheld, d.OfNode = withheldOn(&found)
	if preallocates(&found) && d.Free < d.Size/2 { // With more room, the search would change nothing.
		spare := preallocated(folder)
		// Space that was set aside during the search must not count twice.
		if err := unix.Statfs(folder, &found); err == nil {
			d.Free = min(d.Free, float64(found.Bavail)*float64(found.Bsize)) + float64(spare)
		}
	}
	return d, nil
}

// Available bytes of the disk with a folder. It is faster than Read, and can be less than the free space.
func Available(folder string) (float64, error) {
	found := unix.Statfs_t{}
	if err := unix.Statfs(folder, &found); err != nil {
		return 0, fmt.Errorf("cannot read the free space: %w", err)
	}
	return float64(found.Bavail) * float64(found.Bsize), nil
}

// Scarce says whether the volume is too full to complete a log that lacks records.
func (d Space) Scarce() bool { return d.Free+d.FreePages < report.LeastFree*d.Size }

// Exhausted says whether the server is about to fail for lack of space.
func (d Space) Exhausted() bool { return d.Free+d.FreePages < d.Size/20 }

// Usable is the free space that a large file can take without making the kubelet evict Pods.
func (d Space) Usable() float64 { return max(0, d.Free-d.Withheld) }

// Short says whether the history must give way, so that the volume does not become full.
func (d Space) Short() bool {
	const aboveWithheld = 8 << 30 // It is twice the largest reserve of the brake.
	usual := report.FreeWithHistory * d.Size
	return d.Free+d.FreePages < max(usual, d.Withheld+min(usual, aboveWithheld))
}

// Fits says whether the disk stays free enough with this many more bytes in the log.
func (d Space) Fits(bytes float64) bool {
	d.Free -= bytes
	return !d.Scarce()
}
