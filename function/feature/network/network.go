// Package network composes the NetworkPolicy of a Chroma for the audience that package audience decides.
//
// The policy for spec.access.allowFrom is the user's own choice, and adds to other policies. A default policy gives its rules only
// to Pods that no other policy selects. If others select all Pods, it stays without rules. It then admits nobody, and still keeps
// the Pods closed when those policies are deleted, which Crossplane notices only at its next reconciliation.
package network

import (
	"errors"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	applynetworkingv1 "k8s.io/client-go/applyconfigurations/networking/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/audience"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Backups says how the Pods of backups read the data.
type Backups int

// The ways of backups.
const (
	NoBackups Backups = iota
	// OwnPort is the agent's port for backups.
	OwnPort
	// AsClients means the port for clients.
	AsClients
)

// A Network is what the spec says about who may connect, and after Observe also what exists.
type Network struct {
	audience.Input

	Name, Namespace string
	Backups         Backups
	// Server has the labels that the function gives the server's Pods, and Running those of such a Pod. Running is nil without a Pod.
	Server, Running labels.Set
	// Gateway has the labels of the gateway's Pods. It is nil unless the gateway may run.
	Gateway labels.Set
	// Remembered is the status of the last reconciliation. It can be nil.
	Remembered *chroma.NetworkStatus

	// policy is the observed one. It is nil during its deletion.
	policy *networkingv1.NetworkPolicy
	// desired is nil if no policy is wanted.
	desired *applynetworkingv1.NetworkPolicyApplyConfiguration
	// onServer and onGateway are the other policies that select these Pods. They are known only for a default policy.
	onServer, onGateway []string
	// nameTaken says that one of the other policies has the name of ours.
	nameTaken bool
}

// Observe returns the network with the policies that exist.
func (n Network) Observe(state protocol.State) (Network, error) {
	var ownErr error
	own := state.Observed[chroma.RoleNetworkPolicy]
	if own != nil && own.GetDeletionTimestamp() == nil {
		ownErr = reconcile.DecodeOptional(own, &n.policy)
	}
	if len(n.AllowFrom) > 0 && n.policy != nil {
		n.OpenByDefault = false // The manifest has named the clients.
	}
	var othersErr error
	if n.hasDefaultPolicy() {
		n, othersErr = n.withOtherPolicies(state)
	}
	n.desired = n.manifest()
	return n, errors.Join(ownErr, othersErr)
}

func (n Network) withOtherPolicies(state protocol.State) (Network, error) {
	others, err := reconcile.DecodeAll[networkingv1.NetworkPolicy](state.Names[reconcile.AskPolicies].Objects)
	hasOurName := func(policy networkingv1.NetworkPolicy) bool { return policy.Name == chroma.NetworkPolicyName(n.Name) }
	others = slices.DeleteFunc(others, func(policy networkingv1.NetworkPolicy) bool {
		return hasOurName(policy) && (state.Observed[chroma.RoleNetworkPolicy] != nil || state.Owner.Marks(&policy))
	})
	n.nameTaken = slices.ContainsFunc(others, hasOurName)
	if n.Gateway != nil {
		n.onGateway = audience.Selecting(others, n.Gateway)
	}
	n.onServer = audience.Selecting(others, labels.Merge(n.Server, n.Running))
	if n.Running == nil {
		n.onServer = append(n.onServer, n.selectedLastPod(others)...)
	}
	return n, err
}

// selectedLastPod returns the policies that are likely to select the next Pod too. They may use a label that a webhook adds.
func (n Network) selectedLastPod(others []networkingv1.NetworkPolicy) (names []string) {
	remembered := ptr.Deref(n.Remembered, chroma.NetworkStatus{}).OtherPolicies
	for _, policy := range others {
		if slices.Contains(remembered, policy.Name) && !slices.Contains(n.onGateway, policy.Name) {
			names = append(names, policy.Name)
		}
	}
	return names
}

// hasDefaultPolicy says whether the function wants a policy that the manifest has not asked for.
//
// With tokens, this policy only closes the port for backups, and has to admit everyone to the others. That could widen policies
// of kinds that the function cannot read, like those of Cilium. So an upgrade never adds it to a Chroma.
func (n Network) hasDefaultPolicy() bool {
	intended := audience.Intended(n.Input)
	return intended == chroma.AudienceNamespace || intended == chroma.AudienceTokens && n.Backups == OwnPort && !n.OpenByDefault
}

// unselected returns the components whose Pods no other policy selects.
func (n Network) unselected() (components []string) {
	if len(n.onServer) == 0 {
		components = append(components, workload.ComponentServer)
	}
	if n.Gateway != nil && len(n.onGateway) == 0 {
		components = append(components, chroma.ComponentGateway)
	}
	return components
}

// manifest returns the desired policy, or nil.
func (n Network) manifest() *applynetworkingv1.NetworkPolicyApplyConfiguration {
	if len(n.AllowFrom) == 0 {
		return n.defaultPolicy()
	}
	policy := access.OpenPolicy(n.Name, n.Namespace)
	if audience.Intended(n.Input) == chroma.AudienceAllowFrom {
		policy = access.NetworkPolicy(n.Name, n.Namespace, n.AllowFrom)
		if n.Backups == AsClients {
			access.AdmitBackups(policy, n.Name)
		}
	}
	if n.Gateway != nil {
		policy = gateway.CoverGateway(policy)
	}
	return policy
}

// defaultPolicy returns the policy of a manifest without allowFrom, or nil.
func (n Network) defaultPolicy() *applynetworkingv1.NetworkPolicyApplyConfiguration {
	switch free := n.unselected(); {
	case !n.hasDefaultPolicy():
		return nil
	case n.Tokens && len(n.onServer) == 0 && !n.nameTaken:
		return access.OpenPolicy(n.Name, n.Namespace)
	case n.Tokens:
		return nil
	case len(free) > 0:
		return access.NamespacePolicy(n.Name, n.Namespace, free...)
	case n.nameTaken: // The user's policy does the job, so its name is no conflict.
		return nil
	case n.Gateway != nil:
		return access.ClosedPolicy(n.Name, n.Namespace, workload.ComponentServer, chroma.ComponentGateway)
	}
	return access.ClosedPolicy(n.Name, n.Namespace, workload.ComponentServer)
}

// Table declares the NetworkPolicy.
func (n Network) Table() feature.Table {
	return feature.Table{{
		Role: chroma.RoleNetworkPolicy, APIVersion: networkingv1.SchemeGroupVersion.String(), Kind: "NetworkPolicy",
		Name: chroma.NetworkPolicyName(n.Name), Wanted: n.desired != nil, Refusal: finding.NetworkPolicyRefused,
	}}
}

// Contents identifies the desired policy. After a refusal, other content is tried at once.
func (n Network) Contents() map[string]string {
	if n.desired == nil {
		return nil
	}
	return map[string]string{chroma.RoleNetworkPolicy: protocol.Hash(n.desired)}
}

// Questions returns what Crossplane must answer before each decision. A Chroma that is open by default has no questions.
func (n Network) Questions(state protocol.State) map[string]reconcile.Requirement {
	table := n.Table()
	table[0].Wanted = table[0].Wanted || n.hasDefaultPolicy() // A question that depends on the other policies would cost another call.
	questions := table.NameQuestions(state, n.Namespace)
	if n.hasDefaultPolicy() {
		questions[reconcile.AskPolicies] = reconcile.Requirement{
			APIVersion: networkingv1.SchemeGroupVersion.String(), Kind: "NetworkPolicy", Namespace: n.Namespace,
		}
	}
	return questions
}

// Resource says what becomes of the NetworkPolicy.
func (n Network) Resource() protocol.Resource {
	if n.desired == nil {
		return protocol.Resource{Role: chroma.RoleNetworkPolicy, Policy: protocol.Delete}
	}
	return protocol.Applied(chroma.RoleNetworkPolicy, n.desired)
}

// CoversGateway says whether the desired policy selects the Pods of the gateway, which must then wait for it.
func (n Network) CoversGateway() bool {
	return n.Gateway != nil && n.desired != nil && gateway.CoversGateway(reconcile.Convert[networkingv1.NetworkPolicy](n.desired))
}

// Pending says whether a server would now be open to clients that the desired policy keeps out.
func (n Network) Pending() bool {
	intended := audience.Intended(n.Input)
	restricts := intended == chroma.AudienceAllowFrom || intended == chroma.AudienceNamespace && len(n.unselected()) > 0
	return restricts && (n.policy == nil || access.IsOpen(n.policy))
}

// Awaited says that a server waits until its policy is no longer pending.
func Awaited() finding.Finding {
	return finding.Finding{Reason: finding.Observing, Detail: "The NetworkPolicy must exist before the next server starts."}
}

// Status says who can connect now.
func (n Network) Status() *chroma.NetworkStatus {
	others := slices.Compact(slices.Sorted(slices.Values(slices.Concat(n.onServer, n.onGateway))))
	status := &chroma.NetworkStatus{Audience: audience.Intended(n.Input), OpenByDefault: n.OpenByDefault, OtherPolicies: others}
	onEntrance := n.onServer
	if n.Gateway != nil {
		onEntrance = n.onGateway
	}
	switch {
	case n.Pending():
		status.Audience = chroma.AudiencePending
	case status.Audience == chroma.AudienceNamespace && len(onEntrance) > 0:
		status.Audience = chroma.AudienceOtherPolicies
	}
	return status
}
