package v1

// A Network says who can connect to a Chroma, if the network of the cluster enforces NetworkPolicies.
type Network struct {
	// The value of status.network.audience, like Namespace or AllowFrom.
	Audience string `json:"audience"`
	// The same in words.
	Message string `json:"message"`
	// Your own NetworkPolicies that take the place of the default.
	OtherPolicies []string `json:"otherPolicies,omitempty"`
	// The line for spec.access that keeps the Chroma open on a new cluster. Missing if the manifest already decides who may connect.
	ManifestLine string `json:"manifestLine,omitempty"`
}
