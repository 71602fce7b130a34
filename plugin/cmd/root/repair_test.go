package root_test

import (
	"net/http"
	"testing"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestRepair(t *testing.T) {
	args := func(more ...string) []string { return append([]string{"repair", "demo", "--wait=false"}, more...) }
	agent := func(s *fixture.Server) { s.AddAgent("demo-1") }
	cases := map[string]fixture.Change{
		"Server": {Reason: "The agent gets the request before the Pod is deleted.", State: "ready", Before: agent, Args: args("--yes"), Writes: 2},
		"Large": {
			Reason: "1,000,000 vectors of 384 dimensions took 29 seconds to compare, and 8 minutes to index.", State: "ready", Args: args("--dry-run", "client"),
			Before: func(s *fixture.Server) {
				agent(s)
				s.Agent.VectorSize = 1_000_000 * 384 * 4
			},
		},
		"NotAsked": {Reason: "Without a terminal, --yes is required.", State: "ready", Before: agent, Args: args(), Code: exit.Usage},
		"Client":   {Reason: "A client-side dry run asks the agent for nothing.", State: "ready", Before: agent, Args: args("--dry-run", "client")},
		"Incident": {Reason: "The function would not start the server again, so it is not stopped.", State: "incident", Args: args("--yes"), Code: exit.Refused},
		"NoAgent":  {Reason: "Nothing checks the volume.", State: "ready", Args: args("--yes"), Code: exit.Unhealthy},
		"NoAnswer": {Reason: "The agent does not answer.", State: "ready", Before: agent, Args: args("--yes"), Fault: fixture.Break("/proxy/"), Code: exit.Error},
		"Refused": {
			Reason: "Without the request, the Pod is not deleted.", State: "ready", Before: agent, Args: args("--yes"), Fault: fixture.Break("/check"), Code: exit.Error,
		},
		"LogIncomplete": {
			Reason: "The log cannot restore all vectors.", State: "ready", Args: args("--yes"), Writes: 2,
			Before: func(s *fixture.Server) {
				agent(s)
				s.Agent.Prepared.State = chroma.VolumeLogIncomplete
			},
		},
		"Unreadable": {
			Reason: "A damaged database must not prevent its check.",
			State:  "ready", Before: agent, Args: args("--yes"), Writes: 2, Want: "The agent cannot read the volume",
			Fault: fixture.Once("/proxy/volume", 0, func(w http.ResponseWriter, _ *http.Request) bool {
				http.Error(w, "database disk image is malformed", http.StatusInternalServerError)
				return true
			}),
		},
		"Distributed": {Reason: "Only single-node Chromas have an agent.", State: "distributed-ready", Args: args("--yes"), Code: exit.Usage},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}
