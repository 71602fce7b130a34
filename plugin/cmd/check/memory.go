package check

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/words"
)

// What Crossplane needs, in bytes.
const (
	mebibyte = 1 << 20
	gibibyte = 1 << 30

	memoryAtRest    = 128 * mebibyte
	memoryPerChroma = mebibyte
	// Crossplane caches each Pod as maps, which are much larger than its JSON.
	memoryPerPod = 40 << 10
	// Crossplane 2.4 caches each Secret twice. This assumes Secrets of 10 KiB.
	memoryPerSecret = 20 << 10
)

// memory of Crossplane. From the first Chroma on, it caches the Pods and Secrets of all namespaces. The result is an
// estimate, so it never fails.
func (c *checker) memory(ctx context.Context, crossplane *appsv1.Deployment) {
	const name = "Memory of Crossplane"
	containers := crossplane.Spec.Template.Spec.Containers
	if len(containers) == 0 || containers[0].Resources.Limits.Memory().IsZero() {
		c.addf(name, passed, "it has no limit")
		return
	}
	limit := containers[0].Resources.Limits.Memory()
	pods, err := c.count(ctx, "/api/v1/pods")
	if err != nil {
		c.addf(name, skipped, "cannot count the Pods of the cluster: %v", err)
		return
	}
	// The Pods alone can be too many, and few users may list all Secrets.
	secrets, secretsErr := c.count(ctx, "/api/v1/secrets")
	// Before the installation, the kind does not exist.
	chromas, _ := c.count(ctx, "/apis/"+cluster.Chroma().GroupVersion().String()+"/chromas")

	counted := words.Count(pods, "Pod")
	if secretsErr == nil {
		counted += " and " + words.Count(secrets, "Secret")
	}
	need := memoryAtRest + pods*memoryPerPod + secrets*memoryPerSecret + chromas*memoryPerChroma
	estimate := fmt.Sprintf("with %s in the cluster, it needs about %dMi of its %s", counted, need/mebibyte, limit)
	switch {
	case need > limit.Value()/4*3: // The rest is for garbage, and for the lists at its start.
		enough := resource.NewQuantity((2*need+gibibyte-1)/gibibyte*gibibyte, resource.BinarySI)
		c.addf(name, warning, "%s. If it runs out of memory, no server gets a new Pod. In Crossplane's chart, set resourcesCrossplane.limits.memory=%s",
			estimate, enough)
	case secretsErr != nil:
		c.addf(name, skipped, "%s, plus the Secrets. Cannot count them: %v", estimate, secretsErr)
	default:
		c.addf(name, passed, "%s", estimate)
	}
}

// count the objects of a collection. It reads only the metadata of one object, however large the cluster is.
func (c *checker) count(ctx context.Context, path string) (int64, error) {
	var list metav1.PartialObjectMetadataList
	client := c.client.WithHeader("Accept", "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1")
	if err := client.Call(ctx, http.MethodGet, path+"?limit=1", nil, &list); err != nil {
		return 0, err
	}
	switch {
	case list.RemainingItemCount != nil:
		return int64(len(list.Items)) + *list.RemainingItemCount, nil
	case list.Continue != "":
		return 0, errors.New("the API server does not report their number")
	}
	return int64(len(list.Items)), nil
}
