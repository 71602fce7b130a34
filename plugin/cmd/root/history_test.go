package root_test

import (
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// written are the writes of one second, some time before the commands run.
func written(ago time.Duration, collection string, added, changed, deleted int64) report.Activity {
	at := fixture.Now().Add(-ago)
	return report.Activity{
		Tenant: "default_tenant", Database: "default_database", Collection: collection, First: at, Last: at, Added: added, Changed: changed, Deleted: deleted,
	}
}

// counting answers like an agent whose log has these writes, oldest first.
func counting(writes ...report.Activity) fixture.Fault {
	return answeringHistory(func(w http.ResponseWriter, r *http.Request) {
		query, err := history.ParseQuery(r.URL.RawQuery)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		var rows []report.Activity
		for _, one := range writes {
			if one.First.Before(query.Since) || !query.Until.IsZero() && one.First.After(query.Until) || query.Collection != "" && query.Collection != one.Collection {
				continue
			}
			one.Begin = one.First.Truncate(query.Interval)
			i := slices.IndexFunc(rows, func(row report.Activity) bool {
				return row.Begin.Equal(one.Begin) && row.Collection == one.Collection && row.Tenant == one.Tenant && row.Drop+one.Drop == ""
			})
			if i < 0 {
				rows = append(rows, one)
				continue
			}
			rows[i].Last, rows[i].Added, rows[i].Changed, rows[i].Deleted = one.Last, rows[i].Added+one.Added, rows[i].Changed+one.Changed, rows[i].Deleted+one.Deleted
		}
		for _, row := range rows {
			_ = json.NewEncoder(w).Encode(history.Line{Activity: &row})
		}
		_ = json.NewEncoder(w).Encode(history.Line{End: &history.End{}})
	})
}

func answeringHistory(answer http.HandlerFunc) fixture.Fault {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if !strings.HasSuffix(r.URL.Path, "/proxy"+report.PathHistory) {
			return false
		}
		answer(w, r)
		return true
	}
}

func twoDays(s *fixture.Server) { s.Agent.HistorySince = fixture.Now().Add(-48 * time.Hour) }

