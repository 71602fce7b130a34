package lifecycle

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// status with the conditions of this reconciliation. The phase is the last one that was evaluated, but Completed only if it is.
func (w world) status(wishes []wish, conditions []reconcile.Condition, evaluated int, old switchover) *valdv1.ValdOperatorReleaseStatus {
	completed := int64(0)
	for _, condition := range conditions {
		if condition.Status == metav1.ConditionTrue {
			completed++
		}
	}
	phase := conditions[evaluated-1]
	if phase.Type == finding.ValdCompleted && phase.Status != metav1.ConditionTrue {
		phase = conditions[evaluated-2]
	}
	return &valdv1.ValdOperatorReleaseStatus{
		Phase:              valdv1.Phase(phase.Type),
		Progress:           &valdv1.Progress{Total: int64(len(phases())), Completed: completed},
		ObservedGeneration: w.vor.GetGeneration(),
		ManagedGeneration:  w.managedGeneration(),
		SpecHash:           w.specHash,
		Clusters:           w.withHeldRemovals(w.clusters(wishes), old.held),
		OldDeliveries:      old.switching,
	}
}

// clusters of all entries, with the sizes in their ValdReleases. Without one, the size is computed.
func (w world) clusters(wishes []wish) []valdv1.ClusterStatus {
	built := make(map[string]wish, len(wishes))
	for _, wish := range wishes {
		built[wish.release.Cluster.Name] = wish
	}
	var clusters []valdv1.ClusterStatus
	for _, entry := range w.vor.Spec.Infrastructure {
		for _, cluster := range entry.Clusters {
			wish, known := built[cluster.Name]
			var size vald.Size
			if known && entry.Active {
				size = wish.release.Size()
			} else if w.configError == nil {
				size = vald.SizeOf(entry, w.vor.Spec.VectorEngine.Vald.Agent.PersistentVolume, w.config)
			}
			delivery := w.delivery(entry.Role, entry.Type, cluster)
			observed := w.observed[w.role(delivery)]
			status := valdv1.ClusterStatus{
				Name: cluster.Name, ID: cluster.ID, Role: entry.Role, Active: entry.Active,
				Release: vald.ReleaseName(w.vor.GetNamespace(), cluster.Name), ProviderConfig: delivery.ProviderConfig, Created: exists(observed),
				Agents: size.Agents, CPU: size.CPURequest, Memory: size.Memory, Volume: size.Volume,
			}
			if reported := reportOf(observed); reported.status != "" {
				deployed := reported.deployed()
				status.Deployed, status.Reason = &deployed, reported.reason
			}
			if known && entry.Active {
				status = withVectors(status, wish)
				if w.tracesOf(wish).hadRelease() {
					status.Defaults, status.Network = wish.defaults, w.networkStatus(wish)
				}
			} else if last := w.lastStatus(delivery); status.Created {
				status.Index, status.Defaults, status.Network = last.Index, last.Defaults, last.Network
			}
			clusters = append(clusters, status)
		}
	}
	return clusters
}

// withHeldRemovals adds the ids of old Valds. The cluster of such a Vald can have left the spec.
func (w world) withHeldRemovals(clusters []valdv1.ClusterStatus, removals []heldVald) []valdv1.ClusterStatus {
	for _, held := range removals {
		at := slices.IndexFunc(clusters, func(one valdv1.ClusterStatus) bool { return one.Name == held.delivery.Cluster })
		if at < 0 {
			last := w.lastStatus(held.delivery)
			last.Name, last.ProviderConfig, last.Active = held.delivery.Cluster, held.delivery.ProviderConfig, false
			at, clusters = len(clusters), append(clusters, last)
		}
		clusters[at].HeldChange = held.id
	}
	return clusters
}

// withVectors adds whether the Vald of a cluster serves, and how it stores its vectors.
func withVectors(status valdv1.ClusterStatus, of wish) valdv1.ClusterStatus {
	status.HeldChange, status.ServingAgents, status.Volume = of.held.id, of.health.Served, of.volume().Size
	if of.change.From != nil {
		status.Index = new(of.change.From.Index())
	}
	if status.Created && of.health.State.Known() {
		status.Ready = new(of.health.State.Ready())
	}
	return status
}
