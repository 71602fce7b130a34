package v1

import "time"

// Gateway holds the requests of clients while the server restarts.
type Gateway struct {
	// The name of its Deployment.
	Name string `json:"name"`
	// How many Pods it should have.
	Wanted int32 `json:"wanted"`
	// How many Pods are ready.
	Ready int32 `json:"ready"`
	// How long a request waits for the server, in seconds.
	HoldTimeoutSeconds float64 `json:"holdTimeoutSeconds"`
	// Whether the Service for clients leads to the gateway. Otherwise, it leads to the server.
	InUse bool `json:"inUse"`
}

// HoldTimeout is how long a request waits for the server.
func (g *Gateway) HoldTimeout() time.Duration {
	return time.Duration(g.HoldTimeoutSeconds * float64(time.Second))
}

// Clients says what happens to requests while the server restarts.
type Clients struct {
	// Wait: a ready gateway holds them. TimeOut: it holds them, but not for the whole downtime. Fail: nothing holds them. Or Unknown.
	Outcome ClientOutcome `json:"outcome"`
	// The same with its cause, in one or two sentences.
	Message string `json:"message"`
}

// ClientOutcome of the requests during a restart.
type ClientOutcome string

// The outcomes of requests.
const (
	ClientsWait    ClientOutcome = "Wait"
	ClientsTimeOut ClientOutcome = "TimeOut"
	ClientsFail    ClientOutcome = "Fail"
	ClientsUnknown ClientOutcome = "Unknown"
)
