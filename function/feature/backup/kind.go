package backup

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
)

// A Kind of system that is backed up.
type Kind int

const (
	// SingleNode is read from the agent in the Pod of the server.
	SingleNode Kind = iota
	// Distributed Chroma is read through its API.
	Distributed
	// Vald is read from each of its agents.
	Vald
)

// name of the CronJob.
func (b Backups) name() string {
	if b.Kind == Vald {
		return valdv1.BackupName(b.Name)
	}
	return chroma.BackupName(b.Name)
}

// objectLabels are those by which a decider knows the CronJob as its own.
func (b Backups) objectLabels() map[string]string {
	if b.Kind != Vald {
		return workload.Labels(b.Name)
	}
	labels := b.podLabels()
	labels[valdv1.LabelManagedResource] = KindCronJob
	return labels
}

func (b Backups) podLabels() map[string]string {
	if b.Kind == Vald {
		return workload.ValdLabels(b.Name, chroma.ComponentBackup)
	}
	return Labels(b.Name)
}

func (b Backups) podSelector() map[string]string {
	if b.Kind == Vald {
		return workload.ValdSelector(b.Name, chroma.ComponentBackup)
	}
	return workload.Selector(b.Name, chroma.ComponentBackup)
}
