package values

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

func parse(t *testing.T, text string) (v Values) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &v); err != nil {
		t.Fatal(err)
	}
	return v
}

func TestAddresses(t *testing.T) {
	vald := func(gateway, agent string) arguments.Vald {
		return arguments.Vald{Gateway: gateway, Agents: []string{strings.Replace(agent, "#", "0", 1), strings.Replace(agent, "#", "1", 1)}}
	}
	const ports = "defaults: {server_config: {servers: {grpc: {port: 1, servicePort: 2}}}}"
	for name, tc := range map[string]struct {
		values  string
		want    arguments.Vald
		refusal string
	}{
		"Defaults":    {values: "{}", want: vald("vald-lb-gateway.apps.svc:8081", "vald-agent-#.vald-agent.apps.svc:8081")},
		"Names":       {values: "{agent: {name: a}, gateway: {lb: {name: g}}}", want: vald("g.apps.svc:8081", "a-#.a.apps.svc:8081")},
		"CommonPorts": {values: "{" + ports + "}", want: vald("vald-lb-gateway.apps.svc:2", "vald-agent-#.vald-agent.apps.svc:1")},
		"OwnPorts": {
			values: "{" + ports +
				", agent: {server_config: {servers: {grpc: {port: 3, servicePort: 4}}}}, gateway: {lb: {server_config: {servers: {grpc: {port: 5}}}}}}",
			want: vald("vald-lb-gateway.apps.svc:2", "vald-agent-#.vald-agent.apps.svc:3"),
		},
		"CommonTLS": {
			values:  "{defaults: {server_config: {tls: {enabled: true}}}, agent: {server_config: {tls: {enabled: false}}}}",
			refusal: "defaults.server_config.tls.enabled",
		},
		"GatewayTLS": {values: "gateway: {lb: {server_config: {tls: {enabled: true}}}}", refusal: "gateway.lb.server_config.tls.enabled"},
		"Deployment": {values: "agent: {kind: Deployment}", refusal: "agent.kind"},
		"NodePort":   {values: "agent: {serviceType: NodePort}", refusal: "agent.serviceType"},
		"NoAgents":   {values: "agent: {enabled: false}", refusal: "agent.enabled"},
		"NoGateway":  {values: "gateway: {lb: {enabled: false}}", refusal: "gateway.lb.enabled"},
		"NoGRPC":     {values: "agent: {server_config: {servers: {grpc: {enabled: false}}}}", refusal: "agent.server_config.servers.grpc.enabled"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := parse(t, tc.values).Addresses("apps", 2)
			if (err != nil) != (tc.refusal != "") || err != nil && !strings.Contains(err.Error(), tc.refusal) {
				t.Errorf("want an error with %q, got %v", tc.refusal, err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestAdmitting(t *testing.T) {
	const jobs, own = "{from: [{podSelector: {matchLabels: {vald.vdaas.org/operator-release: shop}}}]}", "{from: [{podSelector: {matchLabels: {app: api}}}]}"
	with := func(rules string) string {
		return "defaults: {networkPolicy: {enabled: true, custom: {ingress: [" + rules + "]}}}"
	}
	for name, tc := range map[string]struct{ values, want string }{
		"NoPolicies": {"agent: {name: a}", "agent: {name: a}"},
		"NoRules":    {"defaults: {networkPolicy: {enabled: true}}", with(jobs)},
		"OwnRule":    {with(own), with(own + ", " + jobs)},
		"Twice":      {with(jobs), with(jobs)},
	} {
		t.Run(name, func(t *testing.T) {
			before := parse(t, tc.values)
			if diff := cmp.Diff([]Values{parse(t, tc.want), parse(t, tc.values)}, []Values{before.Admitting("shop"), before}); diff != "" {
				t.Errorf("the result and the original: -want, +got:\n%s", diff)
			}
		})
	}
}
