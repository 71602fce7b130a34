package root_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/fakeapi"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func loadsOtherIndex(s *fixture.Server) {
	s.Vald = &fakeapi.Vald{Indexes: map[string]fakeapi.ValdIndex{
		"vald-agent-1": {Dimension: 384, DistanceType: "Cosine", ObjectType: "HalfFloat"},
	}}
}

func TestValdProbes(t *testing.T) {
	skip.Below(t, level.Merge)
	fails := func(method string) func(*fixture.Server) {
		return func(s *fixture.Server) {
			s.Vald.Fault = func(_ context.Context, _, called string) error {
				return map[string]error{method: errors.New("broken")}[called]
			}
		}
	}
	hangs := func(s *fixture.Server) {
		s.Vald.Fault = func(ctx context.Context, _, _ string) error {
			<-ctx.Done()
			return ctx.Err()
		}
	}
	interrupts := func(s *fixture.Server) {
		s.Vald.Fault = func(context.Context, string, string) error {
			if s.Vald.HasVector() {
				s.Interrupt()
			}
			return nil
		}
	}
	forbids := func(s *fixture.Server) { s.Fault = fixture.Forbid("/portforward") }
	metrics := func(code int) func(*fixture.Server) { return func(s *fixture.Server) { s.MetricsStatus = code } }
	const saved = "vald-saved"
	cases := map[string]struct {
		state, command string
		before         func(*fixture.Server)
		code           exit.Code
		want           string
	}{
		"Status":          {saved, "status", nil, exit.Fine, "save their indexed vectors every"},
		"StatusJSON":      {saved, "status -o json", nil, exit.Fine, `"stored": 5000, "unindexed": 20`},
		"StatusInMemory":  {"vald-held-restart", "status", nil, exit.Fine, "only in memory: 10,000 stored and 40 not yet indexed"},
		"StatusForbidden": {saved, "status", forbids, exit.Fine, "create pods/portforward"},
		"StatusHangs":     {saved, "status", hangs, exit.Fine, "cannot ask vald-agent-0, vald-agent-1"},
		"StatusMetrics":   {saved, "status", metrics(http.StatusNotFound), exit.Fine, "MetricsAPIMissing"},
		"StatusIndex":     {saved, "status", loadsOtherIndex, exit.Fine, "AgentHasOtherIndex"},
		"Check":           {saved, "check", nil, exit.Fine, "inserted, read and removed"},
		"OnlyReads":       {saved, "check --write=false", fails("Insert"), exit.Fine, "each agent has dimension 768"},
		"InMemory":        {"vald-held-restart", "check", nil, exit.Fine, "warning Saves"},
		"OtherEdges":      {"vald-completed", "check", nil, exit.Fine, "searchEdgeSize from 50 to 100"},
		"InsertFails":     {saved, "check", fails("Insert"), exit.Unhealthy, "cannot insert"},
		"ReadFails":       {saved, "check", fails("GetObject"), exit.Unhealthy, "cannot read the inserted"},
		"RemoveFails":     {saved, "check", fails("Remove"), exit.Unhealthy, "test vector kubectl-chroma-check-"},
		"AgentFails":      {saved, "check", fails("IndexInfo"), exit.Unhealthy, "failed Agents"},
		"Interrupted":     {saved, "check", interrupts, exit.Fine, "The test vector is removed"},
		"Forbidden":       {saved, "check", forbids, exit.Fine, "skipped Write"},
		"NoMetrics":       {saved, "check", metrics(http.StatusNotFound), exit.Unhealthy, "no metrics API"},
		"MetricsDown":     {saved, "check", metrics(http.StatusServiceUnavailable), exit.Unhealthy, "describe apiservice"},
		"Remote":          {"vald-delivered", "check", metrics(http.StatusNotFound), exit.Fine, "in each of these clusters"},
		"Operator":        {"vald-operator-forbidden", "check", nil, exit.Unhealthy, "valdreleases/finalizers"},
		"Manager":         {"vald-manager-crashes", "check", nil, exit.Unhealthy, "failed Pods"},
		"OtherIndex": {
			saved, "check", loadsOtherIndex, exit.Unhealthy,
			"vald-agent-1 has dimension 384 instead of 768 and another distanceType than l2 and objectType float16 instead of float",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			server.RealTime, server.Vald = true, &fakeapi.Vald{}
			if tc.before != nil {
				tc.before(server)
			}
			args := strings.Fields(tc.command + " vor/demo -n default")
			var got fixture.Result
			if name == "StatusHangs" {
				got = fixture.RunUntilForwardTimesOut(t, server, args...)
			} else {
				got = fixture.Run(t, server, "", append(args, "--request-timeout", "1m")...)
			}
			wantWords(t, got, tc.code, tc.want)
			if diff := cmp.Diff(name == "RemoveFails", server.Vald.HasVector()); diff != "" {
				t.Errorf("the test vector is left: -want, +got:\n%s", diff)
			}
			if name == "Status" || name == "Check" {
				golden.Compare(t, t.Name()+".txt", got.String())
			}
		})
	}
}

// wantWords ignores where the lines of the output end.
func wantWords(t *testing.T, got fixture.Result, code exit.Code, words string) {
	t.Helper()
	if got.Code != code || !strings.Contains(strings.Join(strings.Fields(got.Out+got.Err), " "), words) {
		t.Errorf("want exit code %d and %q, got:\n%s", code, words, got)
	}
}

func TestValdReasonsHavePlaceholdersOnlyInCommands(t *testing.T) {
	for _, entry := range finding.Vald() {
		text := fixture.Run(t, nil, "", "explain", string(entry.Reason)).Out
		for line := range strings.Lines(text) {
			if strings.Contains(line, "<") && !strings.HasPrefix(strings.TrimSpace(line), "kubectl ") {
				t.Errorf("%s: %s", entry.Reason, line)
			}
		}
	}
}
