package scenarios

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

var kindSecret = corev1.SchemeGroupVersion.WithKind("Secret")

func (r *run) switchAccess(*choice) bool {
	of := &chroma.Chroma{}
	if !r.spec.Spec.Access.RequiresTokens() {
		withAccess(of)
	} else if r.hadClients {
		of.Spec.Access = &chroma.Access{AllowAnonymous: true}
	}
	r.spec.Spec.Access = of.Spec.Access
	return r.applySpec()
}

// switchSecret deletes the tokens of the clients, or creates them again.
func (r *run) switchSecret(*choice) bool {
	if r.Get(kindSecret, namespace, tokensSecret) != nil {
		return r.Delete(kindSecret, namespace, tokensSecret, metav1.DeletePropagationBackground) == nil
	}
	return r.createSecret()
}

func (r *run) createSecret() bool {
	return r.Apply(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": tokensSecret, "namespace": namespace},
	}}) == nil
}

func (r *run) lacksSecret() bool {
	return r.spec.Spec.Access != nil && r.spec.Spec.Access.TokensSecret.Name != "" && r.Get(kindSecret, namespace, tokensSecret) == nil
}

// controlAccess of a server, or open it. The agent works again.
func (r *run) controlAccess(c *choice) bool {
	r.SetImageFault(agentImage, simulator.ImageFault{})
	r.setAgent("Enabled")
	return r.switchAccess(c)
}

// needsRestart tells whether Crossplane has lost the Pod, or the server has no agent, and only a restart tries the agent again.
func (r *run) needsRestart() bool {
	return r.because(finding.ServerReady) == finding.PVCInUse || r.because(finding.UpgradeBlocked) == finding.AccessNeedsAgent &&
		strings.Contains(r.message(finding.UpgradeBlocked), "The next restart")
}

// checkAccess is rule 13: with spec.access, no new server is open to everyone. Without it, the first server has its NetworkPolicy.
func (o *oracle) checkAccess(c store.Change) {
	o.checkStaysClosed(decode[corev1.Pod](o.w.t, c.After))
	if seen := o.seen.read(); seen.chroma.Spec.Access.RequiresTokens() && seen.pod.pod == "" && !protected(decode[corev1.Pod](o.w.t, c.After)) {
		o.violatef(ruleAccess, "Pod %s is open to everyone", c.After.GetUID())
	}
	seen := o.seen.read()
	status, lacksPolicy := seen.chroma.Status, o.seen.request.GetObserved().GetResources()[chroma.RoleNetworkPolicy] == nil
	isFirst := status.Image == "" && seen.pod.pod == "" && status.Network != nil && !status.Network.OpenByDefault
	if isFirst && lacksPolicy && seen.chroma.Spec.Access == nil && seen.chroma.Spec.Service == nil {
		o.violatef(ruleAccess, "Pod %s starts before its NetworkPolicy", c.After.GetUID())
	}
}