func TestHistory(t *testing.T) {
	args := func(more ...string) []string { return append([]string{"history", "demo"}, more...) }
	lines := func(text string) fixture.Fault {
		return answeringHistory(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, text) })
	}
	load, mistake := written(30*time.Hour, "books", 20_000, 0, 0), written(20*time.Minute, "books", 0, 0, 10_000)
	var busy []report.Activity
	for ago := 47 * time.Hour; ago > 0; ago -= 10 * time.Second {
		busy = append(busy, written(ago, "books", 1, 2, 0))
		if ago == 5*time.Hour+200*time.Second {
			busy = append(busy, written(ago-3*time.Second, "books", 0, 0, 9000))
		}
	}
	hostile := written(time.Hour, "a\x1b[2J'\n", 0, 0, 1)
	hostile.Tenant, hostile.Database = "shop\u202e", "\u009b1m"
	later := hostile
	later.First, later.Last = hostile.First.Add(time.Second), hostile.First.Add(time.Second)
	dropped := func(ago time.Duration, collection string, records int64, what report.Drop) report.Activity {
		row := written(ago, collection, 0, 0, records)
		row.Tenant, row.Database, row.Drop, row.Forgotten = "acme", "wiki", what, records == 0
		return row
	}
	const back = "kubectl chroma restore --at 2026-01-01T00:49:59Z --into demo -n default --tenant acme --database wiki "
	cases := map[string]fixture.Change{
		"DeletedCollection": {
			Reason: "It comes before the larger routine deletion of another team.", Args: args(), Want: back + "--collection handbook --only-missing",
			Fault: counting(mistake, dropped(10*time.Minute, "handbook", 2447, report.DropCollection), dropped(time.Minute, "scratch", 3, report.DropCollection)),
		},
		"DeletedDatabase": {
			Reason: "One command brings back all its collections.", Args: args("--tenant", "acme"), Want: back + "--only-missing",
			Fault: counting(mistake, dropped(10*time.Minute, "pages", 5, report.DropDatabase), dropped(10*time.Minute, "notes", 7, report.DropDatabase),
				dropped(time.Minute, "kubectl-chroma-check-1", 1, report.DropCollection)), // The golden file has no row for it.
		},
		"ForgottenCollection": {
			Reason: "Only an earlier backup can have it.", Args: args("-o", "yaml"), Want: "kubectl chroma backup list",
			Fault: counting(dropped(10*time.Minute, "handbook", 0, report.DropCollection)),
		},
		"Deletion": {
			Reason: "--at includes its second, so the command has the second before.",
			Args:   args(), Fault: counting(load, written(2*time.Hour, "films", 5, 3, 1), mistake),
			Want: "kubectl chroma restore --at 2026-01-01T00:39:59Z --into demo -n default",
		},
		"Busy": {
			Reason: "Two days of writes fit on a screen, and the restore keeps the good writes of the row.", Args: args(), Fault: counting(busy...),
			Want: "restore --at 2025-12-31T19:56:42Z",
		},
		"AcrossRows": {
			Reason: "The job began in the interval before.",
			Args:   args("--interval", "1m"), Want: "The deletion of 10,010 records of books began at 2026-01-01T00:39:58Z",
			Fault: counting(written(time.Hour, "books", 0, 0, 50), written(20*time.Minute+2*time.Second, "books", 0, 0, 10), mistake),
		},
		"OnlyChanges": {
			Reason: "A job can overwrite records too.",
			Args:   args(), Fault: counting(load, written(time.Hour, "books", 0, 500, 0), written(time.Minute, "books", 1, 0, 0)),
			Want: "--at 2025-12-31T23:59:59Z --name",
		},
		"Filtered": {
			Reason: "Times can have an offset, or be a duration.", Args: args("--since", "2026-01-01T01:00:00+01:00", "--until", "10m", "--collection", "books"),
			Fault: counting(load, written(30*time.Minute, "films", 1, 0, 0), mistake, written(time.Minute, "books", 1, 0, 0)),
			Want:  "from 2026-01-01T00:00:00Z to 2026-01-01T00:50:00Z",
		},
		"FirstSecond": {
			Reason: "No command may name a second before the history.",
			Args:   args(), Fault: counting(written(48*time.Hour, "books", 0, 0, 5)), Want: "The history lacks the second before",
		},
		"JSON": {
			Reason: "Each row has its command.",
			Args:   args("-o", "json"), Fault: counting(load, mistake), Want: `"restore": "kubectl chroma restore --of demo --at 2025-12-30T18:59:59Z`,
		},
		"Quiet":     {Reason: "There are no writes.", Args: args(), Fault: counting(), Want: "No writes were found"},
		"QuietYAML": {Reason: "A script gets an empty list.", Args: args("-o", "yaml"), Fault: counting(), Want: "items: []"},
		"Names":     {Reason: "Names of users do not control the terminal.", Args: args(), Fault: counting(hostile, later), Want: `"shop\u202e"`},
		"NoBackup": {
			Reason: "Only a backup can be restored.", State: "ready", Args: args(), Fault: counting(mistake), Want: "has no spec.backup",
			Before: func(s *fixture.Server) {
				twoDays(s)
				s.AddAgent("demo-1")
				s.Agent.Prepared.HistoryShortened = true
			},
		},
		"Slow": {
			Reason: "The count takes longer than a request may.",
			Args:   args("--request-timeout", "3s"), Want: "0s      waiting for another count to end\n2s      counting the writes of collection 2 of 3",
			Fault: answeringHistory(func(w http.ResponseWriter, r *http.Request) {
				for second := range 40 {
					_ = json.NewEncoder(w).Encode(history.Line{Progress: &history.Progress{Waiting: second < 2, Done: 1, Total: 3}})
					_ = http.NewResponseController(w).Flush()
					time.Sleep(time.Second)
				}
				counting(mistake)(w, r)
			}),
		},
		"Truncated": {
			Reason: "A part of the counts could hide the mistake.",
			Args:   args(), Fault: lines(`{"activity":{"collection":"books","added":1}}` + "\n"), Code: exit.Error, Want: "ended before the count was complete",
		},
		"Fails": {
			Reason: "The last line has the error.",
			Args:   args(), Fault: lines(`{"end":{"error":"too many intervals have writes"}}`), Code: exit.Error, Want: "too many intervals",
		},
		"Silent": {Reason: "The agent sends nothing.", Args: args("--request-timeout", "3s"), Fault: fixture.Hang("/proxy/history"), Code: exit.TimedOut},
		"NoHistory": {
			Reason: "The agent says why.", Before: func(s *fixture.Server) { s.Agent.NotCompacted = "The agent does not keep the log." }, Args: args(),
			Code: exit.Unhealthy, Want: "has no history. The agent does not keep the log.",
		},
		"TooEarly":    {Reason: "An empty table would say that nothing was written.", Args: args("--until", "49h"), Code: exit.Usage, Want: "is before the history"},
		"Backwards":   {Reason: "The times are swapped.", Args: args("--since", "1h", "--until", "2h"), Code: exit.Usage, Want: "is before --since"},
		"BadTime":     {Reason: "A time needs its zone.", Args: args("--since", "2026-01-01T00:00:00"), Code: exit.Usage, Want: "must be a time with its zone"},
		"BadInterval": {Reason: "The log has whole seconds.", Args: args("--interval", "500ms"), Code: exit.Usage, Want: "whole seconds"},
		"NoAgent":     {Reason: "Nothing keeps the log.", State: "ready", Args: args(), Code: exit.Unhealthy, Want: "has no agent"},
		"Hibernated":  {Reason: "There is no Pod.", State: "hibernated", Args: args(), Code: exit.Unhealthy, Want: "kubectl chroma wake"},
		"Starting":    {Reason: "The agent does not run yet.", State: "creating", Args: args(), Code: exit.Unhealthy, Want: "no running Pod"},
		"Distributed": {Reason: "Only single-node Chromas have an agent.", State: "distributed-ready", Args: args(), Code: exit.Usage, Want: "is distributed"},
	}
	for name, tc := range cases {
		if tc.State == "" {
			tc.State = "backup"
		}
		if tc.Before == nil {
			tc.Before = twoDays
		}
		t.Run(name, tc.Test)
	}
}

