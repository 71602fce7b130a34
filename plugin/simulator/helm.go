package simulator

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

func kindValdRelease() schema.GroupVersionKind { return store.Kind("vald.vdaas.org/v1", "ValdRelease") }

// deployVald is the Vald Helm Operator: it reports that it has deployed a ValdRelease.
func (c *Cluster) deployVald(key store.Key) {
	live := c.store.Peek(key)
	if live == nil || deleting(live) {
		return
	}
	release := c.draftOf(live, ActorHelm, "helm-operator")
	release.mark(condition{kind: "Deployed", status: statusTrue, reason: "InstallSuccessful"})
	_ = release.updateStatus() // A later change wakes the operator again.
}
