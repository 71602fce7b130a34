package replace

import (
	"context"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// ProofOfLoss is a sentence that says why no server can start on a volume any more. Empty: only a user can say so.
func (v Volume) ProofOfLoss(ctx context.Context, client *cluster.Client) (string, error) {
	switch {
	case v.PVC == nil:
		return "The PVC is gone.", nil
	case live.Text(v.PVC, "status", "phase") == string(corev1.ClaimLost):
		return "PVC " + v.PVC.GetName() + " has the phase Lost.", nil
	case v.PV == nil:
		return "", nil
	}
	affinity := reconcile.Convert[corev1.PersistentVolume](v.PV.Object).Spec.NodeAffinity
	if affinity == nil || affinity.Required == nil || !isLocal(affinity.Required) {
		return "", nil
	}
	all, err := client.List(ctx, cluster.Node(), "", "")
	if err != nil || hasNode(affinity.Required, all) {
		return "", err
	}
	return "Each Node that can use the volume of PVC " + v.PVC.GetName() + " is deleted or out of service.", nil
}

// nodeKey matches the keys that name one Node. Drivers of local disks have their own, like topology.topolvm.io/node.
var nodeKey = regexp.MustCompile(`(?i)^metadata\.name$|(^|[./])(hostname|node(-?name|-?id)?)$`)

// isLocal says whether a volume ends with its Nodes. The disk of a zone waits for the next Node.
func isLocal(required *corev1.NodeSelector) bool {
	namesNode := func(r corev1.NodeSelectorRequirement) bool {
		return r.Operator == corev1.NodeSelectorOpIn && nodeKey.MatchString(r.Key)
	}
	return !slices.ContainsFunc(required.NodeSelectorTerms, func(term corev1.NodeSelectorTerm) bool {
		return !slices.ContainsFunc(slices.Concat(term.MatchFields, term.MatchExpressions), namesNode)
	})
}

// hasNode says whether a Node can use a volume, now or when it is ready again.
func hasNode(required *corev1.NodeSelector, all []*unstructured.Unstructured) bool {
	return slices.ContainsFunc(all, func(node *unstructured.Unstructured) bool {
		matches, err := nodeaffinity.NewLazyErrorNodeSelector(required).Match(reconcile.Convert[corev1.Node](node.Object))
		answer := reconcile.Found{Answered: true, Objects: []*unstructured.Unstructured{node}}
		return err != nil || matches && nodes.StateIn(answer, node.GetName()) != nodes.ShutDown
	})
}
