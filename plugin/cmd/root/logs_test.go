package root_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestLogs(t *testing.T) {
	watch := func(state, last map[string]any) func(*fixture.Server) {
		return setField("Pod", "demo-1", []any{
			map[string]any{"name": "chroma"}, map[string]any{"name": "watch", "state": state, "lastState": last},
		}, "status", "containerStatuses")
	}
	const prepare, server = "prepare  container=prepare&previous=false\n", "chroma  container=chroma&previous=false\n"
	cases := map[string]struct {
		state, args string
		before      func(*fixture.Server)
		code        exit.Code
		want        string
	}{
		"ServerAndNotAgent": {state: "access", want: "container=chroma&previous=false\n"},
		"AllContainers": {
			state: "access", args: "--all-containers", want: prepare + server + "watch  container=watch&previous=false\nreport  container=report&previous=false\n",
		},
		"NotStarted": {
			state: "access", args: "--all-containers", before: watch(map[string]any{"waiting": map[string]any{}}, map[string]any{}), want: prepare + server,
		},
		"OnlyRestarted": {
			state: "access", args: "-p --all-containers", before: watch(map[string]any{}, map[string]any{"terminated": map[string]any{}}),
			want: "container=watch&previous=true\n",
		},
		"OneContainer":      {state: "access", args: "-c chroma -p --tail 3", want: "container=chroma&previous=true&tailLines=3\n"},
		"Since":             {state: "access", args: "--since 90s", want: "container=chroma&previous=false&sinceSeconds=90\n"},
		"FollowOverSilence": {state: "ready", args: "-c chroma -f", want: "container=chroma&follow=true&previous=false\nlater\n"},
		"Component": {
			state: "distributed-ready", args: "--component queryService",
			want: "query-service-0  container=query-service&previous=false\nquery-service-1  container=query-service&previous=false\n",
		},
		"UnknownContainer": {state: "ready", args: "-c agent", code: exit.Usage},
		"NoComponents":     {state: "ready", args: "--component sysdb", code: exit.Usage},
		"NoPod":            {state: "pvc-lost", code: exit.Unhealthy},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			if tc.before != nil {
				tc.before(server)
			}
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				if !strings.HasSuffix(r.URL.Path, "/log") {
					return false
				}
				fmt.Fprintln(w, "\x1b[2m"+r.URL.RawQuery+"\x1b[0m") // Chroma colors its log.
				if r.URL.Query().Has("follow") {
					w.(http.Flusher).Flush()
					time.Sleep(time.Minute)
					fmt.Fprintln(w, "later")
				}
				return true
			}
			got := fixture.Run(t, server, "", strings.Fields("logs demo "+tc.args)...)
			if diff := cmp.Diff(tc.want, got.Out); diff != "" || got.Code != tc.code {
				t.Errorf("want exit code %d, -want, +got:\n%s\n%s", tc.code, diff, got)
			}
		})
	}
}
