package volume

import (
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/report"
)

// zfsMagic is the type of a ZFS file system. Linux does not define it.
const zfsMagic = 0x2fc12fc1

// A disk with the volume.
type disk struct {
	size, free float64
	// local disks have the memory that processes share in SQLite's WAL mode. Network file systems do not.
	local bool
}

func readDisk(folder string) (disk, error) {
	found := unix.Statfs_t{}
	if err := unix.Statfs(folder, &found); err != nil {
		return disk{}, fmt.Errorf("cannot read the free space: %w", err)
	}
	// As in df: the server cannot use the space that the file system reserves for root.
	d := disk{size: float64(found.Blocks-found.Bfree+found.Bavail) * float64(found.Bsize), free: float64(found.Bavail) * float64(found.Bsize)}
	switch found.Type {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, zfsMagic, unix.TMPFS_MAGIC, unix.OVERLAYFS_SUPER_MAGIC:
		d.local = true
	}
	return d, nil
}

// full says whether the log can no longer grow.
func (d disk) full() bool { return d.free < report.LeastFree*d.size }

// fits says whether the disk stays free enough with the missing vectors of a collection, which are written to the journal and to the log.
func (d disk) fits(c *Check) bool {
	d.free -= 2 * float64(c.MissingInLog) * float64(4*c.dimension+200)
	return !d.full()
}
