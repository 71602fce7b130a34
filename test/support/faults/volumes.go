package faults

import (
	"path"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/internal/simulator"
)

// Volume is a simulated volume with its faults, and with the other properties that a preview cannot know.
type Volume struct {
	*simulator.Volume

	// Restored from a backup by the agent.
	Restored bool
	// Damaged indexes after a power failure.
	Damaged bool
	// Memory that a server needs for the indexes. With a lower limit, the agent does not build a damaged one.
	Memory int64
	// Settings of its collections.
	Settings []compatibility.Setting
	// Unfinished are the collections with sparse writes that the agent cannot finish.
	Unfinished []string
	// StaysTuned is why the agent cannot undo its tuning.
	StaysTuned error
	// Unreadable by the agent.
	Unreadable bool
	// Unwritable says why the agent cannot write to it.
	Unwritable chroma.Unwritable
	// Receipt of its last backup. Zero: the simulation does not follow the backups of this volume.
	Receipt receipt.Receipt
	// Writes of clients that it has.
	Writes int
	// Stalled by an entry in the log that no server can apply.
	Stalled bool
	// HistoryShortened, because the volume is short of space.
	HistoryShortened bool
	// Deleted bytes that a request to compact frees, and the free space that it Needs but lacks.
	Deleted, Needs int64
	// Folders *.damaged and lost-*.
	Folders int64
	// CompactTime is how long the agent works on a request.
	CompactTime time.Duration
	// Answers of the agent, one for each time that it prepared the volume.
	Answers []chroma.VolumeState
}

// Volume of a PVC, nil while no server has opened it.
func (f *Faults) Volume(pvc types.UID) *Volume { return f.extend(f.cluster.Volumes()[string(pvc)]) }

// Running servers on the volume, which can be nil.
func (v *Volume) Running() []simulator.Opening {
	if v == nil {
		return nil
	}
	return v.Volume.Running()
}

// extend a simulated volume. It has no faults at first.
func (f *Faults) extend(data *simulator.Volume) *Volume {
	if data != nil && f.volumes[data] == nil {
		f.volumes[data] = &Volume{Volume: data}
	}
	return f.volumes[data]
}

// BackUp the data of a PVC. The agent restores it for Chromas with this name, or whose source has it.
func (f *Faults) BackUp(pvc types.UID, name string) {
	f.backups[path.Base(name)] = copyOf(f.extend(f.cluster.Mount(pvc)))
}

// CloneVolume of a PVC for another one, with the agent's record.
func (f *Faults) CloneVolume(from, to types.UID) {
	clone := copyOf(f.extend(f.cluster.Mount(from)))
	f.cluster.Volumes()[string(to)], f.volumes[clone.Volume] = clone.Volume, clone
}

func copyOf(v *Volume) *Volume {
	record := v.Record.After(len(v.Openings))
	record.Starts = 0
	return &Volume{Volume: &simulator.Volume{Filled: !v.Empty(), Record: record, LogKept: v.LogKept}, Settings: v.Settings}
}

// EmptyVolume of a PVC, like the reboot of a Node with an instance store. Its Pods stay, and run their init containers again.
func (f *Faults) EmptyVolume(pvc types.UID) {
	f.cluster.RestartPodsOf(pvc)
	f.cluster.Volumes()[string(pvc)] = &simulator.Volume{}
}

// EndSideContainer ends the last container beside the server with a termination message, as the agent does to report a change.
// The container runs again at once. The result says whether the Pod has such a container, and its kubelet answers.
func (f *Faults) EndSideContainer(pod types.UID, message string) bool {
	return f.cluster.ReportSideContainer(pod, func(status *corev1.ContainerStatus) {
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
			StartedAt: status.State.Running.StartedAt, FinishedAt: metav1.NewTime(f.cluster.Now()), Reason: "Completed", Message: message,
		}
		status.RestartCount++
	})
}
