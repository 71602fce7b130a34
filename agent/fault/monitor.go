package fault

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const (
	// lookInterval is the time between two looks at the disk and at the write lock.
	lookInterval = 500 * time.Millisecond
	// The server counts as hanging after it has missed mostMissed heartbeats in a row.
	heartbeatInterval, mostMissed = 5 * time.Second, 6
	// doubtTime is how long Chroma uses a connection to its database.
	doubtTime = 30 * time.Minute
)

// Options of a Monitor.
type Options struct {
	// Folder of the volume, and its name for the errors of clients.
	Folder, Volume string
	// Memory is a file outside the volume that outlasts a restart of the agent's container. It can be empty.
	Memory string
	// Servers returns the processes of the server, as far as they are visible.
	Servers func() []int
	// Hangs says whether the server accepts a heartbeat, but does not answer it in time.
	Hangs func(context.Context) bool
	Log   func(error)
}

// A Monitor follows one server. It needs no write to the volume.
type Monitor struct {
	options Options
	missed  atomic.Int32

	// mutex is also locked during the probe after a failure, so that no write is confirmed meanwhile.
	mutex sync.Mutex
	state state
	// faultless ends with the cause of the next fault.
	faultless context.Context //nolint:containedctx // It is a signal.
	end       context.CancelCauseFunc
	// unapplied has the time of the last failure to apply the log of each collection.
	unapplied map[string]time.Time
	began     time.Time
}

// NewMonitor continues the state in the memory. The cause says why the agent could not prepare the volume, and can be
// empty. Only another Pod checks the indexes then.
func NewMonitor(options Options, unprepared v1alpha1.Fault) *Monitor {
	m := &Monitor{options: options, unapplied: map[string]time.Time{}, began: time.Now()}
	m.faultless, m.end = context.WithCancelCause(context.Background())
	first := state{}
	if text, err := os.ReadFile(options.Memory); (err != nil || json.Unmarshal(text, &first) != nil) && unprepared != "" {
		first = state{Phase: phaseBroken, Cause: unprepared, Since: m.began, DiskFailed: true}
	}
	m.enter(first)
	return m
}

// MemoryBeside returns the Memory of a Pod, given another of its temporary files. A start of the Pod must remove it:
// after a reboot, a new server can have the process ID of the broken one.
func MemoryBeside(file string) string { return file + ".fault" }

// Status at this moment.
func (m *Monitor) Status() Status {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.state.status()
}

// Admit a write, or return an Error. The context ends with an Error as its cause if a fault begins.
func (m *Monitor) Admit() (context.Context, error) {
	m.mutex.Lock()
	cause, faultless := m.state.Cause, m.faultless
	m.mutex.Unlock()
	// A write that the server never gets needs no restart afterwards.
	if cause = cmp.Or(cause, spaceOf(m.options.Folder).cause()); cause != "" {
		return nil, Error{Cause: cause, Volume: m.options.Volume}
	}
	return faultless, nil
}

// InDoubt says whether a failure may have hidden an error of the disk.
func (m *Monitor) InDoubt() bool {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return len(m.unapplied) > 0
}

// Failed notes the answer 500 to a request. The collection can be empty. It returns an Error if the disk was the cause.
func (m *Monitor) Failed(collection string, isWrite bool, body []byte) error {
	kind := failureIn(body)
	if kind == failureHarmless || kind == failureUnknown && !isWrite {
		return nil
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	disk := probe(m.options.Folder)
	cause := disk.cause()
	switch kind {
	case failureFull:
		cause = v1alpha1.FaultDiskFull
	case failureIO:
		cause = cmp.Or(cause, v1alpha1.FaultDiskError)
	case failureToApply:
		m.unapplied[collection] = time.Now()
	case failureUnknown, failureHarmless:
	}
	if cause == "" {
		return nil
	}
	m.enter(m.state.brokenBy(cause, observation{now: time.Now(), disk: disk, servers: m.options.Servers()}))
	return Error{Cause: cause, Volume: m.options.Volume, Sent: true}
}

// Confirm a write whose transactions have ended, given the context from Admit and the time of that call. It returns an
// Error if a fault has begun since then, because SQLite may have rolled the write back.
func (m *Monitor) Confirm(admitted context.Context, began time.Time, collection string) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if admitted.Err() != nil {
		return context.Cause(admitted) //nolint:wrapcheck // It is an Error.
	}
	// The server can apply the log after all, so the earlier failure was one of the disk.
	if at, failed := m.unapplied[collection]; failed && collection != "" && began.After(at) {
		m.enter(m.state.brokenBy(v1alpha1.FaultDiskError, observation{now: time.Now(), servers: m.options.Servers()}))
	}
	return nil
}

