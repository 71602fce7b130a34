package check

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// function that the Composition calls.
func (c *checker) function(ctx context.Context, v *live.View) {
	const name = "Function"
	switch step, of := v.Machinery.Step, v.Machinery; {
	case of.Forbidden:
		c.addf(name, skipped, "you lack the role %s", manifests.ClusterViewRole)
	case step == nil:
		c.addf(name, warning, "unknown: the Composition cannot be read, or Crossplane has not chosen one yet")
	case of.FunctionMissing:
		claims := ""
		if v.IsClaim() {
			claims = " --claims"
		}
		c.addf(name, failed, "%s is not installed. To install it: %s%s", step.Function.Name, installCommand, claims)
	case of.Function == nil:
		c.addf(name, skipped, "%s cannot be read", step.Function.Name)
	case live.ConditionOf(of.Function, "Healthy").Status != "True":
		c.addf(name, failed, "%s does not run: %s", step.Function.Name, live.ConditionOf(of.FunctionRevision, "RuntimeHealthy").Message)
	default:
		c.addf(name, passed, "%s, %s", step.Function.Name, live.Text(of.Function, "spec", "package"))
		c.functionSpread(ctx, step.Function.Name)
	}
}

// kubernetes has to be new enough for the admission policies.
func (c *checker) kubernetes(ctx context.Context) {
	const name, needed = "Kubernetes", manifests.OldestKubernetes
	info := struct {
		GitVersion string `json:"gitVersion"`
	}{}
	err := c.client.Call(ctx, http.MethodGet, "/version", nil, &info)
	current, invalid := version.ParseGeneric(info.GitVersion)
	switch err := cmp.Or(err, invalid); {
	case err != nil:
		c.addf(name, skipped, "%v", err)
	case current.LessThan(version.MustParseGeneric(needed)):
		c.addf(name, failed, "%s is too old. Upgrade the cluster to %s or newer", info.GitVersion, needed)
	default:
		c.addf(name, passed, "%s", info.GitVersion)
	}
}

const annotationDefault = "storageclass.kubernetes.io/is-default-class"

// storageClass of the PVC. Without a name it is the default one.
func (c *checker) storageClass(ctx context.Context, wanted string) {
	const name = "StorageClass"
	classes, err := c.client.List(ctx, cluster.StorageClass(), "", "")
	i := slices.IndexFunc(classes, func(class *unstructured.Unstructured) bool {
		return class.GetName() == wanted || wanted == "" && class.GetAnnotations()[annotationDefault] == "true"
	})
	switch {
	case err != nil:
		c.addf(name, skipped, "%v", err)
	case i >= 0:
		c.addf(name, passed, "%s", classes[i].GetName())
	case wanted != "":
		c.addf(name, failed, "StorageClass %s does not exist: create it, or correct spec.storage.storageClass", wanted)
	case len(classes) == 0:
		c.addf(name, failed, "the cluster has no default StorageClass, and no other one. Install a storage driver. To see the result: kubectl get storageclasses")
	default:
		c.addf(name, failed,
			"the cluster has no default StorageClass: set spec.storage.storageClass. Or choose a default: kubectl annotate --overwrite storageclass %s %s=true",
			classes[0].GetName(), annotationDefault)
	}
}

// conditions of the checks that the function makes from inside the cluster.
func (c *checker) conditions(v *live.View) {
	for _, kind := range []finding.ConditionType{finding.PostgresReady, finding.ObjectStorageReady} {
		switch condition := live.ConditionOf(v.XR, string(kind)); condition.Status {
		case "True":
			c.addf(string(kind), passed, "%s", condition.Message)
		case "False":
			c.addf(string(kind), failed, "%s: %s", condition.Reason, condition.Message)
		default:
			why := "the function has not checked it yet"
			if condition.Reason == string(finding.BucketUnchecked) {
				why = finding.New(finding.BucketUnchecked, nil).Text()
			}
			c.addf(string(kind), skipped, "%s", why)
		}
	}
	// A new collection works even if the others are stalled or outdated.
	for _, known := range finding.Conditions() {
		condition := live.ConditionOf(v.XR, string(known.Type))
		why := finding.Reason(condition.Reason)
		isOfOthers := known.Type == finding.Indexing || known.Type == finding.GarbageCollected
		if known.Type.Fails(condition.Status, why) && (isOfOthers || why == finding.PostgresOutdated || why == finding.BucketOutdated) {
			c.addf(condition.Type, failed, "%s: %s", why, condition.Message)
		}
	}
}

// nodes with AVX-512. The published images of the workers need it, and exit with code 132 on other nodes.
func (c *checker) nodes(ctx context.Context) {
	const name, label = "AVX-512", "feature.node.kubernetes.io/cpu-cpuid.AVX512F"
	nodes, err := c.client.List(ctx, cluster.Node(), "", "")
	if err != nil {
		c.addf(name, skipped, "%v", err)
		return
	}
	able := 0
	for _, node := range nodes {
		if node.GetLabels()[label] == "true" {
			able++
		}
	}
	if able == 0 {
		c.addf(name, warning, "no node has the label %s of Node Feature Discovery. On a node without AVX-512 the workers exit with code 132", label)
		return
	}
	c.addf(name, passed, "%d of %d nodes have it. Use this label in the nodeSelector of the workers: %s", able, len(nodes), label)
}
