package distributed

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A symptom of a component that may need a restart.
type symptom int

const (
	// unclear: an answer is missing. The incident continues, if there is one.
	unclear symptom = iota
	// healthy: there is no incident.
	healthy
	// ill: a restart helps, if it lasts.
	ill
	// excused: ill for another reason, which a restart does not fix. The incident starts when that reason is gone.
	excused
)

// symptoms returns those of the components that a restart can repair, by component.
func (s system) symptoms() map[string]symptom {
	return map[string]symptom{
		chart.WorkQueue:        s.workQueueSymptom(),
		chart.SysDB:            s.sysdbSymptom(),
		chart.GarbageCollector: s.health.collectorSymptom(),
	}
}

// workQueueSymptom: it is not ready although its storage works.
func (s system) workQueueSymptom() symptom {
	observed, exists := s.workloads[chart.WorkQueue]
	switch {
	case !exists || observed.Status.ReadyReplicas > 0 && observed.Status.ReadyReplicas >= observed.replicas():
		return healthy
	case s.bucket.pending():
		return unclear
	case !s.bucket.works():
		return healthy // Without storage no restart helps, and none that came before counts.
	}
	return ill
}

// sysdbSymptom: a MemberList lacks ready Pods although the sysdb, which writes the lists, is ready.
func (s system) sysdbSymptom() symptom {
	sysdb, exists := s.workloads[chart.SysDB]
	if !exists {
		return healthy
	}
	seen := healthy
	for _, component := range s.layout.Components {
		complete, known := s.listComplete(component)
		switch {
		case !known:
			seen = unclear
		case !complete && sysdb.rolledOut():
			return ill
		case !complete:
			return excused
		}
	}
	return seen
}

// listComplete says whether a component's MemberList has all its ready Pods with their addresses.
func (s system) listComplete(component chart.Component) (complete, known bool) {
	if _, exists := s.workloads[component.Name]; !exists || component.MemberList == "" {
		return true, true
	}
	pods, answered := s.pods[askPods(component.Name)]
	if !answered {
		return false, false
	}
	members, listed := s.members(component)
	for _, pod := range pods {
		// The sysdb finds members by this label. During an update, Pods of a version without the list lack it.
		if pod.Labels[chart.LabelMemberType] != component.MemberType || !podReady(pod) {
			continue
		}
		if !listed {
			return false, false
		}
		// A Pod of a StatefulSet comes back with the same name and another address.
		if address, exists := members[pod.Name]; !exists || address != "" && pod.Status.PodIP != "" && address != pod.Status.PodIP {
			return false, true
		}
	}
	return true, true
}

// members of a component's MemberList: their addresses by the name of the Pod. False: there is no list, or no answer.
func (s system) members(component chart.Component) (map[string]string, bool) {
	list := s.Required[askList(component.Name)].Object()
	if list == nil {
		return nil, false
	}
	entries, _, err := unstructured.NestedSlice(list.Object, "spec", "members")
	if err != nil {
		return nil, false
	}
	members := make(map[string]string, len(entries))
	for _, entry := range entries {
		member, _ := entry.(map[string]any)
		if id, ok := member["member_id"].(string); ok {
			members[id], _ = member["member_ip"].(string)
		}
	}
	return members, true
}

// membersFinding says whether all Pods are in their MemberLists.
func (s system) membersFinding() finding.Finding {
	for _, component := range s.layout.Components {
		if component.MemberList == "" {
			continue
		}
		members, listed := s.members(component)
		complete, known := s.listComplete(component)
		if !listed || len(members) < int(s.workloads[component.Name].replicas()) || known && !complete {
			return finding.New(finding.MembersMissing, nil).On(chart.KindMemberList, component.MemberList)
		}
	}
	return finding.New(finding.MembersListed, nil)
}

// unlistedFinding says that a MemberList lacks a ready Pod, so that other components do not find it. No component needs the
// list of the fn-consumers to become ready.
func (s system) unlistedFinding(component chart.Component) finding.Finding {
	if complete, known := s.listComplete(component); complete || !known || component.Name == chart.FnConsumer {
		return finding.Finding{}
	}
	found := finding.New(finding.ComponentsStarting, nil).On(component.Kind, component.Workload)
	found.Detail = "MemberList " + component.MemberList + " lacks a ready Pod, so other components do not find it."
	if s.repairer.lastRepair(chart.SysDB).failed(s.Now) {
		found.Reason, found.Facts = finding.RolloutStuck, finding.Facts{"deployment": chart.SysDB}
	}
	return found
}
