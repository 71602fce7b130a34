package buffer

import (
	"os"
	"strconv"
	"strings"
)

// usualLimit of the proxy's memory, for which its budgets are chosen.
const usualLimit = 256 << 20

// Scaled returns the part of a budget that this container can afford. A tight quota gives the proxy less memory, and it
// is better to repeat fewer requests than to be killed.
func Scaled(budget int64) int64 {
	for _, file := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		text, _ := os.ReadFile(file) // A Node has one of the two versions of cgroups.
		if limit, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && limit < usualLimit {
			return budget * limit / usualLimit
		}
	}
	return budget
}
