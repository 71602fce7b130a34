// Package fault decides when a running server must get no more writes, and when a new server would help.
//
// SQLite rolls a transaction back by itself after a full disk, a quota or an I/O error. Chroma's pool of connections
// does not notice that. After a second such error, a connection stays inside a transaction for good: it keeps the write
// lock, and acknowledges writes without committing them. Only a new server ends this.
package fault

import (
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const (
	// steadyTime is how long the disk must be full until that is reported, and usable until the server restarts.
	steadyTime = 2 * time.Second
	// leastAge of a server that restarts although nothing has visibly changed. A lasting cause then costs one restart
	// a minute.
	leastAge = time.Minute
	// functionTime is how long the function gets to replace the Pod, and graceTime how long the server then gets to
	// stop.
	functionTime, graceTime = 2 * time.Minute, 30 * time.Second
)

// A Status is what the agent reports. The zero value is no fault.
type Status struct {
	Cause v1alpha1.Fault
	// Restart says that the agent asks for a new Pod.
	Restart bool
}

// A phase of a fault.
type phase string

const (
	// phaseNone: the server gets writes.
	phaseNone phase = ""
	// phasePassing: the cause is outside the server, and the fault ends with it.
	phasePassing phase = "passing"
	// phaseBroken: only a new server ends the fault, but it would not help yet.
	phaseBroken phase = "broken"
	// phaseAsked: the agent has asked for a new Pod, which also repairs the indexes.
	phaseAsked phase = "asked"
	// phaseTerminated and phaseKilled: no new Pod has come, so the agent has sent the server that signal.
	phaseTerminated, phaseKilled phase = "terminated", "killed"
)

// A state of the server. It is stored, because the proxy can restart without the server.
type state struct {
	Phase phase          `json:"phase"`
	Cause v1alpha1.Fault `json:"cause"`
	// Since is when the phase began.
	Since time.Time `json:"since"`
	// DiskFailed says that the agent has seen the disk fail too, so that it can also see it recover.
	DiskFailed bool `json:"diskFailed"`
	// Servers are the processes that have the fault. Empty: they are not known.
	Servers []int `json:"servers"`
}

func (s state) needsNewServer() bool { return s.Phase != phaseNone && s.Phase != phasePassing }

func (s state) status() Status {
	return Status{Cause: s.Cause, Restart: s.needsNewServer() && s.Phase != phaseBroken}
}

// An observation of the server and its disk.
type observation struct {
	now time.Time
	// age of the agent, or the time since the last new server.
	age time.Duration
	// disk has had its state for the time steady.
	disk   diskState
	steady time.Duration
	lock   lockState
	silent bool
	// servers are the current processes. replaced says that all processes with the fault have ended.
	servers  []int
	replaced bool
}

// brokenBy a cause that only a new server ends. The first cause stays.
func (s state) brokenBy(cause v1alpha1.Fault, o observation) state {
	if s.needsNewServer() {
		return s
	}
	return state{Phase: phaseBroken, Cause: cause, Since: o.now, DiskFailed: o.disk != diskUsable, Servers: o.servers}
}

// next state after an observation.
func (s state) next(o observation) state {
	switch {
	case s.needsNewServer() && o.replaced:
		return state{}
	case s.needsNewServer():
		return s.towardsRestart(o)
	case o.silent:
		return s.brokenBy(v1alpha1.FaultNoAnswer, o)
	case o.lock == lockStuckInServer:
		return s.brokenBy(v1alpha1.FaultWriteLock, o)
	case o.lock == lockStuckElsewhere: // A new Pod would wait for that program.
		return state{Phase: phasePassing, Cause: v1alpha1.FaultWriteLock}
	case o.disk == diskFull && o.steady >= steadyTime:
		return state{Phase: phasePassing, Cause: v1alpha1.FaultDiskFull}
	}
	return state{}
}

func (s state) towardsRestart(o observation) state {
	s.DiskFailed = s.DiskFailed || o.disk != diskUsable
	to, waited := s.Phase, o.now.Sub(s.Since)
	switch {
	case s.Phase == phaseBroken && s.restartHelps(o):
		to = phaseAsked
	case s.Phase == phaseAsked && o.disk.cause() != "" && !s.restartHelps(o): // No server could start now.
		to = phaseBroken
	case s.Phase == phaseAsked && waited >= functionTime && len(o.servers) > 0:
		to, s.Servers = phaseTerminated, o.servers
	case s.Phase == phaseTerminated && waited >= graceTime:
		to = phaseKilled
	}
	if to != s.Phase {
		s.Phase, s.Since = to, o.now
	}
	return s
}

// restartHelps unless it would trade a server that still answers reads for one that cannot start.
func (s state) restartHelps(o observation) bool {
	if s.Cause == v1alpha1.FaultNoAnswer || o.disk == diskUnreadable { // A new Pod mounts the volume again.
		return o.age >= leastAge
	}
	return o.disk == diskUsable && o.steady >= steadyTime && (s.DiskFailed || o.age >= leastAge)
}
