package fault

import (
	"slices"
	"time"

	"github.com/prometheus/procfs"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

const (
	// stuckTime is how long a transaction may write nothing, and longestWork how long it may only compute or read.
	// VecturaDB needs two minutes for the largest sparse vector that the proxy accepts.
	stuckTime, longestWork = 15 * time.Second, 5 * time.Minute
	// idleShare of a core is more than the connections use that wait for the lock.
	idleShare = 0.03
)

// A lockState says whether SQLite's write lock keeps all writes waiting.
type lockState int

const (
	lockMoving lockState = iota
	lockStuckInServer
	lockStuckElsewhere
)

// The work that a process has done until now.
type work struct {
	cpu       time.Duration
	bytesRead uint64
	// waitsForDisk says that a thread does so now, for example in a slow sync.
	waitsForDisk bool
}

// workOf a process. It is zero if the process is not visible.
func workOf(id int) (done work) {
	process, err := procfs.NewProc(id)
	if err != nil {
		return done
	}
	if stat, err := process.Stat(); err == nil {
		done.cpu = time.Duration(stat.CPUTime() * float64(time.Second))
	}
	if used, err := process.IO(); err == nil {
		done.bytesRead = used.ReadBytes
	}
	threads, _ := procfs.AllThreads(id) // The process can have ended.
	done.waitsForDisk = slices.ContainsFunc(threads, func(thread procfs.Proc) bool {
		stat, err := thread.Stat()
		return err == nil && stat.State == "D"
	})
	return done
}

// A lockWatch follows the transaction that has the write lock.
type lockWatch struct {
	seen sqlite.Activity
	// moved is when the activity last changed.
	moved time.Time
	// worked is when the holder was last seen at work, and done is its work at that time.
	worked time.Time
	done   work
}

// after another look.
func (w lockWatch) after(seen sqlite.Activity, done work, now time.Time) lockWatch {
	if !seen.Locked || seen != w.seen {
		return lockWatch{seen: seen, moved: now, worked: now, done: done}
	}
	since := now.Sub(w.worked)
	computes := float64(done.cpu-w.done.cpu) > idleShare*float64(since)
	// A short burst, like the answer to a search, does not count as work.
	if since >= stuckTime/3 && (computes || done.waitsForDisk || done.bytesRead > w.done.bytesRead) {
		w.worked, w.done = now, done
	}
	return w
}

// state of the lock. Searches look like work too, so work does not excuse a server that is in doubt.
func (w lockWatch) state(now time.Time, servers []int, inDoubt bool) lockState {
	isIdle, unmoved := now.Sub(w.worked) >= stuckTime, now.Sub(w.moved)
	switch {
	case !w.seen.Locked, unmoved < stuckTime, unmoved < longestWork && !isIdle && !inDoubt:
		return lockMoving
	case len(servers) > 0 && !slices.Contains(servers, w.seen.Holder):
		return lockStuckElsewhere
	}
	return lockStuckInServer
}
