package scenarios

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// What limits the memory of a Pod in its namespace: a ResourceQuota, a LimitRange, or an admission policy, which the function
// cannot predict.

const kindLimitRange = "LimitRange"

// memoryOf a container: its limit. Empty: it has none.
func memoryOf(limit string) *chroma.Resources {
	if limit == "" {
		return nil
	}
	return &chroma.Resources{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(limit)}}
}

func withMemory(limit string) func(*chroma.Chroma) {
	return func(c *chroma.Chroma) { c.Spec.Resources = memoryOf(limit) }
}

// memoryQuota for all Pods together.
func memoryQuota(most string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": kindQuota().Kind, "metadata": map[string]any{"name": "memory", "namespace": namespace},
		"spec": map[string]any{"hard": map[string]any{"limits.memory": most}},
	}}
}

// memoryRange for each container. One without a limit gets the largest.
func memoryRange(most string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": kindLimitRange, "metadata": map[string]any{"name": "memory", "namespace": namespace},
		"spec": map[string]any{
			"limits": []any{map[string]any{"type": "Container", "max": map[string]any{"memory": most}, "default": map[string]any{"memory": most}}},
		},
	}}
}

// memoryPolicy refuses new Pods whose container has a higher limit.
func memoryPolicy(request *store.Request, most resource.Quantity) error {
	if request.Key.GVK != kindPod || request.Before != nil || request.Object == nil || most.IsZero() {
		return nil
	}
	for container := range untyped.Items(request.Object, "spec", "containers") {
		limit, err := resource.ParseQuantity(untyped.Text(&unstructured.Unstructured{Object: container}, "resources", "limits", "memory"))
		if err == nil && limit.Cmp(most) > 0 {
			return store.NewForbidden(request.Key, "ValidatingAdmissionPolicy 'memory' with binding 'memory' denied request: at most %s", most.String())
		}
	}
	return nil
}

func (r *run) setResources(t *choice) bool {
	r.spec.Spec.Resources = memoryOf(pick(t, []string{"", "1Gi", "2Gi", "4Gi"}))
	return r.applySpec()
}

func (r *run) limitMemory(t *choice) bool {
	most := pick(t, []string{"1Gi", "2Gi", "3Gi"})
	switch t.between(0, 2) {
	case 0:
		return r.Apply(memoryQuota(most)) == nil
	case 1:
		return r.Apply(memoryRange(most)) == nil
	}
	r.policy = resource.MustParse(most)
	return true
}

// refusedPod says that the last Pod that was ready runs, because the API server refused the Pod of the present spec. A restart
// tries it again.
func (r *run) refusedPod() bool {
	return r.because(finding.UpgradeBlocked) == finding.PodRefused && strings.Contains(r.message(finding.UpgradeBlocked), "runs with the last spec")
}

// memoryRules are the limits of a quota and a LimitRange. Zero: there is none.
type memoryRules struct{ quota, container resource.Quantity }

// memoryRules of the namespace, as Kubernetes applies them: a quota that is not counted yet does not count.
func (w *world) memoryRules() memoryRules {
	var rules memoryRules
	if object := w.Get(kindQuota(), namespace, "memory"); object != nil {
		rules.quota = decode[corev1.ResourceQuota](w.t, object).Status.Hard["limits.memory"]
	}
	if object := w.Get(corev1.SchemeGroupVersion.WithKind(kindLimitRange), namespace, "memory"); object != nil {
		rules.container = decode[corev1.LimitRange](w.t, object).Spec.Limits[0].Max[corev1.ResourceMemory]
	}
	return rules
}

// allow a Pod with these resources, if it is the only one of the namespace.
func (m memoryRules) allow(resources *chroma.Resources) bool {
	limit := m.container
	if resources != nil {
		limit = resources.Limits[corev1.ResourceMemory]
	}
	within := func(most resource.Quantity) bool { return most.IsZero() || !limit.IsZero() && limit.Cmp(most) <= 0 }
	return within(m.quota) && within(m.container)
}
