package job

import (
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/backup"
	"github.com/function-chroma/function-chroma/function/distributed"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// Endpoint of a Chroma for a Pod in its cluster.
func Endpoint(of *chroma.Chroma) string {
	url := chroma.Endpoint(of.Name, of.Namespace)
	if of.Spec.Mode == chroma.ModeDistributed {
		url = distributed.Endpoint(of.Namespace)
	}
	if of.Spec.Access != nil && of.Spec.Access.TLSSecret != nil {
		url = strings.Replace(url, "http:", "https:", 1)
	}
	return url
}

// Reach a Chroma in the namespace of the Job, with its own Secrets. The prefix tells two servers apart.
func (t *Transfer) Reach(prefix string, server *chroma.Chroma) arguments.Chroma {
	return backup.ReachChroma(t.Pod, t.Container, prefix, Endpoint(server), server.Spec.Access)
}
