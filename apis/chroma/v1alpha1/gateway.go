package v1alpha1

import "time"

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
)