func TestHistorySendsOnlyDerivedToken(t *testing.T) {
	const token = "0123456789abcdef"
	cases := map[string]struct {
		reason, inSecret string
		fault            fixture.Fault
		code             exit.Code
		want             string
	}{
		"Token": {reason: "The agent knows the token.", inSecret: token, want: "No writes were found"},
		"Rotated": {
			reason: "The kubelet has not updated the agent's files yet.", inSecret: token + "0", code: exit.Error, want: "refuses the token from Secret demo-tokens",
		},
		"Forbidden": {
			reason: "The user may not read the Secret.", inSecret: token, fault: fixture.Forbid("/secrets/"), code: exit.Error,
			want: "needs a token for the whole server",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			secret := &unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "demo-tokens", "namespace": "default"},
				"data": map[string]any{"reader.a": base64.StdEncoding.EncodeToString([]byte(tc.inSecret))},
			}}
			server := fixture.Serve(t, append(fixture.Load(t, "access"), secret)...)
			twoDays(server)
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				sent := &strings.Builder{}
				if _ = r.Header.Write(sent); strings.Contains(sent.String()+r.URL.String(), token) {
					t.Errorf("%s has the token", r.URL.Path)
				}
				if r.Header.Get("X-Chroma-Token") == history.Token(token) {
					return false
				}
				return tc.fault != nil && tc.fault(w, r) || answeringHistory(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })(w, r)
			}
			got := fixture.Run(t, server, "", "history", "demo", "-n", "default")
			if got.Code != tc.code || !strings.Contains(got.Shown, tc.want) || strings.Contains(got.Shown, token) {
				t.Errorf("\n%s\nwant exit code %d, %q and no token, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
			for _, request := range beyond(t, "history", server.Requests()) {
				t.Errorf("history asks for %q, which the table does not name", request)
			}
		})
	}
}
