package faults

import (
	"path"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/simulator"
)

// BackUp the data of a PVC. The agent restores it for Chromas with this name, or whose source has it.
func (f *Faults) BackUp(pvc types.UID, name string) {
	f.backups[path.Base(name)] = copyOf(f.cluster.Mount(pvc))
}

// Backup returns a volume with the data that BackUp has saved, or nil.
func (f hooks) Backup(of string) *simulator.Volume {
	if backup := f.backups[path.Base(of)]; backup != nil {
		return copyOf(backup)
	}
	return nil
}

// CloneVolume of a PVC for another one, with the agent's record.
func (f *Faults) CloneVolume(from, to types.UID) {
	f.cluster.Volumes()[string(to)] = copyOf(f.cluster.Mount(from))
}

func copyOf(v *simulator.Volume) *simulator.Volume {
	record := v.Record.After(len(v.Openings))
	record.Starts = 0
	return &simulator.Volume{Filled: !v.Empty(), Record: record, LogKept: v.LogKept, Settings: v.Settings}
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
