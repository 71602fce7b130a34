package validation

import "testing"

func withAccess(access string) string { return "{storage: {size: 1Gi}, access: " + access + "}" }

func TestAccessRules(t *testing.T) {
	checkRules(t, map[string]ruleCase{
		"Tokens": {reason: "Two lines protect a Chroma.", spec: `{storage: {size: 1Gi}, access: {tokensSecret: {name: tokens}}}`},
		"All": {
			reason: "Peers are those of a NetworkPolicy.",
			spec: `{storage: {size: 1Gi}, access: {tokensSecret: {name: tokens}, tlsSecret: {name: tls}, ` +
				`allowFrom: [{podSelector: {}}, {ipBlock: {cidr: 10.0.0.0/8}}]}}`,
		},
		"OnlyTLS":   {reason: "The proxy serves TLS without tokens.", spec: withAccess(`{tlsSecret: {name: tls}}`)},
		"OnlyPeers": {reason: "A NetworkPolicy needs no tokens.", spec: withAccess(`{allowFrom: [{podSelector: {}}]}`)},
		"Clients": {
			reason: "A client needs only a name.",
			spec:   withAccess(`{clients: [{name: app}, {name: shop, tenant: acme, database: shop, readOnly: true, rotation: 2}]}`),
		},
		"SameName":    {reason: "Both would get one Secret.", spec: withAccess(`{clients: [{name: app}, {name: app}]}`), want: "Duplicate value"},
		"ClientName":  {reason: "It is a part of a name.", spec: withAccess(`{clients: [{name: system.admin}]}`), want: "only lowercase letters"},
		"EmptyTenant": {reason: "It would open the whole server.", spec: withAccess(`{clients: [{name: app, tenant: ""}]}`), want: "at least 3"},
		"Mistyped":    {reason: "The API server drops the field.", spec: withAccess(`{tokenSecret: {name: tokens}}`), want: "no known field"},
		"OnlyLimited": {reason: "They would limit nobody.", spec: withAccess(`{limitedTokensSecret: {name: a}}`), want: "requires no token"},
		"LosesTokens": {
			reason: "A mistyped field must not open the server.", old: withAccess(`{tokensSecret: {name: tokens}}`),
			spec: withAccess(`{tokenSecret: {name: tokens}, allowFrom: [{podSelector: {}}]}`), want: "would need no token",
		},
		"Opened": {reason: "This is on purpose.", old: withAccess(`{tokensSecret: {name: tokens}}`), spec: withAccess(`{allowAnonymous: true}`)},
		"LosesClients": {
			reason: "A refusal would keep the last token valid.", old: withAccess(`{clients: [{name: app}]}`), spec: withAccess(`{}`),
		},
		"AnonymousClients": {
			reason: "Nothing would check the tokens.", spec: withAccess(`{allowAnonymous: true, clients: [{name: app}]}`), want: "no token is checked",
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
