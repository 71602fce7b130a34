package live

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/live/valdprobe"
)

// Vald returns the basis of a decision about the ValdOperatorRelease that an argument names.
func Vald(ctx context.Context, f factory.Factory, argument string) (*cluster.Client, *View, error) {
	name, err := target.Vald(argument)
	if err != nil {
		return nil, nil, err
	}
	client, namespace, err := f.ClientAndNamespace()
	if err != nil {
		return nil, nil, err
	}
	object, err := client.Get(ctx, cluster.ValdOperatorRelease(), namespace, name)
	if err != nil {
		return nil, nil, err
	}
	v, err := Basis(ctx, client, object, f.Now())
	return client, v, err
}

// Either returns the basis of a decision about the Chroma or the ValdOperatorRelease that an argument names.
func Either(ctx context.Context, f factory.Factory, argument string) (*cluster.Client, *View, error) {
	if target.IsVald(argument) {
		return Vald(ctx, f, argument)
	}
	return Chroma(ctx, f, argument)
}

// ValdStatus decodes the status of a ValdOperatorRelease, from the cluster or from an Answer.
func ValdStatus(status any) (out valdv1.ValdOperatorReleaseStatus) {
	_ = convert(status, &out) // The API server has checked the types.
	return out
}

// HeldChanges returns the ids of all held changes, as the annotation that allows them has them.
func HeldChanges(status valdv1.ValdOperatorReleaseStatus) string {
	var ids []string
	for _, one := range status.Clusters {
		if one.HeldChange != "" {
			ids = append(ids, one.HeldChange)
		}
	}
	return strings.Join(ids, ",")
}

// RemoteValds returns the clusters to which an Object has delivered a ValdRelease. The plugin has no credentials for them.
func (v *View) RemoteValds() (clusters []string) {
	for _, one := range ValdStatus(v.Object.Object["status"]).Clusters {
		if one.Created && one.ProviderConfig != "" {
			clusters = append(clusters, one.Name)
		}
	}
	return clusters
}

// LocalVald returns the Vald in this cluster, or nil. Only one can run in a namespace: the one with Pods. The error is about the Pods.
func (v *View) LocalVald(ctx context.Context, client *cluster.Client) (found *valdprobe.Vald, err error) {
	for _, release := range v.Objects() {
		if release.GetKind() != valdv1.KindValdRelease || found != nil && len(found.Pods) > 0 {
			continue
		}
		found = &valdprobe.Vald{Values: values.Of(release.Object)}
		found.Pods, err = v.ask(ctx, client, cluster.Pod(), v.Namespace(), "", values.LabelName+"="+values.ChartName)
		found.Pods = slices.DeleteFunc(found.Pods, func(pod *unstructured.Unstructured) bool {
			return pod.GetLabels()[values.LabelInstance] != release.GetName() || Text(pod, "status", "phase") == string(corev1.PodSucceeded)
		})
	}
	return found, err
}

// LostIndex reports the agents of the local Vald that have restarted without their index.
func (v *View) LostIndex(
	ctx context.Context, client *cluster.Client, local *valdprobe.Vald, agents []valdprobe.Agent,
) finding.Finding {
	past := valdprobe.Past{
		Name: v.Name(), Status: ValdStatus(v.Object.Object["status"]), Annotations: v.Object.GetAnnotations(), Now: v.Now,
	}
	// The other signs of a restart work without the PVCs.
	past.PVCs, _ = v.ask(ctx, client, cluster.PersistentVolumeClaim(), v.Namespace(), "",
		values.LabelApp+"="+local.Values.Agents().Name)
	return local.LostIndex(ctx, client, agents, past).With(finding.Facts{"namespace": v.Namespace()})
}
