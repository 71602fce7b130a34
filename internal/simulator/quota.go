package simulator

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

func kindQuota() schema.GroupVersionKind      { return store.Kind("v1", "ResourceQuota") }
func kindLimitRange() schema.GroupVersionKind { return store.Kind("v1", "LimitRange") }

// admitPod by the LimitRanges and quotas of its namespace. LimitRanges also set its missing requests and limits.
func (c *Cluster) admitPod(r *store.Request) error {
	rules := admission.Rules{
		Limits: typed[corev1.LimitRange](c, kindLimitRange(), r.Key.Namespace), Quotas: typed[corev1.ResourceQuota](c, kindQuota(), r.Key.Namespace),
	}
	if len(rules.Limits) == 0 && len(rules.Quotas) == 0 {
		return nil
	}
	pod := rules.WithDefaults(as[corev1.Pod](r.Object))
	if refusal := rules.Judge(corev1.PodTemplateSpec{ObjectMeta: pod.ObjectMeta, Spec: pod.Spec}, nil); refusal.Message != "" {
		return store.NewForbidden(r.Key, "%s", refusal.Message)
	}
	for field, containers := range map[string][]corev1.Container{"initContainers": pod.Spec.InitContainers, "containers": pod.Spec.Containers} {
		index := 0
		for container := range untyped.Items(r.Object, "spec", field) {
			resources, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&containers[index].Resources)
			if err != nil {
				return store.NewInvalid(r.Key, "%s", err)
			}
			if len(resources) > 0 {
				container["resources"] = resources
			}
			index++
		}
	}
	return nil
}

// admitWithinQuotas of the number of objects of other kinds.
func (c *Cluster) admitWithinQuotas(r *store.Request) error {
	counted := r.Key.Resource().String()
	for _, quota := range c.store.List(kindQuota(), r.Key.Namespace) {
		hard, limited := untyped.At[map[string]any](quota, "spec", "hard")[counted].(string)
		limit, err := resource.ParseQuantity(hard)
		used := int64(len(c.store.List(r.Key.GVK, r.Key.Namespace)))
		if limited && err == nil && used >= limit.Value() {
			return store.NewForbidden(r.Key, "exceeded quota: %s, requested: %s=1, used: %s=%d, limited: %s=%s", quota.GetName(), counted, counted, used, counted, hard)
		}
	}
	return nil
}

// countQuota is the controller of ResourceQuotas: it writes what the Pods of the namespace use to the status.
func (c *Cluster) countQuota(key store.Key) {
	live := c.store.Peek(key)
	if live == nil {
		return
	}
	quota := as[corev1.ResourceQuota](live)
	status := corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: admission.Used(quota, c.typedPods(key.Namespace))}
	counted := c.draftOf(live, ActorQuotas, managerControllers)
	var err error
	counted.object.Object["status"], err = runtime.DefaultUnstructuredConverter.ToUnstructured(&status)
	if err == nil {
		_ = counted.updateStatus() // A change of a Pod counts again.
	}
}

// typedPod is one version of a Pod in both forms.
type typedPod struct {
	object *unstructured.Unstructured
	pod    corev1.Pod
}

// typedPods of a namespace. Each change of a Pod counts them all again, so each version is converted only once.
func (c *Cluster) typedPods(namespace string) []corev1.Pod {
	var out []corev1.Pod
	for _, object := range c.store.List(kindPod(), namespace) {
		key := store.KeyOf(object)
		if c.pods[key].object != object {
			c.pods[key] = typedPod{object, as[corev1.Pod](object)}
		}
		out = append(out, c.pods[key].pod)
	}
	return out
}

// typed objects of a namespace.
func typed[T any](c *Cluster, kind schema.GroupVersionKind, namespace string) []T {
	var out []T
	for _, object := range c.store.List(kind, namespace) {
		out = append(out, as[T](object))
	}
	return out
}

// as the type of an object, as far as its fields can be read.
func as[T any](object *unstructured.Unstructured) T {
	var out T
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &out)
	return out
}
