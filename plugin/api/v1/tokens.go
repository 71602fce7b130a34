package v1

// The kinds of the documents about tokens.
const (
	KindToken     = "Token"
	KindTokenList = "TokenList"
)

// Token is the output of token create.
type Token struct {
	Header
	// The namespace of the Chroma.
	Namespace string `json:"namespace"`
	// The name of the Chroma.
	Name string `json:"name"`
	// The client that has the token.
	Client Client `json:"client"`
	// The token. Missing with --secret, and in a dry run.
	Token string `json:"token,omitempty"`
	// The Secret for the application, with --secret.
	ApplicationSecret string `json:"applicationSecret,omitempty"`
}

// TokenList is the output of token list. It has no tokens.
type TokenList struct {
	Header
	// The namespace of the Chroma.
	Namespace string `json:"namespace"`
	// The name of the Chroma.
	Name string `json:"name"`
	// The clients, sorted by name.
	Items []Client `json:"items"`
}

// Client of a single-node Chroma with spec.access.
type Client struct {
	// The name of the client: its key in the Secret.
	Name string `json:"name"`
	// The Secret that has its token.
	Secret string `json:"secret"`
	// The tenant that the token opens. Missing for a token for the whole server, and for some invalid entries.
	Tenant string `json:"tenant,omitempty"`
	// The database that the token opens. Missing if it opens all databases.
	Database string `json:"database,omitempty"`
	// Whether the client cannot change anything.
	ReadOnly bool `json:"readOnly"`
	// Why the agent ignores this entry, or why the Secret of a listed client lacks its token. Missing if there is no problem.
	Problem string `json:"problem,omitempty"`
	// Whether the last applied manifest of the Secret lacks this key. Missing if it has the key, or there is no manifest.
	NotInManifest bool `json:"notInManifest,omitempty"`
}
