// Package prepare has the commands for a volume whose server is stopped: prepare and inspect.
package prepare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"syscall"

	"github.com/function-chroma/function-chroma/agent/fault"
	"github.com/function-chroma/function-chroma/agent/node"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/internal/report"
)

// Prepare a volume for the next server.
type Prepare struct {
	termination.Relay
	arguments.Prepare
}

// errRefused ends the agent with code 1, so that the server does not start.
var errRefused = errors.New("the server must not open this volume")

// Run writes the status of the volume. A failure does not stop the server: only a refused version does, an emptied
// volume, or another program on the volume.
func (p Prepare) Run(ctx context.Context, out io.Writer) error {
	unlock, err := node.LockVolume(ctx, p.Folder, out)
	if err != nil {
		return err
	}
	defer unlock()
	last, _ := state.Read(p.Folder) // The check reports this error.
	status, err := p.prepare(ctx, out)
	if (errors.Is(err, syscall.ENOSPC) || sqlite.IsFull(err)) && fault.OfDisk(p.Folder) == "" {
		status, err = p.prepare(ctx, out) // Another program had filled the disk for a moment.
	}
	hasFailed := err != nil
	if hasFailed {
		status = p.failed(err)
	}
	// Backups need WAL mode, even if the check has failed. A copy of the folder can be on NFS, where it does not work.
	if disk, _ := filesystem.Read(p.Folder); last.LeftWAL && disk.Local && status.State != v1alpha1.VolumeRefused {
		_ = sqlite.SwitchJournal(ctx, p.Folder, true) // The status has the cause of a failure.
	}
	if status.Needs == nil && status.State == v1alpha1.VolumeNotChecked {
		status.Needs = prepare.NeedsWithoutCheck(p.Folder)
	}
	status.Unwritable = volume.WhyUnwritable(p.Folder)
	if hasFailed && status.State == v1alpha1.VolumeNotChecked && status.Unwritable == "" {
		status.Fault = fault.OfDisk(p.Folder)
	}
	if status.State != v1alpha1.VolumeRefused {
		status.Receipt = p.beginReceipt(ctx, status, out)
	}
	if p.InPod() {
		p.beginMemories(status, hasFailed, out)
	}
	return p.report(out, status)
}

// beginMemories resets the temporary files of the Pod, which outlast a reboot of the Node.
func (p Prepare) beginMemories(status v1alpha1.VolumeStatus, hasFailed bool, out io.Writer) {
	var unstored *v1alpha1.VolumeStatus
	if hasFailed {
		unstored = &status
	}
	message, _ := keeper.Changed(p.Folder)
	err := errors.Join(p.Begin(message), p.KeepUnstored(unstored), os.RemoveAll(fault.MemoryBeside(p.Relayed)))
	if err != nil {
		fmt.Fprintln(out, err)
	}
	if err := loss.Memory(p.Relayed).Begin(p.Folder); err != nil {
		fmt.Fprintf(out, "cannot watch for a loss of the database: %v\n", err)
	}
}

// beginReceipt returns the receipt of this start. Empty: the volume cannot store one.
func (p Prepare) beginReceipt(ctx context.Context, status v1alpha1.VolumeStatus, out io.Writer) string {
	content := ""
	if status.State != v1alpha1.VolumeDatabaseDamaged && status.State != v1alpha1.VolumeNotChecked {
		content = chromadb.ContentIn(ctx, p.Folder)
	}
	_, started, err := state.ChangeReceipt(p.Folder, func(r receipt.Receipt) receipt.Receipt {
		return r.AtStart(p.PVC, content)
	})
	if err != nil {
		fmt.Fprintln(out, err)
		return ""
	}
	return started.String()
}

// failed returns the status after an error, as for a database that does not open.
func (p Prepare) failed(cause error) v1alpha1.VolumeStatus {
	last, _ := state.Read(p.Folder) // A later start warns if the file cannot be read now.
	status := p.Request().Failed(cause.Error())
	if status.State != v1alpha1.VolumeRefused && (last.IsDamaged() || sqlite.IsMalformed(cause)) {
		status.State = v1alpha1.VolumeDatabaseDamaged
		_ = state.NoteDamage(p.Folder, cause) // The next start meets the same error.
	}
	return report.WithSuspectVectors(status, last.SuspectVectors)
}

func (p Prepare) prepare(ctx context.Context, out io.Writer) (status v1alpha1.VolumeStatus, err error) {
	defer repair.SaveMemory()()
	// SQLite can read beyond the memory of a damaged file.
	debug.SetPanicOnFault(true)
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("cannot prepare the volume: %v", reason)
		}
	}()
	return prepare.Run(ctx, p.Folder, prepare.Options{
		Request:   p.Request(),
		KeepLog:   p.KeepLog,
		Tuning:    v1alpha1.Tuning(p.Tuning),
		NeedsData: os.Getenv(arguments.VariableNeedsData) != "",
		Erase:     erase.Erasure{Request: p.Compact, RemoveFolders: p.RemoveFolders},
		Name:      node.VolumeName(p.Folder), MemoryLimit: node.MemoryLimit(),
		Progress: report.Log(out),
		Host:     state.Host{Boot: node.BootID(), PVC: p.PVC},
	})
}

func (p Prepare) report(out io.Writer, status v1alpha1.VolumeStatus) error {
	message := report.Message(status)
	fmt.Fprintf(out, "%s\n", message)
	if err := os.WriteFile(p.TerminationLog, message, 0o600); err != nil {
		fmt.Fprintf(out, "cannot report the status of the volume: %v\n", err)
	}
	if status.State == v1alpha1.VolumeRefused {
		return errRefused
	}
	return nil
}
