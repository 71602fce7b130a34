package job

import (
	"context"
	"io"

	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/job/network"
)

// Endpoint of a Chroma for a Pod in its cluster.
func Endpoint(of *chroma.Chroma) string {
	url := chroma.Endpoint(of.Name, of.Namespace)
	if of.Spec.Mode == chroma.ModeDistributed {
		url = distributed.Endpoint(of.Namespace)
	}
	return access.URL(url, of.Spec.Access)
}

// Reach a Chroma in the namespace of the Job, with its own Secrets. The prefix tells two servers apart.
func (t *Transfer) Reach(prefix string, server *chroma.Chroma) arguments.Chroma {
	return backup.ReachChroma(t.Pod, t.Container, prefix, server.Name, Endpoint(server), server.EffectiveAccess())
}

// WarnOfPolicies that can keep the Job from some addresses.
func (t *Transfer) WarnOfPolicies(ctx context.Context, client *cluster.Client, out io.Writer, addresses ...string) {
	from := network.Job{Namespace: t.Namespace}
	from.Labels = labels.Merge(t.Settings.PodMetadata.OrEmpty().LabelSet(), t.Labels)
	for _, address := range addresses {
		from.Warn(ctx, client, out, address)
	}
}
