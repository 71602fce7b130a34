package filesystem

import (
	"os"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

// By default, the kubelet evicts Pods below 10 % of free space, and below 15 % if the images are on the same disk.
const (
	usualThreshold = 0.10
	imagesFactor   = 1.5
)

// evictionShare returns the share of the Node's disk that must stay free. The kubelet subtracts its threshold from what Pods can allocate.
// A larger difference is space that is reserved for the system, and causes no eviction. For example, k3s has 5 %, and kind has 0 %.
func evictionShare(capacity, allocatable float64) float64 {
	return imagesFactor * min(usualThreshold, max(0, 1-allocatable/capacity))
}

// withheldOn a disk, in bytes. isOfNode says whether it is the Node's own, which also has the Pod's temporary folder.
func withheldOn(disk *unix.Statfs_t) (bytes float64, isOfNode bool) {
	allocatable, err := strconv.ParseFloat(os.Getenv(arguments.VariableNodeStorage), 64)
	ofNode := unix.Statfs_t{}
	// A folder with a quota has the ID of its file system, but a size of its own.
	if err != nil || unix.Statfs(os.TempDir(), &ofNode) != nil || ofNode.Fsid != disk.Fsid || ofNode.Blocks != disk.Blocks || disk.Blocks == 0 {
		return 0, false
	}
	capacity := float64(disk.Blocks) * float64(disk.Bsize)
	return capacity * evictionShare(capacity, allocatable), true
}
