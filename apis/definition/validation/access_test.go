package validation

import "testing"

func TestAccessRules(t *testing.T) {
	checkRules(t, map[string]ruleCase{
		"Tokens": {reason: "Two lines protect a Chroma.", spec: `{storage: {size: 1Gi}, access: {tokensSecret: {name: tokens}}}`},
		"All": {
			reason: "Peers are those of a NetworkPolicy.",
			spec: `{storage: {size: 1Gi}, access: {tokensSecret: {name: tokens}, tlsSecret: {name: tls}, ` +
				`allowFrom: [{podSelector: {}}, {ipBlock: {cidr: 10.0.0.0/8}}]}}`,
		},
		"NoTokens": {
			reason: "A certificate alone does not control the access.", spec: `{storage: {size: 1Gi}, access: {tlsSecret: {name: tls}}}`, want: "tokensSecret",
		},
		"EmptyPeer": {
			reason: "The API server would refuse the NetworkPolicy.",
			spec:   `{storage: {size: 1Gi}, access: {tokensSecret: {name: tokens}, allowFrom: [{}]}}`, want: "each peer needs a podSelector",
		},
		"Distributed": {
			reason: "Each frontend gets a proxy.", spec: distributed("") + "access: {tokensSecret: {name: tokens}}",
		},
	})
}
