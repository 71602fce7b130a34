package v1alpha1

import (
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/utils/ptr"
)

const (
	// TokenHeader is a header in which Chroma's clients send a token.
	TokenHeader = "X-Chroma-Token"
	// ReaderPrefix begins the names of clients that cannot change anything.
	ReaderPrefix = "reader."
)

// Roles of the Secrets for spec.access.clients.
const (
	RoleIssuedTokens = "issued-tokens"
	// RoleClientPrefix and the name of a client are the role of its Secret.
	RoleClientPrefix = "client-secret."
)

// Access says who can use the server, or the frontends of a distributed Chroma. With clients or tokensSecret, each request needs a token.
// The agent in the Pod checks the tokens.
//
// +kubebuilder:validation:XValidation:rule=`oldSelf.hasValue() || has(self.clients) || has(self.tokensSecret) || has(self.tlsSecret) || has(self.allowFrom) || has(self.allowAnonymous)`,message="access has no known field: check their spelling, or require tokens with clients: [{name: app}]",optionalOldSelf=true
// +kubebuilder:validation:XValidation:rule=`!has(oldSelf.tokensSecret) || has(self.tokensSecret) || has(self.clients) || has(self.allowAnonymous) && self.allowAnonymous`,message="without tokensSecret, the server would need no token: keep it, list clients, or set allowAnonymous: true",fieldPath=`.tokensSecret`,reason=FieldValueRequired
// +kubebuilder:validation:XValidation:rule=`!has(self.allowAnonymous) || !self.allowAnonymous || !has(self.clients) && !has(self.tokensSecret)`,message="with allowAnonymous, no token is checked: remove it, or remove clients and tokensSecret",fieldPath=`.allowAnonymous`,reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule=`!has(self.limitedTokensSecret) || has(self.clients) || has(self.tokensSecret)`,message="limitedTokensSecret alone requires no token: also set clients, which can be [], or tokensSecret",fieldPath=`.limitedTokensSecret`
// +kubebuilder:validation:XValidation:rule=`!has(self.limitedTokensSecret) || !has(self.tokensSecret) || self.limitedTokensSecret.name != self.tokensSecret.name`,message="limitedTokensSecret must be another Secret than tokensSecret, whose tokens open the whole server: choose another name",fieldPath=`.limitedTokensSecret`
type Access struct {
	// Clients each get a random token, in a Secret <name>-client-<client> that also has the address of the server. Removing an entry
	// revokes its token for ever. The first list restarts the server. Later changes take effect within about a minute, without a restart.
	// After you have removed the list, the server still requires tokens, until you set allowAnonymous.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=100
	Clients []Client `json:"clients,omitzero"`
	// AllowAnonymous opens a server that has required tokens. Every client that can connect can then read and delete the data.
	// +optional
	AllowAnonymous bool `json:"allowAnonymous,omitempty"`
	// TokensSecret has tokens that you manage: the key is the client's name, the value its token. A client whose name begins with
	// reader. cannot change anything. Changes take effect within about a minute, without a restart.
	// +optional
	TokensSecret SecretReference `json:"tokensSecret,omitzero"`
	// LimitedTokensSecret has the tokens for one tenant or database: the key is the client's name, the value is YAML with token, tenant,
	// and optionally database and readOnly. The Secret need not exist. Default: <name>-limited-tokens. Another name restarts the server.
	// +optional
	LimitedTokensSecret *SecretReference `json:"limitedTokensSecret,omitempty"`
	// TLSSecret of type kubernetes.io/tls, for example from cert-manager. With it, the server accepts only TLS.
	// +optional
	TLSSecret *SecretReference `json:"tlsSecret,omitempty"`
	// AllowFrom are the peers of a NetworkPolicy, like podSelector: {matchLabels: {app: api}}. Only they can reach the port for clients, if the
	// network of the cluster enforces NetworkPolicies. Backups, restores and copies in the same namespace need no peer.
	// For everyone: [{namespaceSelector: {}}, {ipBlock: {cidr: 0.0.0.0/0}}]. Empty: a new Chroma admits only its own namespace,
	// unless it has tokens or a Service of the type NodePort or LoadBalancer.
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

// A Client of the server, for which the function issues a token.
type Client struct {
	// Name of the client in logs and metrics, and the end of the name of its Secret.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')`,message="name must have only lowercase letters, digits and hyphens, and begin and end with a letter or digit"
	Name string `json:"name"`
	// Tenant limits the token to this tenant. Without a tenant and a database, the token opens the whole server.
	// +optional
	Tenant ScopeName `json:"tenant,omitempty"`
	// Database limits the token to this database of the tenant, or of default_tenant. The first request creates both, if the client can write.
	// +optional
	Database ScopeName `json:"database,omitempty"`
	// ReadOnly keeps the client from changing anything.
	// +optional
	ReadOnly bool `json:"readOnly,omitempty"`
	// Rotation replaces the token whenever this number changes. An earlier number gives another new token. Then restart the application.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Rotation int32 `json:"rotation,omitempty"`
}

// A ScopeName is the name of a tenant or a database. It is never empty, because a variable that was not replaced would widen a token.
// +kubebuilder:validation:MaxLength=128
// +kubebuilder:validation:XValidation:rule=`size(self) >= 3 && self == self.trim() && !self.matches(r'[/\x5c\p{Cc}]')`,message="the name needs at least 3 characters, without slashes, control characters, or spaces at its ends"
type ScopeName string

// RequiresTokens says whether each request needs a token. The access can be nil. For a Chroma, ask its EffectiveAccess.
func (a *Access) RequiresTokens() bool {
	return a.IssuesTokens() || a != nil && a.TokensSecret.Name != ""
}

// IssuesTokens says whether the server accepts tokens of the function. An empty list of clients counts. The access can be nil.
func (a *Access) IssuesTokens() bool { return a != nil && a.Clients != nil }

// OfProxy returns the part that the agent's proxy serves, which is all that changes a Pod. Nil: there are neither tokens nor TLS.
func (a *Access) OfProxy() *Access {
	if a == nil || !a.RequiresTokens() && a.TLSSecret == nil {
		return nil
	}
	out := &Access{TokensSecret: a.TokensSecret, LimitedTokensSecret: a.LimitedTokensSecret, TLSSecret: a.TLSSecret}
	if a.IssuesTokens() {
		out.Clients = []Client{}
	}
	return out
}

// AfterClients returns what an access means for a server that has had clients: it still requires tokens, unless it allows anonymous
// clients. The access can be nil.
func (a *Access) AfterClients() *Access {
	out := ptr.Deref(a, Access{})
	if out.Clients == nil && !out.AllowAnonymous {
		out.Clients = []Client{}
	}
	return &out
}

// EffectiveAccess is spec.access as the function applies it. It can be nil. The deciders have it in their copy of the spec.
func (c *Chroma) EffectiveAccess() *Access {
	if c.Status.IssuedTokensSecret != "" {
		return c.Spec.Access.AfterClients()
	}
	return c.Spec.Access
}

// IssuedTokensSecretName of the Secret in which the server finds the tokens of all clients.
func IssuedTokensSecretName(chroma string) string { return chroma + "-issued-tokens" }

// ClientSecretName of the Secret for the application of a client.
func ClientSecretName(chroma, client string) string { return chroma + "-client-" + client }
