//go:build tools

package apiserver

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/function/shared/admission"
)

// TestPredictedRefusalsEqualAPIServer compares the function's predictions with what the API server says, for random quotas,
// LimitRanges and Pods.
func TestPredictedRefusalsEqualAPIServer(t *testing.T) {
	t.Parallel()
	s := startWith(t, nil)
	random, refused := rand.New(rand.NewPCG(1, 1)), 0
	for round := range 40 {
		namespace := fmt.Sprintf("round-%d", round)
		s.create(t, object(t, `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"`+namespace+`"}}`))
		rules := s.randomRules(t, random, namespace)
		for range 25 {
			pod := corev1.Pod{Spec: corev1.PodSpec{Containers: randomContainers(random), InitContainers: randomContainers(random)[1:]}}
			got := rules.Judge(corev1.PodTemplateSpec{Spec: pod.Spec}, nil).Message
			want, same := "", false
			for tries := 0; tries < 20 && !same; tries++ { // Admission reads the rules from a cache.
				want = s.dryRun(t, namespace, pod)
				same = (got == "") == (want == "") && strings.Contains(want, got)
				if !same {
					time.Sleep(100 * time.Millisecond)
				}
			}
			if !same {
				t.Fatalf("%+v\n%+v\nthe API server says  %s\nthe prediction says %s", rules, pod.Spec, want, got)
			}
			if got != "" {
				refused++
			}
		}
	}
	if refused < 200 || refused > 800 {
		t.Errorf("%d of 1000 Pods were refused, so that one of the two answers is hardly compared", refused)
	}
}

// randomRules of a namespace, as the API server stores them.
func (s *server) randomRules(t *testing.T, random *rand.Rand, namespace string) admission.Rules {
	t.Helper()
	var rules admission.Rules
	if random.IntN(3) > 0 {
		hard := corev1.ResourceList{}
		for _, name := range []corev1.ResourceName{
			"pods", "cpu", "requests.cpu", "limits.cpu", "memory", "requests.memory", "limits.memory", "requests.ephemeral-storage", "requests.example.com/gpu",
		} {
			if random.IntN(4) == 0 {
				hard[name] = quantity(random, 8)
			}
		}
		scoped := random.IntN(3) == 0
		if scoped { // These scopes allow only Pods, CPU and memory.
			delete(hard, "requests.ephemeral-storage")
			delete(hard, "requests.example.com/gpu")
		}
		quota := corev1.ResourceQuota{
			APIVersion: "v1", Kind: "ResourceQuota", Name: "quota", Namespace: namespace,
			Spec: corev1.ResourceQuotaSpec{Hard: hard},
		}
		if scoped {
			quota.Spec.Scopes = []corev1.ResourceQuotaScope{
				[]corev1.ResourceQuotaScope{corev1.ResourceQuotaScopeNotTerminating, corev1.ResourceQuotaScopeTerminating}[random.IntN(2)],
			}
		}
		s.store(t, &quota)
		quota.Status = corev1.ResourceQuotaStatus{Hard: hard, Used: corev1.ResourceList{}}
		for name := range hard {
			quota.Status.Used[name] = quantity(random, 3)
		}
		s.store(t, &quota) // There is no controller here that counts.
		rules.Quotas = append(rules.Quotas, quota)
	}
	if random.IntN(3) > 0 {
		item := corev1.LimitRangeItem{Type: []corev1.LimitType{corev1.LimitTypeContainer, corev1.LimitTypePod}[random.IntN(2)]}
		name := []corev1.ResourceName{"cpu", "memory", "ephemeral-storage"}[random.IntN(3)]
		switch random.IntN(4) {
		case 0:
			item.Min = corev1.ResourceList{name: quantity(random, 3)}
		case 1:
			item.Max = corev1.ResourceList{name: quantity(random, 5)}
		case 2:
			item.MaxLimitRequestRatio = corev1.ResourceList{name: resource.MustParse("2")}
		default:
			item.Type = corev1.LimitTypeContainer
			item.Default = corev1.ResourceList{name: quantity(random, 3)}
		}
		limits := corev1.LimitRange{
			APIVersion: "v1", Kind: "LimitRange", Name: "limits", Namespace: namespace,
			Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{item}},
		}
		s.store(t, &limits) // The API server completes it.
		rules.Limits = append(rules.Limits, limits)
	}
	return rules
}

func quantity(random *rand.Rand, most int) resource.Quantity {
	return *resource.NewQuantity(int64(1+random.IntN(most)), resource.DecimalSI)
}

func randomContainers(random *rand.Rand) []corev1.Container {
	var out []corev1.Container
	for i := range 1 + random.IntN(2) {
		container := corev1.Container{Name: fmt.Sprintf("c%d-%d", i, random.IntN(1<<30)), Image: "busybox:1"}
		container.Resources = corev1.ResourceRequirements{Requests: corev1.ResourceList{}, Limits: corev1.ResourceList{}}
		for _, name := range []corev1.ResourceName{"cpu", "memory", "ephemeral-storage"} {
			request := quantity(random, 3)
			if random.IntN(3) > 0 {
				container.Resources.Requests[name] = request
			}
			if random.IntN(3) > 0 {
				limit := quantity(random, 3)
				limit.Add(request)
				container.Resources.Limits[name] = limit
			}
		}
		out = append(out, container)
	}
	return out
}

// store an object, or the status of one that exists, and read back what the API server made of it.
func (s *server) store(t *testing.T, typed runtime.Object) {
	t.Helper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		t.Fatal(err)
	}
	of := &unstructured.Unstructured{Object: content}
	var stored *unstructured.Unstructured
	if of.GetUID() == "" {
		stored, err = s.of(of).Create(t.Context(), of, metav1.CreateOptions{})
	} else {
		stored, err = s.of(of).UpdateStatus(t.Context(), of, metav1.UpdateOptions{})
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(stored.Object, typed); err != nil {
		t.Fatal(err)
	}
}

// dryRun creates a Pod, and returns why the API server refuses it.
func (s *server) dryRun(t *testing.T, namespace string, pod corev1.Pod) string {
	t.Helper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&pod)
	if err != nil {
		t.Fatal(err)
	}
	of := &unstructured.Unstructured{Object: content}
	of.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "Pod"})
	of.SetNamespace(namespace)
	of.SetName("demo")
	if _, err := s.of(of).Create(t.Context(), of, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}}); err != nil {
		return err.Error()
	}
	return ""
}
