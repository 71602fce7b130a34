package v1alpha1

// An Audience says who can connect to the port for clients, if the network of the cluster enforces NetworkPolicies.
type Audience string

// The audiences.
const (
	// AudienceNamespace is the default without tokens: only the Pods of the same namespace.
	AudienceNamespace Audience = "Namespace"
	// AudienceOtherPolicies replaces that default while other NetworkPolicies select the Pods.
	AudienceOtherPolicies Audience = "OtherPolicies"
	// AudienceAllowFrom are the peers in spec.access.allowFrom.
	AudienceAllowFrom Audience = "AllowFrom"
	// AudienceEveryone is an allowFrom with all namespaces and all addresses.
	AudienceEveryone Audience = "Everyone"
	// AudienceTokens is everyone, because tokens protect the server.
	AudienceTokens Audience = "Tokens"
	// AudienceExposed is everyone, because the Service has the type NodePort or LoadBalancer.
	AudienceExposed Audience = "Exposed"
	// AudienceUnknownClients is everyone, because the server had clients before it had a default.
	AudienceUnknownClients Audience = "UnknownClients"
	// AudiencePending is everyone, because the NetworkPolicy is not written yet.
	AudiencePending Audience = "Pending"
)

// Values of spec.access.allowFrom, as YAML.
const (
	// AllowFromNamespace admits the Pods of the same namespace.
	AllowFromNamespace = "[{podSelector: {}}]"
	// AllowFromEveryone also admits clients outside the cluster.
	AllowFromEveryone = "[{namespaceSelector: {}}, {ipBlock: {cidr: 0.0.0.0/0}}]"
)

// NetworkStatus says who can connect.
type NetworkStatus struct {
	// Audience is Namespace (only its Pods), AllowFrom (only these peers) or OtherPolicies (only what your own NetworkPolicies admit).
	// The other values admit everyone, and say why: Everyone (allowFrom says so), Tokens, Exposed (by the type of the Service),
	// UnknownClients (see openByDefault) or Pending (the NetworkPolicy is not written yet).
	Audience Audience `json:"audience"`
	// OpenByDefault is true for a Chroma from an earlier release or from ChromaDB.Operator, until it has spec.access.allowFrom.
	// Its clients are unknown, so it is not limited to its namespace.
	// +optional
	OpenByDefault bool `json:"openByDefault,omitempty"`
	// OtherPolicies are the NetworkPolicies that select the server or its gateway, so that the default admits nobody there.
	// +optional
	// +listType=atomic
	OtherPolicies []string `json:"otherPolicies,omitempty"`
}
