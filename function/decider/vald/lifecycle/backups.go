package lifecycle

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/restarts"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Backups follow the ValdRelease that exists, not the spec. So they continue while a change is held, or the spec cannot be built.

// backupProduct is stored with each backup.
const backupProduct = "vald"

func (w world) backups() backup.Backups {
	return backup.Backups{
		Kind: backup.Vald, Name: w.vor.GetName(), Namespace: w.vor.GetNamespace(), UID: w.vor.GetUID(), Created: w.vor.CreationTimestamp,
		Spec: w.vor.Spec.Backup, Security: w.Settings.Security,
	}
}

// wantsBackups says whether the spec asks for backups that the function can create.
func (w world) wantsBackups() bool {
	return w.vor.Spec.Backup != nil && !w.Settings.Vald.DeliverObjects
}

// decideData returns the part of the restore and the backups, and adds what they must remember to the next status.
func (w world) decideData(
	state protocol.State, wishes []wish, deployed bool, next *valdv1.ValdOperatorReleaseStatus,
) (feature.Result, error) {
	backups, err := w.backups().Observe(state)
	if err != nil {
		return feature.Result{}, err
	}
	server, serverErr := w.serverForBackups(wishes)
	agents, agentsErr := w.servingAgents()
	target := restore.Target{Server: server, Ready: deployed, BackupsStopped: backups.Stopped(w.Now)}
	ofRestore, restored := w.decideRestore(state, wishes, target)
	server.Restoring, server.Restore, server.Alarm = restored.HoldsBackups(), restored.Status, restored.Alarm
	status := w.vor.Status
	status.Restore, status.FirstStarts = restored.Status, agents.FirstStarts(status.FirstStarts)
	status.Restarts = agents.Restarts(status, w.vor.GetAnnotations())
	if server.API != nil {
		server.API.ValdRestarts = restarts.ForBackups(status)
	}
	in := feature.Input{State: state, Facts: w.composite(), Previous: feature.Conditions(status.Conditions)[finding.BackupReady]}
	result, attempts := backups.Decide(in, server, backup.Attempts{Complete: status.Backup, Incomplete: status.IncompleteBackup, Failure: status.BackupFailure})
	if w.vor.Spec.Backup != nil {
		maps.Copy(result.Questions, backups.Questions(state))
		result.Questions[askStatefulSets] = statefulSetsQuestion(w.vor.GetNamespace())
		maps.Copy(result.Questions, workload.AgentQuestions(w.Settings.Agent))
	}
	next.Backup, next.IncompleteBackup, next.BackupFailure = attempts.Complete, attempts.Incomplete, attempts.Failure
	next.Restore, next.NextRestoreID = restored.Status, restored.NextID
	next.FirstStarts, next.Restarts = status.FirstStarts, status.Restarts
	next.LossHandledAt = restarts.LossHandledAt(w.vor.Status)
	return feature.Merge(ofRestore, result), errors.Join(serverErr, agentsErr)
}

// servingAgents are those of servingRelease. Without one, there are none.
func (w world) servingAgents() (restarts.Agents, error) {
	release := w.servingRelease()
	if release == nil {
		return restarts.Agents{}, nil
	}
	replicas, countErr := w.agentsOf(release)
	pods, podsErr := reconcile.DecodeAll[corev1.Pod](ofRelease(w.Required[askPods], release.GetName()))
	return restarts.Agents{
		Name: values.Of(release.Object).Agents().Name, Replicas: replicas, Pods: pods,
		Created: release.GetCreationTimestamp().Time,
	}, errors.Join(countErr, podsErr)
}

func (w world) serverForBackups(wishes []wish) (backup.Server, error) {
	if w.Settings.Vald.DeliverObjects {
		return backup.Server{Refusal: finding.New(finding.BackupNeedsLocalVald, nil)}, nil
	}
	server := backup.Server{Product: backupProduct}.WithAgent(w.Settings.Agent, w.Required)
	release := w.servingRelease()
	if release == nil {
		server.Delay = "The function creates the CronJob when Vald is deployed."
		return server, nil
	}
	serving := values.Of(release.Object)
	agents, err := w.agentsOf(release)
	if agents == 0 { // Like a hibernated Chroma, it is stopped on purpose.
		server.Spec.Hibernate, server.Delay = true, "The function creates the CronJob when Vald has agents."
		return server, err
	}
	addresses, unreachable := serving.Addresses(w.vor.GetNamespace(), agents)
	held := slices.ContainsFunc(wishes, func(of wish) bool { return of.release.Name == release.GetName() && of.held.exists() })
	switch {
	case unreachable != nil:
		server.Refusal = finding.Finding{Reason: finding.BackupCannotReachVald, Detail: unreachable.Error()}
		return server, err
	case held && !serving.Admits(w.vor.GetName()):
		server.Obstacle = finding.First(server.Obstacle, finding.Finding{
			Reason: finding.BackupCannotReachVald, Detail: "its NetworkPolicies admit no backups until you revert the held change",
		})
	}
	server.API, server.Image = &backup.API{Vald: addresses}, serving.AgentImage()
	server.Spec.NodeSelector, server.Spec.Tolerations = serving.GatewayNodes()
	return server, err
}

// servingRelease returns the local ValdRelease that has the vectors, or nil. During a switch, that is the older one until it is deleted.
func (w world) servingRelease() *unstructured.Unstructured {
	deployed := slices.DeleteFunc(slices.Collect(maps.Values(w.observed)), func(release *unstructured.Unstructured) bool {
		return release.GetKind() != valdv1.KindValdRelease || !exists(release) || isUninstalling(release) || !wasDeployed(release)
	})
	if len(deployed) == 0 {
		return nil
	}
	return slices.MinFunc(deployed, func(a, b *unstructured.Unstructured) int {
		return cmp.Or(a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time), cmp.Compare(a.GetName(), b.GetName()))
	})
}

// agentsOf counts the agents of a ValdRelease. An autoscaler or a failed upgrade leaves another number in the StatefulSet than in the values.
func (w world) agentsOf(release *unstructured.Unstructured) (int64, error) {
	wanted := values.Of(release.Object).Agents()
	sets, err := reconcile.DecodeAll[appsv1.StatefulSet](ofRelease(w.Required[askStatefulSets], release.GetName()))
	for _, set := range sets {
		if set.Labels[values.LabelApp] == wanted.Name {
			return int64(ptr.Deref(set.Spec.Replicas, 1)), err
		}
	}
	return wanted.Replicas, err
}
