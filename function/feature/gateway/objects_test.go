package gateway

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
	podsecurity "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/settings"
)

func TestGatewayPod(t *testing.T) {
	nodes := &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{}}}}
	server := chroma.ChromaSpec{
		NodeSelector: map[string]string{"pool": "chroma"}, Tolerations: []corev1.Toleration{{Key: "chroma", Operator: corev1.TolerationOpExists}},
		Affinity: &corev1.Affinity{NodeAffinity: nodes, PodAntiAffinity: &corev1.PodAntiAffinity{}}, PriorityClassName: "high", ServiceAccountName: "chroma",
		Config:           &chroma.Config{CORSAllowOrigins: []string{"https://a.example", "not *", "https://$(b).example"}},
		ImagePullSecrets: []chroma.SecretReference{{Name: "both"}, {Name: "server"}},
		PodMetadata:      &chroma.PodMetadata{Annotations: map[string]string{"of": "server"}},
	}
	pod := reconcile.Convert[corev1.PodTemplateSpec](Deployment{
		Name: "demo", Namespace: "vectors", Server: server, Access: &chroma.Access{TokensSecret: chroma.SecretReference{Name: "tokens"}},
		Agent: settings.Agent{Image: "agent:1", PullSecrets: []string{"both", "agent"}},
		Spec: chroma.Gateway{
			HoldTimeout: &metav1.Duration{Duration: 5 * time.Minute},
			PodMetadata: &chroma.PodMetadata{Annotations: map[string]string{"mesh": "off"}},
		},
	}.Template())
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}
	restricted := policy.AggregateCheckResults(evaluator.EvaluatePod(podsecurity.LevelVersion{
		Level: podsecurity.LevelRestricted, Version: podsecurity.LatestVersion(),
	}, &pod.ObjectMeta, &pod.Spec))
	security := pod.Spec.SecurityContext
	affinity := &corev1.Affinity{NodeAffinity: nodes, PodAntiAffinity: &corev1.PodAntiAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{
			Weight: 100, PodAffinityTerm: corev1.PodAffinityTerm{
				TopologyKey:   corev1.LabelTopologyZone,
				LabelSelector: &metav1.LabelSelector{MatchLabels: Selector("demo")},
			},
		}},
	}}
	for name, tc := range map[string]struct {
		reason    string
		got, want any
	}{
		"Nodes":    {"It runs where the server can.", []any{pod.Spec.NodeSelector, pod.Spec.Tolerations}, []any{server.NodeSelector, server.Tolerations}},
		"Affinity": {"Rules about other Pods are meant for the server.", pod.Spec.Affinity, affinity},
		"Identity": {
			"It is as important as the server, and never evicts it.", []string{pod.Spec.PriorityClassName, pod.Spec.ServiceAccountName}, []string{"high", "chroma"},
		},
		"Pull": {"Each Secret is named once.", pod.Spec.ImagePullSecrets, []corev1.LocalObjectReference{{Name: "both"}, {Name: "server"}, {Name: "agent"}}},
		"Origins": {
			"They stay text.", pod.Spec.Containers[0].Env, []corev1.EnvVar{{Name: "CORS_ALLOW_ORIGINS", Value: "https://a.example https://$$(b).example"}},
		},
		"Metadata":   {"It has its own.", pod.Annotations, map[string]string{"mesh": "off"}},
		"Grace":      {"It drains for 45 s, and then finishes its held requests.", *pod.Spec.TerminationGracePeriodSeconds, int64(360)},
		"Restricted": {"It meets the strictest standard.", restricted.ForbiddenDetail(), ""},
		"OpenShift": {
			"Without IDs in the settings, the cluster chooses them.", []*int64{security.RunAsUser, security.RunAsGroup, security.FSGroup}, []*int64{nil, nil, nil},
		},
		"NoServer": {"The Services to the server do not select it.", labels.SelectorFromSet(workload.ServerSelector("demo")).Matches(labels.Set(pod.Labels)), false},
	} {
		if diff := cmp.Diff(tc.want, tc.got); diff != "" {
			t.Errorf("%s: %s\n-want, +got:\n%s", name, tc.reason, diff)
		}
	}
}

func TestGatewayResources(t *testing.T) {
	limit := func(name corev1.ResourceName, amount string) *chroma.Resources {
		return &chroma.Resources{Limits: corev1.ResourceList{name: resource.MustParse(amount)}}
	}
	for name, tc := range map[string]struct {
		server, own *chroma.Resources
		// want the requests and then the limits of CPU and memory.
		want string
	}{
		"Default":     {server: limit("memory", "8Gi"), want: "50m 64Mi 0 256Mi"},
		"LargeServer": {server: limit("cpu", "8"), want: "50m 64Mi 1 256Mi"},
		"TinyServer":  {server: limit("cpu", "20m"), want: "20m 64Mi 20m 256Mi"},
		"OwnLimit":    {own: limit("memory", "32Mi"), want: "50m 0 0 32Mi"},
	} {
		gateway := Deployment{Server: chroma.ChromaSpec{Resources: tc.server}, Spec: chroma.Gateway{Resources: tc.own}}
		of := reconcile.Convert[corev1.PodTemplateSpec](gateway.Template()).Spec.Containers[0].Resources
		got := strings.Join([]string{of.Requests.Cpu().String(), of.Requests.Memory().String(), of.Limits.Cpu().String(), of.Limits.Memory().String()}, " ")
		if got != tc.want {
			t.Errorf("%s: want %s, got %s", name, tc.want, got)
		}
	}
}

func TestPolicyCoversGateway(t *testing.T) {
	client := map[string]string{"app": "api"}
	peers := []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: client}}}
	spec := reconcile.Convert[networkingv1.NetworkPolicy](CoverGateway(access.NetworkPolicy("demo", "vectors", peers))).Spec
	selects := func(selector *metav1.LabelSelector, pod map[string]string) bool {
		parsed, err := metav1.LabelSelectorAsSelector(selector)
		return err == nil && parsed.Matches(labels.Set(pod))
	}
	type rights struct {
		Restricted bool
		Reaches    []int
	}
	got := map[string]rights{}
	for name, pod := range map[string]map[string]string{
		"Client": client, "Server": workload.Labels("demo"), "Gateway": Labels("demo"),
		"Backup": workload.ComponentLabels("demo", chroma.ComponentBackup), "OtherGateway": Labels("other"),
	} {
		of := rights{Restricted: selects(&spec.PodSelector, pod)}
		for _, rule := range spec.Ingress {
			for _, port := range rule.Ports {
				if len(rule.From) > 0 && selects(rule.From[0].PodSelector, pod) {
					of.Reaches = append(of.Reaches, port.Port.IntValue())
				}
			}
		}
		got[name] = of
	}
	want := map[string]rights{
		"Client": {false, []int{8000}}, "Server": {true, nil}, "Gateway": {true, []int{8000, 8004}}, "Backup": {false, []int{8003}}, "OtherGateway": {},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestServerServiceOfLongNames(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range []string{strings.Repeat("a", 56), strings.Repeat("a", 57), strings.Repeat("a", 60), strings.Repeat("a", 59) + "b"} {
		service := *ServerService(name, "vectors", false).Name
		if problems := validation.IsDNS1035Label(service); len(problems) > 0 || seen[service] {
			t.Errorf("%s is taken or invalid: %v", service, problems)
		}
		seen[service] = true
	}
}
