package repair

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
)

// SaveMemory collects garbage early until the returned function is called, because a large index needs much memory.
func SaveMemory() (end func()) {
	// The garbage collector counts these bytes, but they are never used, so they take no memory. Without them, it would run after each megabyte.
	ballast := make([]byte, 64<<20)
	before := debug.SetGCPercent(25)
	return func() {
		debug.SetGCPercent(before)
		runtime.KeepAlive(ballast)
	}
}

// MemoryLimit of this container in bytes, at most the memory of the node.
func MemoryLimit() (int64, error) {
	least, err := filesystem.NodeMemory()
	if err != nil {
		return 0, fmt.Errorf("cannot read the memory of the node: %w", err)
	}
	for _, file := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		text, err := os.ReadFile(file)
		if limit, notNumber := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && notNumber == nil {
			least = min(least, limit)
		}
	}
	return least, nil
}
