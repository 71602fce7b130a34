package network

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/function/shared/workload"
)

func parse[T any](t *testing.T, text string) (out T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &out); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return out
}

// connect a Job in a namespace to a server in the namespace a. Both namespaces have the policies.
func connect(t *testing.T, from string, specs ...string) connection {
	t.Helper()
	var policies []networkingv1.NetworkPolicy
	for _, spec := range specs {
		policies = append(policies, parse[networkingv1.NetworkPolicy](t, "spec: {"+spec+"}"))
	}
	in := func(name string) namespace {
		return namespace{name, labels.Set{corev1.LabelMetadataName: name}, policies}
	}
	return connection{
		from: pod{in(from), workload.TransferSelector()}, to: pod{in("a"), labels.Set{"app": "server"}},
		port: corev1.ContainerPort{Name: "http", ContainerPort: 8000},
	}
}

func TestBlockers(t *testing.T) {
	const deny = "policyTypes: [Ingress]"
	for name, tc := range map[string]struct {
		from, rule string
		want       int
	}{
		"All":            {"b", `{}`, 0},
		"OwnNamespace":   {"a", `{from: [{podSelector: {}}]}`, 0},
		"OtherNamespace": {"b", `{from: [{podSelector: {}}]}`, 2},
		"AllNamespaces":  {"b", `{from: [{namespaceSelector: {}}]}`, 0},
		"ThirdNamespace": {"b", `{from: [{namespaceSelector: {matchLabels: {team: c}}}]}`, 2},
		"OtherPods":      {"a", `{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: server}}}]}`, 2},
		"IPBlock":        {"a", `{from: [{ipBlock: {cidr: 0.0.0.0/0}}]}`, 2},
		"OtherPorts":     {"a", `{ports: [{port: 7999}, {port: 8001}, {port: metrics}, {protocol: UDP}]}`, 2},
		"AllPorts":       {"a", `{ports: [{protocol: TCP}]}`, 0},
		"Range":          {"a", `{ports: [{port: 7000, endPort: 8000}]}`, 0},
		"NamedPort":      {"a", `{ports: [{port: http}]}`, 0},
	} {
		c := connect(t, tc.from, deny, deny+", ingress: ["+tc.rule+"]",
			deny+", podSelector: {matchLabels: {app: other}}, ingress: [{}]", "policyTypes: [Egress], ingress: [{}]")
		if got := len(c.blockers(networkingv1.PolicyTypeIngress)); got != tc.want {
			t.Errorf("%s: want %d policies, got %d", name, tc.want, got)
		}
	}
}

func TestPrintedRuleAdmitsJob(t *testing.T) {
	const deny = "policyTypes: [Ingress, Egress]"
	for _, direction := range []networkingv1.PolicyType{networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress} {
		before := connect(t, "b", deny)
		fix := before.fix(direction, before.blockers(direction))
		printed := regexp.MustCompile(`rule (\S+) to spec\.(\w+):`).FindStringSubmatch(fix)
		if after := connect(t, "b", deny+", "+printed[2]+": ["+printed[1]+"]"); len(after.blockers(direction)) > 0 {
			t.Errorf("this does not help: %s", fix)
		}
	}
}

func TestTargetPort(t *testing.T) {
	pod := parse[corev1.PodSpec](t, `initContainers: [{ports: [{name: http, containerPort: 8000}]}]`)
	for service, want := range map[string]corev1.ContainerPort{
		`ports: [{port: 80, targetPort: http}]`:                    {Name: "http", ContainerPort: 8000},
		`ports: [{port: 80, targetPort: 8000}]`:                    {Name: "http", ContainerPort: 8000},
		`ports: [{port: 80, targetPort: 81}]`:                      {ContainerPort: 81},
		`{clusterIP: None, ports: [{port: 80, targetPort: 8000}]}`: {ContainerPort: 80},
	} {
		if diff := cmp.Diff(want, targetPort(parse[corev1.ServiceSpec](t, service), pod, 80)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", service, diff)
		}
	}
}

func FuzzServiceAt(f *testing.F) {
	for address, want := range map[string]service{
		"http://demo-rw:8000":                       {"own", "demo-rw", 8000, false},
		"https://Demo-rw.apps":                      {"apps", "demo-rw", 443, true},
		"http://demo-rw.apps.svc.cluster.local./v2": {"apps", "demo-rw", 80, false},
		"vald-agent-0.vald-agent.apps.svc:8081":     {"apps", "vald-agent", 8081, false},
		"https://chroma.example.org":                {},
		"http://[2001:db8::1]:8000":                 {},
	} {
		f.Add(address)
		if got, found := serviceAt(address, "own"); got != want || found != (want != service{}) {
			f.Errorf("%s: want %v, got %v, %t", address, want, got, found)
		}
	}
	f.Fuzz(func(t *testing.T, address string) {
		if got, _ := serviceAt(address, "own"); strings.ContainsAny(got.namespace+got.name, "./") {
			t.Errorf("%q leads to another path of the API: %v", address, got)
		}
	})
}
