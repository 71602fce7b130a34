package twin

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/traffic"
)

// An outcome of the traffic in one setup.
type outcome struct {
	traffic.Result

	peak sample
}

func (s *setup) measure(plan traffic.Plan) outcome {
	stop, began := s.peaks(), time.Now()
	o := outcome{Result: traffic.Run(s.Context(), s.target, plan)}
	o.peak = stop()
	s.Logf("%d requests in %.0f s, of which %d searches for files. %d failed. Peaks: server %s, agent %s, report %s, gateway %s, WAL %d MiB, other files %d MiB",
		o.Requests, time.Since(began).Seconds(), o.FileSearches, len(o.Failures), o.peak.Server, o.peak.Agent,
		o.peak.Report, o.peak.Gateway, o.peak.WAL>>20, o.peak.Disk>>20)
	return o
}

// overlapped says whether a search for files has failed because of their refresh. Chroma alone has this fault too, but rarely.
func overlapped(failure string) bool {
	return strings.Contains(failure, traffic.Files+" query") && strings.Contains(failure, "Error finding id")
}

func number(t *testing.T, variable, otherwise string) uint64 {
	t.Helper()
	n, err := strconv.ParseUint(cmp.Or(os.Getenv(variable), otherwise), 10, 64)
	if err != nil {
		t.Fatalf("%s must be a number: %v", variable, err)
	}
	return n
}

// TestTwin reads TWIN_SEED and TWIN_ROUNDS. From 80 rounds on, one application leaves more connections open than a gateway accepts.
func TestTwin(t *testing.T) {
	skip.Below(t, level.Merge)
	server.Require(t, version)
	plan, agent := traffic.Plan{Seed: number(t, "TWIN_SEED", "1"), Rounds: int(number(t, "TWIN_ROUNDS", "80"))}, buildAgent(t)
	versions, setups := []string{version}, map[string]parts{
		"Shortest":         {version: version},
		"AccessAndGateway": {version: version, access: true, gateway: true},
	}
	if level.Includes(level.All) {
		versions, setups["ShortestVecturaDB"] = append(versions, server.VecturaDB), parts{version: server.VecturaDB}
		setups["Access"], setups["Gateway"] = parts{version: version, access: true}, parts{version: version, gateway: true}
	}
	twins := map[string]outcome{}
	for _, version := range versions {
		t.Run("Alone/"+version, func(t *testing.T) {
			server.Require(t, version)
			alone := start(t, agent, parts{version: version, alone: true}).measure(plan)
			if failures := slices.DeleteFunc(alone.Failures, overlapped); len(failures)+len(alone.Wrong) > 0 {
				t.Fatalf("the server alone must serve this traffic, got %q and %q", failures, alone.Wrong)
			}
			twins[version] = alone
		})
	}
	for name, with := range setups {
		t.Run(name, func(t *testing.T) {
			alone, hasRun := twins[with.version]
			if !hasRun {
				skip.CannotRunf(t, "the server alone has not run")
			}
			s, plan := start(t, agent, with), plan
			if with.gateway {
				plan.Halfway = s.replace
			}
			ours := s.measure(plan)
			if problems := slices.Concat(ours.Failures, ours.Wrong); len(problems) > 0 {
				t.Errorf("%d requests failed or got a wrong answer, for example:\n%s", len(problems), strings.Join(problems[:min(10, len(problems))], "\n"))
			}
			if diff := gocmp.Diff(alone.Answers, ours.Answers); diff != "" {
				t.Errorf("answers: -alone, +ours:\n%.3000s", diff)
			}
			for _, problem := range exceeded(peakLimits(alone, ours.peak)) {
				t.Errorf("during the traffic, %s", problem)
			}
			for _, status := range s.reported() {
				if status.Fault != "" || status.Restart {
					t.Errorf("want no alarm, got %+v", status)
				}
			}
			must(t, retry.Policy{Timeout: time.Minute, Pause: 100 * time.Millisecond}.Do(t.Context(), func() (bool, error) {
				if problems := exceeded(restLimits(s.sample())); len(problems) > 0 {
					return true, fmt.Errorf("after the traffic, %s", strings.Join(problems, ", and "))
				}
				return false, nil
			}))
		})
	}
}

type limit struct {
	what      string
	got, most int64
}

func peakLimits(alone outcome, ours sample) []limit {
	const container = 256 << 20
	return []limit{
		// The memory of an allocator varies, and a restart replays the end of the log.
		{"the memory of the server", ours.Server.Memory, alone.peak.Server.Memory*5/4 + 32<<20},
		{"the memory of the agent", ours.Agent.Memory, container / 2},
		{"the memory of the gateway", ours.Gateway.Memory, container / 2},
		// In WAL mode, each of the server's ten connections to SQLite has one more file.
		{"the open files of the server", ours.Server.OpenFiles, alone.peak.Server.OpenFiles + 50},
		{"the open files of the agent", ours.Agent.OpenFiles, alone.peak.Server.OpenFiles},
		{"the open files of the gateway", ours.Gateway.OpenFiles, alone.peak.Server.OpenFiles},
		{"the WAL", ours.WAL, 3 * sqlite.LargeWAL},
		// The log keeps each write, with its ID and metadata. The tuning adds indexes.
		{"the other files", ours.Disk, alone.peak.Disk*5/4 + 2*alone.Written},
	}
}

// restLimits hold when the clients have left. The proxy and the gateway keep some connections to the server.
func restLimits(ours sample) []limit {
	return []limit{
		{"the open files of the agent", ours.Agent.OpenFiles, 70},
		{"the open files of the gateway", ours.Gateway.OpenFiles, 40},
		{"the WAL", ours.WAL, sqlite.LargeWAL},
	}
}

func exceeded(limits []limit) (problems []string) {
	for _, l := range limits {
		if l.got > l.most {
			problems = append(problems, fmt.Sprintf("%s: %d, want at most %d", l.what, l.got, l.most))
		}
	}
	return problems
}
