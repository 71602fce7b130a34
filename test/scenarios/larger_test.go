package scenarios

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// agentLimits of the containers beside the server.
func (w *world) agentLimits() (limits []string) {
	for _, container := range w.pod("demo").Spec.Containers[1:] {
		limits = append(limits, fmt.Sprintf("%s %s %s", container.Name, container.Resources.Limits.Cpu(), container.Resources.Limits.Memory()))
	}
	return limits
}

// refuseContainers of new Pods, as a policy does that the function cannot read.
func (w *world) refuseContainers(refused func(name, cpu string) bool) {
	w.Admit(func(request *store.Request) error {
		if request.Key.GVK != kindPod || request.Before != nil || request.Object == nil {
			return nil
		}
		for content := range untyped.Items(request.Object, "spec", "containers") {
			container := &unstructured.Unstructured{Object: content}
			if refused(untyped.Text(container, "name"), untyped.Text(container, "resources", "limits", "cpu")) {
				return store.NewForbidden(request.Key, "ValidatingAdmissionPolicy 'containers' with binding 'containers' denied request")
			}
		}
		return nil
	})
}

// TestAgentGetsWhatNamespaceAffords beside a server with 1 CPU. The Pod of a backup has the same limits as the server.
func TestAgentGetsWhatNamespaceAffords(t *testing.T) {
	skip.Below(t, level.Merge)
	rule := func(object *unstructured.Unstructured, spec map[string]any) func(*world) {
		object.Object["spec"] = spec
		return func(w *world) { w.apply(object) }
	}
	quota := func(cpu string) func(*world) {
		return rule(memoryQuota(""), map[string]any{"hard": map[string]any{"limits.cpu": cpu}})
	}
	limitRange := func(field, name, value string) func(*world) {
		return rule(memoryRange(""), map[string]any{"limits": []any{map[string]any{"type": "Container", field: map[string]any{name: value}}}})
	}
	policy := func(refused func(name, cpu string) bool) func(*world) {
		return func(w *world) { w.refuseContainers(refused) }
	}
	refusals := func(count int, message string) func(*world) {
		return func(w *world) {
			w.Admit(func(request *store.Request) error {
				if request.Key.GVK != kindPod || request.Before != nil || count == 0 {
					return nil
				}
				count--
				return store.NewForbidden(request.Key, "%s", message)
			})
		}
	}
	const needed, report = "watch 100m 64Mi", "report 50m 32Mi"
	full, half := []string{"watch 1 256Mi", report}, []string{"watch 500m 128Mi", report}
	shared, plain := []string{"watch 80m 48Mi", "report 20m 16Mi"}, func(*chroma.Chroma) {}
	cases := map[string]struct {
		reason string
		spec   func(*chroma.Chroma)
		rules  func(*world)
		want   []string
	}{
		"Shortest":    {reason: "Every query goes through the proxy.", spec: plain, want: full},
		"Backups":     {reason: "Backups need no other size.", spec: withBackup, want: full},
		"Access":      {reason: "Tokens need no other size.", spec: withAccess, want: full},
		"LargeQuota":  {reason: "The quota has much room.", spec: withBackup, rules: quota("10"), want: full},
		"MediumQuota": {reason: "The agent leaves room for other Pods.", spec: withBackup, rules: quota("4"), want: half},
		"FullQuota":   {reason: "The quota has room for 100m.", spec: plain, rules: quota("1100m"), want: shared},
		"FullQuotaWithBackups": {
			reason: "The rest is for the Pod of a backup.", spec: withBackup, rules: quota("2100m"), want: shared,
		},
		"FullQuotaWithAccess": {reason: "The quota was made for the proxy.", spec: withAccess, rules: quota("2"), want: half},
		"Ratio": {
			reason: "The limit can be twice the request.", spec: plain, want: []string{needed, report},
			rules: limitRange("maxLimitRequestRatio", "cpu", "2"),
		},
		"Minimum": {
			reason: "The LimitRange refuses small containers.", spec: plain, want: []string{full[0], "report 50m 64Mi"},
			rules: limitRange("min", "memory", "64Mi"),
		},
		"MinimumInSmallQuota": {
			reason: "A report is worth more than room for others.", spec: plain, want: []string{needed, "report 50m 64Mi"},
			rules: func(w *world) { limitRange("min", "memory", "64Mi")(w); quota("1150m")(w) },
		},
		"MinimumInFullQuota": {
			reason: "Nothing else fits.", spec: plain, want: []string{needed},
			rules: func(w *world) { limitRange("min", "memory", "64Mi")(w); quota("1100m")(w) },
		},
		"Policy": {
			reason: "A policy refuses only the higher limit.", spec: plain, want: shared,
			rules: policy(func(name, cpu string) bool { return name == objects.Watch && cpu == "1" }),
		},
		"PolicyOfContainers": {
			reason: "A policy refuses only the third container.", spec: plain, want: []string{needed},
			rules: policy(func(name, _ string) bool { return name == objects.Report }),
		},
		"AccessPolicy": {
			reason: "The proxy keeps its limits.", spec: withAccess, want: full[:1],
			rules: policy(func(name, _ string) bool { return name == objects.Report }),
		},
		"AccessPolicyAfterQuota": {
			reason: "Other refusals have used up the first tries.", spec: withAccess, want: []string{needed},
			rules: func(w *world) {
				refusals(5, "exceeded quota: small")(w)
				policy(func(name, cpu string) bool { return name == objects.Report || name == objects.Watch && cpu != "100m" })(w)
			},
		},
		"OneRefusal": {reason: "It can be temporary.", spec: plain, want: full, rules: refusals(1, "denied request")},
		"WebhookIsDown": {
			reason: "No size would help.", spec: plain, want: full,
			rules: refusals(6, `Internal error occurred: failed calling webhook "pods.example.com": context deadline exceeded`),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.addSecret(tokensSecret)
			w.addSecret("demo-backup")
			if tc.rules != nil {
				tc.rules(w)
			}
			w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) {
				tc.spec(c)
				c.Spec.Resources = memoryOf("1Gi")
				c.Spec.Resources.Limits[corev1.ResourceCPU] = resource.MustParse("1")
			}))
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			if diff := cmp.Diff(tc.want, w.agentLimits()); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestUpgradeWithBackupsOutlastsRefusedAgent: the try with the larger agent does not count as a refusal of the new image.
func TestUpgradeWithBackupsOutlastsRefusedAgent(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.addSecret("demo-backup")
	w.apply(chromaOf("demo", image158, withBackup))
	w.settle()
	w.refuseContainers(func(name, _ string) bool { return name == objects.Watch })
	w.apply(chromaOf("demo", image159, withBackup))
	w.settle()
	if got := w.running("demo"); got != image159 || w.hasAgent() {
		t.Errorf("want %s without the agent, got %q: %s", image159, got, w.message(finding.UpgradeBlocked))
	}
}
