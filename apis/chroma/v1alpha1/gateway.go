package v1alpha1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"
)

// Gateway holds the requests of clients while the server of a single-node Chroma restarts. Its Pods get the nodeSelector, tolerations,
// nodeAffinity, priorityClassName, serviceAccountName and imagePullSecrets of the server.
type Gateway struct {
	// Replicas is the number of Pods, from 1 to 8. With 1, requests fail while this Pod is evicted.
	// +optional
	// +kubebuilder:default=2
	// +kubebuilder:validation:XValidation:rule=`self >= 1 && self <= 8`,message="replicas must be from 1 to 8: to run without a gateway, remove spec.gateway"
	Replicas *int32 `json:"replicas,omitempty"`
	// HoldTimeout is how long a request waits for the server, from 1s to 10m. After that, the client gets 503. Default: 60s.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule=`type(self) == string && self.matches(r'^([0-9]{1,4}([.][0-9]{1,3})?[hms]){1,3}$') && duration(self) >= duration('1s') && duration(self) <= duration('10m')`,message="holdTimeout must be a duration from 1s to 10m with the units m or s, like 60s"
	HoldTimeout *metav1.Duration `json:"holdTimeout,omitempty"`
	// Resources of the gateway's container. If cpu or memory is not named, it requests 50m and 64Mi. Its memory limit is 256Mi. If the
	// server has a CPU limit, the gateway has the same, but at most 1 CPU.
	// +optional
	Resources *Resources `json:"resources,omitempty"`
	// PodMetadata has labels and annotations for the Pods of the gateway. They do not get those in spec.podMetadata.
	// +optional
	PodMetadata *PodMetadata `json:"podMetadata,omitempty"`
}

// ReplicasOrDefault is the number of Pods, also if the field is not set.
func (g *Gateway) ReplicasOrDefault() int32 { return ptr.Deref(g.Replicas, DefaultGatewayReplicas) }

// HoldTimeoutOrDefault is how long a request waits, also if the field is not set.
func (g *Gateway) HoldTimeoutOrDefault() time.Duration {
	return ptr.Deref(g.HoldTimeout, metav1.Duration{Duration: DefaultHoldTimeout}).Duration
}

// Roles of the composed resources of a gateway. They must never change.
const (
	// RoleGateway is the Deployment, RoleGatewayBudget its PodDisruptionBudget.
	RoleGateway       = "gateway"
	RoleGatewayBudget = "gateway-budget"
	// RoleServerService is the Service through which the gateway reaches the server.
	RoleServerService = "server-service"
)

// ComponentGateway is the label app.kubernetes.io/component of the gateway's Pods, and the name of their container.
const ComponentGateway = "gateway"

// GatewayName of the Deployment and of its PodDisruptionBudget.
func GatewayName(chroma string) string { return chroma + "-gateway" }

// ServerServiceName of the Service through which the gateway reaches the server. A long name ends with a hash.
func ServerServiceName(chroma string) string {
	return shortened(chroma, "-server", validation.DNS1035LabelMaxLength)
}

// The Pods of a gateway.
const (
	// GatewayPortHibernated answers each request as a hibernated Chroma. The gateway then finds this port instead of the server.
	GatewayPortHibernated = 8004
	// GatewayReadyPath on the port of the agent succeeds once the gateway has reached the server, or the port GatewayPortHibernated.
	GatewayReadyPath = "/ready"
	// GatewayDrainTime is how long a stopping gateway keeps the idle connections of clients. Chroma's Python client closes its own after 40 s.
	GatewayDrainTime = 45 * time.Second
	// DefaultHoldTimeout is how long a request waits for the server.
	DefaultHoldTimeout = time.Minute
	// DefaultGatewayReplicas let one Pod serve while the other one is evicted.
	DefaultGatewayReplicas = 2
	// MostGatewayReplicas and LongestHoldTimeout are what the API server accepts.
	MostGatewayReplicas = 8
	LongestHoldTimeout  = 10 * time.Minute
)
