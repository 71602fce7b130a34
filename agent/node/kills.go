package node

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// killTime is how long a killed process can need to end.
const killTime = 5 * time.Second

var killCounter = regexp.MustCompile(`(?m)^oom_kill (\d+)$`)

// CountKills returns how many processes the kernel has killed on this Node for lack of memory. 0: none, or it does not say.
func CountKills() (count int64) {
	counters, _ := os.ReadFile("/proc/vmstat")
	if found := killCounter.FindSubmatch(counters); found != nil {
		count, _ = strconv.ParseInt(string(found[1]), 10, 64) // It has only digits.
	}
	return count
}

// Kills notices that the server ends right after the kernel has killed a process. Some runtimes do not report that cause.
type Kills struct {
	// Last is the Unix time of the last such end. 0: there was none.
	Last int64

	processes []int
	count     int64
	counted   time.Time
}

// After returns the state after a look at the processes of the server, and at CountKills.
func (k Kills) After(processes []int, count int64, now time.Time) Kills {
	if len(k.processes) > 0 && count > k.count {
		k.counted = now
	}
	hasEnded := slices.ContainsFunc(k.processes, func(process int) bool { return !slices.Contains(processes, process) })
	if hasEnded && now.Sub(k.counted) < killTime {
		k.Last = k.counted.Unix()
	}
	k.processes, k.count = processes, count
	return k
}