// Run until the context ends.
func (m *Monitor) Run(ctx context.Context) {
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		if m.missed.Add(1); !m.options.Hangs(ctx) {
			m.missed.Store(0)
		}
	}, heartbeatInterval)
	lock, disk, diskSince := lockWatch{}, diskUsable, time.Now()
	wait.UntilWithContext(ctx, func(context.Context) {
		o := observation{disk: m.lookAtDisk(), now: time.Now(), servers: m.options.Servers()}
		if o.disk != disk {
			disk, diskSince = o.disk, o.now
		}
		activity, _ := sqlite.LookAt(m.options.Folder) // The next write gets this error.
		lock = lock.after(activity, workOf(activity.Holder), o.now)
		o.steady, o.lock = o.now.Sub(diskSince), lock.state(o.now, o.servers, m.InDoubt())
		o.silent = m.missed.Load() > mostMissed
		m.observe(o)
	}, lookInterval)
}

// lookAtDisk writes only during a fault.
func (m *Monitor) lookAtDisk() diskState {
	m.mutex.Lock()
	needsNewServer := m.state.needsNewServer()
	m.mutex.Unlock()
	if needsNewServer {
		return probe(m.options.Folder)
	}
	return spaceOf(m.options.Folder)
}

func (m *Monitor) observe(o observation) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	o.age = o.now.Sub(m.began)
	o.replaced = len(m.state.Servers) > 0 && !slices.ContainsFunc(m.state.Servers, exists)
	if o.replaced {
		m.began = o.now
		m.missed.Store(0)
	}
	maps.DeleteFunc(m.unapplied, func(_ string, at time.Time) bool { return o.replaced || o.now.Sub(at) > doubtTime })
	m.enter(m.state.next(o))
}

func exists(process int) bool { return !errors.Is(syscall.Kill(process, 0), syscall.ESRCH) }

// enter a state, and do what its phase requires.
func (m *Monitor) enter(next state) {
	last := m.state
	if m.state = next; next.Phase == last.Phase && next.Cause == last.Cause {
		return
	}
	if next.needsNewServer() { // Otherwise the result of each running write still matters.
		m.end(Error{Cause: next.Cause, Volume: m.options.Volume, Sent: true})
		m.faultless, m.end = context.WithCancelCause(context.Background())
	}
	m.options.Log(errors.New(next.describe()))
	if text, err := json.Marshal(next); err == nil && m.options.Memory != "" {
		// This file can be on the same full disk. Without it, the write lock still shows an open transaction.
		_ = os.WriteFile(m.options.Memory, text, 0o600)
	}
	signals := map[phase]syscall.Signal{phaseTerminated: syscall.SIGTERM, phaseKilled: syscall.SIGKILL}
	if signal, sends := signals[next.Phase]; sends {
		for _, process := range next.Servers {
			if err := syscall.Kill(process, signal); err != nil {
				m.options.Log(fmt.Errorf("cannot end the server: %w", err))
			}
		}
	}
}

// describe the state for the log.
func (s state) describe() string {
	switch s.Phase {
	case phasePassing, phaseBroken:
		return fmt.Sprintf("refusing all writes: %s", s.Cause)
	case phaseAsked:
		return fmt.Sprintf("asking the function for a new Pod: %s", s.Cause)
	case phaseTerminated, phaseKilled:
		return fmt.Sprintf("ending the server, because no new Pod has come: %s", s.Cause)
	case phaseNone:
	}
	return "accepting writes again"
}
