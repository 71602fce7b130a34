package values

import (
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

// The settings of the servers of the two components that a backup or a restore calls.
const (
	agentServers   = "agent.server_config"
	gatewayServers = "gateway.lb.server_config"
	defaultServers = "defaults.server_config"
)

const defaultGRPCPort = 8081

// Addresses returns how a Pod in the cluster reaches the gateway and each agent. The number of agents is spec.replicas of their
// StatefulSet, which an autoscaler can change. If the StatefulSet is unknown, pass Agents().Replicas.
//
// The error is the rest of a sentence that names the value which prevents it.
func (v Values) Addresses(namespace string, agents int64) (arguments.Vald, error) {
	if err := v.unreachable(); err != nil {
		return arguments.Vald{}, err
	}
	out := arguments.Vald{Gateway: fmt.Sprintf("%s.%s.svc:%d", v.Gateway().Name, namespace, v.grpcPort(gatewayServers, "servicePort"))}
	// The headless Service has the name of the StatefulSet. Its names lead to the Pods themselves, so its own port does not count.
	set := v.Agents().Name
	for ordinal := range agents {
		out.Agents = append(out.Agents, fmt.Sprintf("%s-%d.%s.%s.svc:%d", set, ordinal, set, namespace, v.AgentPort()))
	}
	return out, nil
}

func (v Values) unreachable() error {
	switch serviceType := v.Text("agent.serviceType", "ClusterIP"); {
	case v.Agents().Replicas == 0:
		return errors.New("it has no agents (agent.enabled, agent.minReplicas)")
	case v.Gateway().Replicas == 0:
		return errors.New("it has no gateway (gateway.lb.enabled, gateway.lb.minReplicas)")
	case v.Agents().Kind != KindStatefulSet:
		return fmt.Errorf("its agents have no addresses of their own (agent.kind is %s, not %s)", v.Agents().Kind, KindStatefulSet)
	case serviceType != "ClusterIP":
		return fmt.Errorf("its agents have no addresses of their own (agent.serviceType is %s, not ClusterIP)", serviceType)
	}
	for _, servers := range []string{agentServers, gatewayServers} {
		// For the chart, a component's false is the same as no value.
		for _, path := range []string{servers + ".tls.enabled", defaultServers + ".tls.enabled"} {
			if v.Flag(path, false) {
				return fmt.Errorf("it uses TLS (%s)", path)
			}
		}
		if !v.Flag(servers+".servers.grpc.enabled", v.Flag(defaultServers+".servers.grpc.enabled", true)) {
			return fmt.Errorf("it does not serve gRPC (%s.servers.grpc.enabled)", servers)
		}
	}
	return nil
}

// AgentPort returns the gRPC port of an agent's Pod.
func (v Values) AgentPort() int { return int(v.grpcPort(agentServers, "port")) }

// GatewayPort returns the gRPC port of a gateway's Pod.
func (v Values) GatewayPort() int { return int(v.grpcPort(gatewayServers, "port")) }

// grpcPort returns the port or the servicePort of a component.
func (v Values) grpcPort(servers, field string) int64 {
	if port := v.Number(servers+".servers.grpc."+field, 0); port != 0 {
		return port
	}
	return v.Number(defaultServers+".servers.grpc."+field, defaultGRPCPort)
}
