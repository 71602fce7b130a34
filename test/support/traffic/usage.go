package traffic

import (
	"fmt"

	"github.com/prometheus/procfs"
)

// The Usage of a process on Linux.
type Usage struct {
	// Memory in bytes, without the program's files: the kernel can free those.
	Memory    int64
	OpenFiles int64
}

// UsageOf a process. It is zero if the process has ended.
func UsageOf(pid int) Usage {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return Usage{}
	}
	status, _ := process.NewStatus()
	files, _ := process.FileDescriptorsLen()
	return Usage{Memory: int64(status.RssAnon), OpenFiles: int64(files)}
}

// Max returns the larger value of each kind.
func (u Usage) Max(other Usage) Usage {
	return Usage{Memory: max(u.Memory, other.Memory), OpenFiles: max(u.OpenFiles, other.OpenFiles)}
}

func (u Usage) String() string { return fmt.Sprintf("%d MiB and %d files", u.Memory>>20, u.OpenFiles) }
