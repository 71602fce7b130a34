package live

import (
	"context"
	"strings"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/plugin/cluster"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/target"
)

// Vald returns the view of the ValdOperatorRelease that an argument names, with the answer of the function.
func Vald(ctx context.Context, f factory.Factory, argument string) (*cluster.Client, *View, error) {
	name, err := target.Vald(argument)
	if err != nil {
		return nil, nil, err
	}
	client, namespace, err := f.ClientAndNamespace()
	if err != nil {
		return nil, nil, err
	}
	v, err := Glance(ctx, client, cluster.ValdOperatorRelease(), namespace, name, f.Now())
	return client, v, err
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
