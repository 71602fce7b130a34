// Package openfiles raises the server's limit of open files. Chroma keeps four files open for each loaded index, and
// stops answering at its soft limit, which can be 1,024.
//
// Kubernetes has no setting for the limit, and only the image knows the command of the server. So the containers of the
// Pod share their processes, and the agent changes the limit from outside. That needs the same user, and no capability.
package openfiles

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/procfs"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// interval between two searches. A new server needs longer to load 250 indexes.
const interval = 250 * time.Millisecond

// A Raiser finds the processes that use a volume, and gives them their hard limit.
type Raiser struct {
	// Folder of the volume. The server has mounted it at the same path.
	Folder string

	limit, memory atomic.Int64
	processes     atomic.Pointer[[]int]
}

// Processes returns the IDs of the server's processes. Empty: the agent sees none.
func (r *Raiser) Processes() []int { return ptr.Deref(r.processes.Load(), nil) }

// Limit returns how many files the server may open. 0: the agent has not seen the process of a server.
func (r *Raiser) Limit() int64 { return r.limit.Load() }

// Memory returns the bytes that the server uses, without the files that the kernel can drop. 0: it is not seen.
func (r *Raiser) Memory() int64 { return r.memory.Load() }

// Unused says whether no process that the agent can see uses the volume. A Limit shows that it can see the server's.
func (r *Raiser) Unused() bool {
	all, err := procfs.AllProcs()
	return err == nil && !slices.ContainsFunc(all, func(process procfs.Proc) bool {
		return process.PID != os.Getpid() && r.usesVolume(process)
	})
}

// Run until the context ends, because the kubelet can restart the server alone.
func (r *Raiser) Run(ctx context.Context, log func(error)) {
	// The mode of the program does the same from the start, but a repacked image can lose it.
	if err := hide(); err != nil {
		log(fmt.Errorf("cannot hide the agent's Secrets from the server: %w", err))
	}
	wait.Until(func() { r.processes.Store(new(r.raiseAll(r.Processes(), log))) }, interval, ctx.Done())
}

// raiseAll returns the processes that it has found. It does not list the files of known ones, which can have thousands.
func (r *Raiser) raiseAll(known []int, log func(error)) (found []int) {
	all, err := procfs.AllProcs()
	if err != nil {
		return known // The status then says that the limit is unknown.
	}
	memory := uint64(0)
	defer func() { r.memory.Store(int64(memory)) }() //nolint:gosec // No machine has 2^63 bytes.
	for _, process := range all {
		isNew := !slices.Contains(known, process.PID)
		if process.PID == os.Getpid() || isNew && !r.usesVolume(process) {
			continue
		}
		if err := raise(process.PID); err != nil && isNew {
			log(fmt.Errorf("cannot raise the server's limit of open files: %w", err))
		}
		if limits, err := process.Limits(); err == nil {
			r.limit.Store(int64(limits.OpenFiles)) //nolint:gosec // Linux keeps this limit below 2^31.
		}
		if status, err := process.NewStatus(); err == nil {
			memory += status.RssAnon
		}
		found = append(found, process.PID)
	}
	return found
}

// usesVolume says whether a process has the database or an index open. An idle server closes only the database.
func (r *Raiser) usesVolume(process procfs.Proc) bool {
	files, _ := process.FileDescriptorTargets() // The process can have ended, or belong to another user.
	return slices.ContainsFunc(files, func(file string) bool {
		name, inside := strings.CutPrefix(file, filepath.Clean(r.Folder)+"/")
		return inside && (name == sqlite.Database || filepath.Ext(name) == ".bin")
	})
}
