package root_test

import (
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestStatusPrintsNames(t *testing.T) {
	type result struct {
		Out  string
		Code exit.Code
	}
	cases := map[string]struct {
		state, args string
		want        result
	}{
		"Chromas":   {"pvc-lost", "", result{"chroma/demo\n", exit.Fine}},
		"Valds":     {"vald-completed", "-A", result{"valdoperatorrelease/demo\n", exit.Fine}},
		"NoMatch":   {"ready", "-l team=none", result{"", exit.Fine}},
		"AsPrinted": {"ready", "chroma/demo", result{"chroma/demo\n", exit.Fine}},
		"Unhealthy": {"pvc-lost", "demo", result{"chroma/demo\n", exit.Unhealthy}},
		"Absent":    {"ready", "other", result{"", exit.Error}},
		"Watch":     {"ready", "-w", result{"", exit.Usage}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, tc.state)...), "", strings.Fields("status -o name "+tc.args)...)
			if diff := cmp.Diff(tc.want, result{got.Out, got.Code}); diff != "" {
				t.Errorf("-want, +got:\n%s\n%s", diff, got)
			}
		})
	}
}

func TestWideStatusIsVerbose(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	for _, command := range []string{"status", "status demo"} {
		run := func(flags string) string {
			return fixture.Run(t, server, "", strings.Fields(command+flags)...).String()
		}
		if diff := cmp.Diff(run(" --verbose"), run(" -o wide")); diff != "" || run(" -o wide") == run("") {
			t.Errorf("%s: want more than the default: -verbose, +wide:\n%s", command, diff)
		}
	}
}

// The PVC is lost after 5 seconds. The API server is away from 10 to 15 seconds, and the Chroma is deleted after 20.
func TestWatchedTableShowsEachChangeOnce(t *testing.T) {
	server, lost := fixture.Serve(t, fixture.Load(t, "ready")...), fixture.Load(t, "pvc-lost")
	began := sync.OnceValue(func() time.Time {
		time.AfterFunc(5*time.Second, func() { server.Become(lost) })
		time.AfterFunc(21*time.Second, func() { server.Become(nil) })
		time.AfterFunc(31*time.Second, server.Interrupt)
		return time.Now()
	})
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		since := time.Since(began())
		return since > 9*time.Second && since < 15*time.Second && fixture.Break("/chromas")(w, r)
	}
	got := fixture.Run(t, server, "", "status", "-w", "-o", "wide")
	want := []string{"ENDPOINT", " Ready ", "ENDPOINT", "PVCLost", "trying again", "ENDPOINT", "PVCLost", "No Chromas found"}
	seen := regexp.MustCompile(strings.Join(want, "|")).FindAllString(got.Shown, -1)
	if diff := cmp.Diff(want, seen); diff != "" || got.Code != exit.Fine {
		t.Errorf("-want, +got:\n%s\n%s", diff, got)
	}
}

func TestStatusReadsComponentsAsMap(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "distributed-ready")...)
	setField("Chroma", "demo", map[string]any{"queryService": map[string]any{"replicas": int64(2), "ready": int64(1)}}, "status", "components")(server)
	got := decoded[v1.Status](t, fixture.Run(t, server, "", "status", "demo", "-o", "json"))
	if diff := cmp.Diff([]v1.Component{{Name: "queryService", Tier: "workers", Wanted: 2, Ready: 1}}, got.Components); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
