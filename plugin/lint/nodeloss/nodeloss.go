// Package nodeloss finds the settings with which a distributed Chroma does not survive the loss of one Node.
package nodeloss

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// longestToleration still lets requests work again within two minutes, in seconds.
const longestToleration = 30

// Findings names each such setting of a spec with the profile Production.
func Findings(spec chroma.ChromaSpec) (found []finding.Finding) {
	of := ptr.Deref(spec.Distributed, chroma.Distributed{})
	version, _ := distributed.Version(of.Version)
	values, _ := chart.Derive("", "", of, version) // The function objects to a wrong spec.
	add := func(detail string) {
		found = append(found, finding.Finding{Reason: finding.DependsOnOneNode, Detail: detail})
	}
	for _, component := range version.Components {
		// Requests do not need the garbage collector, the work queue and the fn-consumer.
		if desired := values.Components[component.Name]; desired.Replicas > 0 &&
			(component.Scales || component.Name == chart.SysDB) {
			for _, risk := range risks(component, desired) {
				add("spec.distributed." + component.Name + "." + risk)
			}
		}
	}
	if spec.Gateway != nil && spec.Gateway.ReplicasOrDefault() == 1 {
		add("spec.gateway.replicas is 1: set at least 2.")
	}
	return found
}

// risks of a component. Each begins with its field.
func risks(component chart.Component, desired chart.ComponentValues) (found []string) {
	own := ptr.Deref(desired.Specified, chroma.Component{})
	affinity := ptr.Deref(own.Affinity, corev1.Affinity{})
	if own.NodeSelector[corev1.LabelHostname] != "" {
		found = append(found, "nodeSelector names one Node: select several.")
	}
	if namesOneNode(ptr.Deref(affinity.NodeAffinity, corev1.NodeAffinity{})) {
		found = append(found, "affinity.nodeAffinity names one Node: select several.")
	}
	switch {
	case component.Kind == chart.Deployment:
		at := workload.TolerationOf(corev1.TaintNodeUnreachable, own.Tolerations)
		if at >= 0 && ptr.Deref(own.Tolerations[at].TolerationSeconds, longestToleration+1) > longestToleration {
			found = append(found, fmt.Sprintf("tolerations[%d] keeps a Pod on a lost Node: name only your own taints.", at))
		}
	case desired.Replicas == 1:
		found = append(found, "replicas is 1: set at least 2, with a required podAntiAffinity.")
	case !keepsApart(ptr.Deref(affinity.PodAntiAffinity, corev1.PodAntiAffinity{}), component):
		found = append(found, "affinity lets all replicas share a Node: require a podAntiAffinity for the label app: "+
			component.Workload+", with the topologyKey "+corev1.LabelHostname+".")
	}
	return found
}

// keepsApart says whether two replicas cannot share a Node. The profile only prefers that, so a drain can gather them.
func keepsApart(rules corev1.PodAntiAffinity, component chart.Component) bool {
	pod := labels.Set{chart.LabelApp: component.Workload, chart.LabelMemberType: component.MemberType}
	return slices.ContainsFunc(rules.RequiredDuringSchedulingIgnoredDuringExecution, func(t corev1.PodAffinityTerm) bool {
		selector, err := metav1.LabelSelectorAsSelector(t.LabelSelector)
		return err == nil && selector.Matches(pod)
	})
}

func namesOneNode(rules corev1.NodeAffinity) bool {
	var names []string
	required := ptr.Deref(rules.RequiredDuringSchedulingIgnoredDuringExecution, corev1.NodeSelector{})
	for _, term := range required.NodeSelectorTerms {
		all := slices.Concat(term.MatchExpressions, term.MatchFields)
		at := slices.IndexFunc(all, func(r corev1.NodeSelectorRequirement) bool {
			return r.Operator == corev1.NodeSelectorOpIn && (r.Key == corev1.LabelHostname || r.Key == metav1.ObjectNameField)
		})
		if at < 0 {
			return false
		}
		names = append(names, all[at].Values...)
	}
	return len(slices.Compact(names)) == 1
}
