package lifecycle

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func (w world) observeRestore() (restore.Restore, error) {
	return restore.Restore{
		Kind: backup.Vald, Object: w.vor.ObjectMeta, Backup: w.vor.Spec.Backup,
		Agent: w.Settings.Agent, Security: w.Settings.Security, Now: w.Now,
		Remembered: restore.Memory{Status: w.vor.Status.Restore, NextID: w.vor.Status.NextRestoreID},
		Unserved:   len(w.observed) == 0 && !w.Settings.Vald.DeliverObjects, Answers: w.Required,
	}.Observe(w.Observed)
}

// restoreSubject says whether the function is about to create the first ValdRelease.
func (w world) restoreSubject(wishes []wish) restore.Subject {
	var pvcs []*corev1.PersistentVolumeClaim
	for _, of := range wishes {
		for _, pvc := range of.existing.pvcs {
			pvcs = append(pvcs, pvc.PersistentVolumeClaim)
		}
	}
	subject := restore.Subject{Undeployed: len(w.observed) == 0 && len(pvcs) == 0, Stores: restore.OnVolumes(pvcs...)}
	_, wasCreated := w.before[finding.ServerReady]
	wasCreated = wasCreated || slices.ContainsFunc(w.vor.Status.Clusters, func(of valdv1.ClusterStatus) bool {
		return of.Created
	})
	switch {
	case w.Settings.Vald.DeliverObjects, len(w.observed) > 0, wasCreated:
		subject.Origin = restore.Established
	case slices.ContainsFunc(wishes, func(of wish) bool { return of.existing.resource != nil }):
		subject.Origin = restore.Adopted
	case slices.ContainsFunc(wishes, func(of wish) bool { return w.Required[askName(of.role)].Absent() }):
		subject.Origin = restore.Created
	}
	return subject
}

// awaitsRestore says whether a new Vald must wait for its backup. Once it exists, only the status knows that it is new.
func (w world) awaitsRestore() bool {
	unrecorded := w.vor.Status.Restore == nil && w.restore.Memory().Status.Runs()
	return len(w.observed) == 0 && (w.restore.HoldsDeployment() || unrecorded)
}

func (w world) decideRestore(
	state protocol.State, wishes []wish, target restore.Target,
) (feature.Result, restore.Memory) {
	for _, of := range wishes {
		if target.API == nil {
			target.Spec.NodeSelector, target.Spec.Tolerations = of.values().GatewayNodes()
		}
		target.Storage += agentProcesses(of)
		target.Ready = target.Ready && isSettled(of.existing.statefulSet)
	}
	// In a switch, the vectors would go with the old Vald.
	target.Ready = target.Ready && len(w.observed) == 1 && w.vor.Status.SpecHash == w.specHash
	previous := feature.Conditions(w.vor.Status.Conditions)[finding.DataRestored]
	return w.restore.Decide(feature.Input{State: state, Facts: w.composite(), Previous: previous}, target)
}

// agentProcesses changes when an agent starts again, because that loses the vectors which it has not saved.
func agentProcesses(of wish) (processes string) {
	for _, pod := range of.existing.pods {
		if pod.Labels[values.LabelApp] == of.values().Agents().Name {
			for _, container := range pod.Status.ContainerStatuses {
				processes += fmt.Sprint(pod.UID, container.RestartCount, " ")
			}
		}
	}
	return processes
}

// isSettled says whether no agent is about to be replaced. A restore often follows a change that does so.
func isSettled(set *appsv1.StatefulSet) bool {
	if set == nil {
		return false
	}
	updating := set.Spec.UpdateStrategy.Type != appsv1.OnDeleteStatefulSetStrategyType &&
		set.Status.CurrentRevision != set.Status.UpdateRevision
	replicas := ptr.Deref(set.Spec.Replicas, 1)
	return !updating && set.Status.ObservedGeneration >= set.Generation &&
		set.Status.Replicas == replicas && set.Status.ReadyReplicas == replicas
}
