package gateway

import (
	"maps"
	"slices"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applypolicyv1 "k8s.io/client-go/applyconfigurations/policy/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The ClusterRole of an installation can be older than the function, and then lacks PodDisruptionBudgets. Crossplane
// never answers a question about such a kind, and the whole reconciliation times out. So the gateway asks for the name
// of its budget last: when the server needs nothing, and the status already says what is missing.
//
// A setting of the installation would be simpler. But users who upgrade only the function would lack it, and get no
// more budgets.

// lacksBudget says whether the PodDisruptionBudget is all that a gateway with clients still needs.
func (d decision) lacksBudget() bool {
	return d.Observed[chroma.RoleGatewayBudget] == nil && d.serves()
}

// asksForBudget says whether this reconciliation asks who has the name of the PodDisruptionBudget.
func (d decision) asksForBudget() bool {
	announcements := []finding.Reason{finding.GatewayBudgetPending, finding.GatewayRefused, finding.NameConflict}
	return d.lacksBudget() && d.server.Settled && slices.Contains(announcements, d.Previous.Reason)
}

// splitBudget returns the rows without that of the PodDisruptionBudget, and this row.
func splitBudget(table feature.Table) (others, budget feature.Table) {
	at := slices.IndexFunc(table, func(row feature.Row) bool { return row.Role == chroma.RoleGatewayBudget })
	return slices.Concat(table[:at], table[at+1:]), table[at : at+1]
}

// planBudget adds the PodDisruptionBudget to a decision, or the question for its name.
func (d decision) planBudget() decision {
	const role = chroma.RoleGatewayBudget
	_, row := splitBudget(d.gateway.Table())
	resource := protocol.Resource{Role: role, Ready: true}
	switch asks := d.asksForBudget(); {
	case !row.Wants(role):
		return d
	case !asks && d.Observed[role] == nil:
		// Crossplane 2.4 still sends the answer of an earlier reconciliation. It can be out of date.
		d.Names = maps.Clone(d.Names)
		delete(d.Names, role)
	case d.gateway.Spec != nil:
		resource.Policy, resource.Manifest = protocol.Apply, Budget(d.gateway.Name, d.gateway.Namespace)
		maps.Copy(d.questions, row.NameQuestions(d.State, d.gateway.Namespace))
	}
	d.resources = append(d.resources, resource)
	return d
}

// Budget lets a drain evict one Pod of the gateway at a time. A Pod that is not ready holds up no drain.
func Budget(name, namespace string) *applypolicyv1.PodDisruptionBudgetApplyConfiguration {
	return applypolicyv1.PodDisruptionBudget(chroma.GatewayName(name), namespace).
		WithLabels(Labels(name)).
		WithSpec(
			applypolicyv1.PodDisruptionBudgetSpec().
				WithSelector(podSelector(name)).
				WithMaxUnavailable(intstr.FromInt32(1)).
				WithUnhealthyPodEvictionPolicy(policyv1.AlwaysAllow),
		)
}
