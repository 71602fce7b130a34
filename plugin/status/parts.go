package status

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/vald"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

func pvcOf(v *live.View) *v1.PVC {
	status := v.Chroma.Status
	out := &v1.PVC{
		Name: chroma.PVCName(v.Name()), UID: status.PVCUID, Policy: cmp.Or(string(v.Chroma.Spec.PVCDeletionPolicy), string(chroma.PVCRetain)),
		PolicyInEffect: string(status.PVCDeletionPolicy),
	}
	switch {
	case v.PVCError != nil:
		out.Unreadable = v.PVCError.Error()
		return out
	case v.PVC == nil && status.PVCUID == "":
		return nil
	case v.PVC == nil:
		out.Missing = true
		return out
	}
	out.UID, out.Deleting = string(v.PVC.GetUID()), v.PVC.GetDeletionTimestamp() != nil
	out.Phase, out.StorageClass = live.Text(v.PVC, "status", "phase"), live.Text(v.PVC, "spec", "storageClassName")
	out.Requested, out.Capacity = live.Text(v.PVC, "spec", "resources", "requests", "storage"), live.Text(v.PVC, "status", "capacity", "storage")
	return out
}

func podOf(object *unstructured.Unstructured) (*v1.Pod, string) {
	pod := &corev1.Pod{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, pod); err != nil {
		return &v1.Pod{Name: object.GetName()}, ""
	}
	out := &v1.Pod{
		Name: pod.Name, Node: pod.Spec.NodeName, Phase: string(pod.Status.Phase), Created: live.Timestamp(pod.CreationTimestamp.Time),
		Deleting: pod.DeletionTimestamp != nil, Ready: live.IsServing(object),
	}
	for _, container := range pod.Status.ContainerStatuses {
		if ended := protocol.Terminated(container); container.Name != objects.Container && ended != nil && ended.ExitCode == 0 {
			continue // The agent ends to report a changed status of the volume.
		}
		out.Restarts += int64(container.RestartCount)
		switch {
		case container.State.Waiting != nil:
			out.State = container.State.Waiting.Reason
		case container.State.Terminated != nil:
			out.State = container.State.Terminated.Reason
		}
	}
	if len(pod.Spec.Containers) == 0 {
		return out, ""
	}
	return out, pod.Spec.Containers[0].Image
}

// versionOf a distributed Chroma. A version that the plugin does not know has the components of the newest one.
func versionOf(of *chroma.Chroma) chart.Version {
	wanted := of.Spec.Distributed.Version
	if known, found := distributed.Version(wanted); found {
		return known
	}
	versions := distributed.Versions()
	unknown := versions[len(versions)-1]
	unknown.Commit = wanted
	return unknown
}

// componentsOf a distributed Chroma in the order in which they start.
func componentsOf(of *chroma.Chroma, version chart.Version) []v1.Component {
	components := slices.SortedFunc(slices.Values(version.Components), func(a, b chart.Component) int {
		return cmp.Or(cmp.Compare(a.Tier, b.Tier), cmp.Compare(a.Name, b.Name))
	})
	out := make([]v1.Component, 0, len(components))
	for _, component := range components {
		for _, status := range of.Status.Components {
			if isStatusOf(status, component) {
				out = append(out, v1.Component{
					Name: component.Name, Tier: tierName(component.Tier), Wanted: status.Replicas, Ready: status.Ready, Members: status.Members,
				})
			}
		}
	}
	return out
}

// tierName in the output.
func tierName(tier chart.Tier) string {
	return map[chart.Tier]string{
		chart.TierFoundation: "foundation", chart.TierMigration: "migration", chart.TierSysDB: "sysdb", chart.TierLog: "log",
		chart.TierWorkers: "workers", chart.TierFrontend: "frontend",
	}[tier]
}

func clustersOf(v *live.View) []v1.Cluster {
	release := &valdv1.ValdOperatorRelease{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(v.Object.Object, release); err != nil {
		return nil
	}
	vald.FillIDs(release)
	known := map[string]valdv1.ClusterStatus{}
	for _, cluster := range release.Status.Clusters {
		known[cluster.Name] = cluster
	}
	old := release.Status.OldDeliveries
	switching := len(old) > 0
	var out []v1.Cluster
	for _, entry := range release.Spec.Infrastructure {
		for _, cluster := range entry.Clusters {
			status := known[cluster.Name]
			delivery := valdv1.Delivery{Cluster: cluster.Name, ProviderConfig: status.ProviderConfig}
			at := slices.Index(old, delivery)
			if at >= 0 {
				old = slices.Delete(old, at, at+1)
			}
			out = append(out, v1.Cluster{
				Role: entry.Role, Name: cluster.Name, ID: cluster.ID, Active: entry.Active, Old: at >= 0, Release: releaseOf(v, delivery, switching),
				Deployed: status.Deployed, Reason: status.Reason, Agents: status.Agents, CPU: status.CPU, Memory: status.Memory, Volume: status.Volume,
				Ready: status.Ready, HeldChange: status.HeldChange,
			})
		}
	}
	for _, delivery := range old {
		out = append(out, v1.Cluster{Name: delivery.Cluster, ID: cmp.Or(delivery.ProviderConfig, "-"), Old: true, Release: releaseOf(v, delivery, switching)})
	}
	return out
}

// releaseOf a delivery: its ValdRelease, or the Object that creates the ValdRelease in another cluster.
func releaseOf(v *live.View, of valdv1.Delivery, switching bool) string {
	for _, object := range v.Observed {
		name := live.Text(object, "spec", "forProvider", "manifest", "metadata", "name")
		if object.GetKind() == valdv1.KindValdRelease {
			name = object.GetName()
		}
		if name == vald.ReleaseName(v.Namespace(), of.Cluster) && delivers(live.Text(object, "spec", "providerConfigRef", "name"), of, switching) {
			return object.GetKind() + " " + object.GetName()
		}
	}
	return ""
}

// resourcesOf the object are composed. A distributed Chroma has some sixty, which only --verbose reads.
func resourcesOf(v *live.View) []v1.Resource {
	out := make([]v1.Resource, 0, len(v.Observed))
	for _, role := range slices.Sorted(maps.Keys(v.Observed)) {
		object := v.Observed[role]
		out = append(out, v1.Resource{Role: role, Object: object.GetKind() + " " + object.GetName(), State: stateOf(object)})
		for _, below := range v.Below(object) {
			out = append(out, v1.Resource{Role: role, Object: below.GetKind() + " " + below.GetName(), State: stateOf(below)})
		}
	}
	return out
}

func stateOf(object *unstructured.Unstructured) string {
	ready := live.ConditionOf(object, "Ready")
	switch {
	case object.GetDeletionTimestamp() != nil:
		return "being deleted"
	case ready.Status == statusTrue:
		return "ready"
	case ready.Status != "":
		return strings.TrimSuffix("not ready: "+ready.Reason, ": ")
	}
	return cmp.Or(live.Text(object, "status", "phase"), "exists")
}
