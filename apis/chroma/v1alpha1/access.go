package v1alpha1

import networkingv1 "k8s.io/api/networking/v1"

const (
	// TokenHeader is a header in which Chroma's clients send a token.
	TokenHeader = "X-Chroma-Token"
	// ReaderPrefix begins the names of clients that cannot change anything.
	ReaderPrefix = "reader."
)

// Access lets only clients with a token reach the server, or the frontends of a distributed Chroma. The agent in the Pod checks the tokens.
//
// +kubebuilder:validation:XValidation:rule=`!has(self.limitedTokensSecret) || self.limitedTokensSecret.name != self.tokensSecret.name`,message="limitedTokensSecret must be another Secret than tokensSecret, whose tokens open the whole server: choose another name",fieldPath=`.limitedTokensSecret`
type Access struct {
	// TokensSecret has a token for each client: the key is the client's name, the value its token. A client whose name begins with
	// reader. cannot change anything. Changes take effect within about a minute, without a restart.
	TokensSecret SecretReference `json:"tokensSecret"`
	// LimitedTokensSecret has the tokens for one tenant or database: the key is the client's name, the value is YAML with token, tenant,
	// and optionally database and readOnly. The Secret need not exist. Default: <name>-limited-tokens. Another name restarts the server.
	// +optional
	LimitedTokensSecret *SecretReference `json:"limitedTokensSecret,omitempty"`
	// TLSSecret of type kubernetes.io/tls, for example from cert-manager. With it, the server accepts only TLS.
	// +optional
	TLSSecret *SecretReference `json:"tlsSecret,omitempty"`
	// AllowFrom are the peers of a NetworkPolicy, like podSelector: {matchLabels: {app: api}}. Only they can reach the port for clients, if the
	// network of the cluster enforces NetworkPolicies. Backups, restores and copies in the same namespace need no peer.
	// Empty: no NetworkPolicy.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule=`self.all(peer, has(peer.podSelector) || has(peer.namespaceSelector) || has(peer.ipBlock))`,message="each peer needs a podSelector, a namespaceSelector or an ipBlock, like podSelector: {matchLabels: {app: api}}"
	AllowFrom []networkingv1.NetworkPolicyPeer `json:"allowFrom,omitempty"`
}

// LimitedTokensSecretName of a Chroma. Empty: it can have no limited tokens, because its tokensSecret has this name.
func (a Access) LimitedTokensSecretName(chroma string) string {
	name := chroma + "-limited-tokens"
	if a.LimitedTokensSecret != nil {
		name = a.LimitedTokensSecret.Name
	}
	if name == a.TokensSecret.Name {
		return ""
	}
	return name
}
