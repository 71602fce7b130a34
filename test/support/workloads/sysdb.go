package workloads

import (
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

const (
	// ActorSysDB writes the MemberLists.
	ActorSysDB = "sysdb"
	// sysDBInterval is how often the sysdb looks at its members.
	sysDBInterval = 100 * time.Millisecond
)

func kindMemberList() schema.GroupVersionKind { return store.Kind("chroma.cluster/v1", "MemberList") }

// LoseLeader takes the lease from the sysdb that leads in a namespace. It campaigns only at its start. So nobody writes the
// MemberLists until another Pod of the sysdb is ready.
func (w *Workloads) LoseLeader(namespace string) {
	for _, pod := range w.PodsOf(namespace, "sysdb") {
		w.leaderless[pod.GetUID()] = true
	}
}

// listMembers writes the ready Pods of each member type into their MemberList, as long as a sysdb leads. Its PUT has nothing
// but the members, so that labels, annotations, owners and finalizers vanish.
func (w *Workloads) listMembers(key store.Key) {
	leads := false
	for _, pod := range w.PodsOf(key.Namespace, "sysdb") {
		leads = leads || ready(pod) && !w.leaderless[pod.GetUID()]
	}
	if !leads {
		return
	}
	for _, list := range w.cluster.Store().List(kindMemberList(), key.Namespace) {
		members := []any{}
		for _, pod := range w.cluster.Store().List(kindPod(), key.Namespace) {
			if pod.GetLabels()["member-type"]+"-memberlist" == list.GetName() && ready(pod) {
				members = append(members, map[string]any{
					"member_id": pod.GetName(), "member_ip": untyped.Text(pod, "status", "podIP"), "member_node_name": untyped.Text(pod, "spec", "nodeName"),
				})
			}
		}
		if untyped.Same(members, untyped.At[any](list, "spec", "members")) {
			continue
		}
		written := store.KeyOf(list).Object(map[string]any{"spec": map[string]any{"members": members}})
		written.SetResourceVersion(list.GetResourceVersion())
		_, _ = w.cluster.Store().Update(written, store.Options{Actor: ActorSysDB, Manager: "coordinator"})
	}
}
