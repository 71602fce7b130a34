package distributed

import (
	"cmp"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/feature/network"
	"github.com/function-chroma/function-chroma/function/shared/audience"
	parts "github.com/function-chroma/function-chroma/function/shared/workload"
)

// network says who may connect to the frontends. Their Service always has the type ClusterIP.
func (w world) network(door gateway.Gateway) network.Network {
	spec, pods := w.chroma.Spec, w.pods[askPods(chart.Frontend)]
	wanted := network.Network{
		Name: w.Name, Namespace: w.Namespace, Remembered: w.chroma.Status.Network, Gateway: door.PodLabels(),
		Server:        labels.Merge(spec.PodMetadata.OrEmpty().LabelSet(), parts.Labels(w.Name)),
		AllowFrom:     w.allowFrom(),
		Tokens:        spec.Access.RequiresTokens() && w.frontendsRequireTokens(),
		OpenByDefault: w.openByDefault(), Exposed: w.followsChart(),
	}
	wanted.Server[chart.LabelApp] = chart.FrontendWorkload
	if len(pods) > 0 {
		wanted.Running = pods[0].Labels
	}
	if spec.Backup != nil {
		wanted.Backups = network.AsClients
	}
	return wanted
}

// frontendsRequireTokens is false until the rollout of the first tokens has ended. A later rollout must not close the frontends again.
func (w world) frontendsRequireTokens() bool {
	frontend, exists := w.workloads[chart.Frontend]
	wasClosed := slices.Contains(
		[]v1alpha1.Audience{v1alpha1.AudienceNamespace, v1alpha1.AudienceOtherPolicies, v1alpha1.AudienceAllowFrom},
		ptr.Deref(w.chroma.Status.Network, v1alpha1.NetworkStatus{}).Audience,
	)
	return w.servedAccess().RequiresTokens() && (!exists || !wasClosed || frontend.updated())
}

func (w world) allowFrom() []networkingv1.NetworkPolicyPeer {
	return ptr.Deref(w.chroma.Spec.Access, v1alpha1.Access{}).AllowFrom
}

// openByDefault has the ServiceAccount as its witness, which is the first object of a distributed Chroma. The database says nothing:
// it also has data when a closed Chroma is created again.
func (w world) openByDefault() bool {
	account := cmp.Or(w.Observed[namespaceRole()], w.Required[askName(namespaceRole())].Object())
	return audience.OpenByDefault(audience.Traces{Stored: w.chroma.Status.Network, Witness: account, Existed: w.started()})
}

// networkStatus is unchanged while the NetworkPolicy is.
func (s system) networkStatus(c course) *v1alpha1.NetworkStatus {
	if !s.changesFrontDoor(c) {
		return s.chroma.Status.Network
	}
	return s.door.network.Status()
}

// awaitsPolicy says whether a workload would start the first frontends without tokens, or the first at all, before their NetworkPolicy exists.
func (s system) awaitsPolicy(wanted chart.Object) bool {
	_, exists := s.workloads[chart.Frontend]
	opens := s.servedAccess().RequiresTokens() && !s.chroma.Spec.Access.RequiresTokens()
	return wanted.Component == chart.Frontend && wanted.UserHash != "" && s.door.network.Pending() && (!exists || opens)
}
