package values

import (
	applyrbacv1 "k8s.io/client-go/applyconfigurations/rbac/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// The ClusterRole of the chart lets the discoverer create Jobs in each namespace, and reach each kubelet.

const (
	discovererRole    = "discoverer.clusterRole"
	discovererBinding = "discoverer.clusterRoleBinding"
)

// HasUsualRole says whether the discoverer has the role and the binding that the Vald Operator computes, so no user has chosen them.
func (v Values) HasUsualRole(namespace string) bool {
	isUsual := func(path string) bool {
		fields, _ := v.At(path).(map[string]any)
		return Values(fields).Equal(Values{"name": namespace})
	}
	return isUsual(discovererRole) && isUsual(discovererBinding)
}

// HasNarrowRole says whether the discoverer has the role of WithNarrowRole.
func (v Values) HasNarrowRole() bool {
	return v.Text(discovererRole+".name", "") == valdv1.DiscovererRole
}

// WithNarrowRole returns values whose discoverer can only read. The binding gets another name, because Kubernetes cannot change its role.
func (v Values) WithNarrowRole(namespace string) Values {
	return v.With(discovererRole, map[string]any{"enabled": false, "name": valdv1.DiscovererRole}).
		With(discovererBinding+".name", valdv1.DiscovererRole+":"+namespace)
}

// NarrowRole is for other clusters. The installation has the same role. The metrics API offers no watch.
func NarrowRole() *applyrbacv1.ClusterRoleApplyConfiguration {
	read := func(group string, verbs ...string) *applyrbacv1.PolicyRuleApplyConfiguration {
		return applyrbacv1.PolicyRule().WithAPIGroups(group).WithResources("nodes", "pods").WithVerbs(verbs...)
	}
	return applyrbacv1.ClusterRole(valdv1.DiscovererRole).WithRules(read("", "get", "list", "watch"), read("metrics.k8s.io", "get", "list"))
}
