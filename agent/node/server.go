package node

import (
	"cmp"
	"os"
	"strconv"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

// VolumeName is how users know the volume in a folder.
func VolumeName(folder string) string { return cmp.Or(os.Getenv(arguments.VariableVolume), folder) }

// MemoryLimit of the server in bytes. 0: unknown.
func MemoryLimit() int64 {
	limit, _ := strconv.ParseInt(os.Getenv(arguments.VariableMemoryLimit), 10, 64) // Outside a Pod, there is none.
	return limit
}
