package agent

import (
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func getWithToken(t *testing.T, url, token string) (status int, body string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set(v1alpha1.TokenHeader, token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

func TestHistoryCountsWritesOfServer(t *testing.T) {
	skip.Below(t, level.Merge)
	const readOnly = "fedcba9876543210"
	folder, tokens, proxy := t.TempDir(), t.TempDir(), server.FreeAddress(t)
	if err := errors.Join(os.WriteFile(filepath.Join(tokens, "app"), []byte(token), 0o600),
		os.WriteFile(filepath.Join(tokens, "reader.a"), []byte(readOnly), 0o600)); err != nil {
		t.Fatal(err)
	}
	prepare(t, folder, version)
	running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
	defer server.StopClean(t, running)
	url, stop := watch(t, folder, "--tokens="+tokens, "--proxy="+proxy, "--server="+running.URL)
	defer stop()
	chroma, ids := client.New(running.URL), map[string]string{}
	for _, name := range []string{"books", "films"} {
		collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: name})
		if err != nil {
			t.Fatal(err)
		}
		ids[name] = collection.ID
	}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if found, _ := keeper.Describe(t.Context(), folder); !found.HistorySince.IsZero() && client.New("http://"+proxy).Heartbeat(t.Context()) == nil {
			break
		} else if time.Now().After(deadline) {
			t.Fatalf("want a history, got %+v", found)
		}
	}
	add(t, chroma, ids["books"], 0, 100)
	add(t, chroma, ids["films"], 0, 7)
	time.Sleep(time.Until(time.Now().Add(1100 * time.Millisecond).Truncate(time.Second).Add(50 * time.Millisecond)))
	mistake := time.Now().Truncate(time.Second)
	add(t, chroma, ids["books"], 0, 10) // The server ignores these.
	if err := errors.Join(
		chroma.Upsert(t.Context(), ids["books"], client.Records{IDs: []string{"1", "secret-id"}, Embeddings: [][]float32{vectorOf(2), vectorOf(3)}}),
		chroma.Delete(t.Context(), ids["books"], client.Selection{IDs: []string{"2", "3", "4", "missing"}}),
	); err != nil {
		t.Fatal(err)
	}

	type counts map[string][3]int64
	all := counts{"books": {101, 1, 3}, "films": {7, 0, 0}}
	cases := map[string]struct {
		query  history.Query
		token  string
		status int
		want   counts
	}{
		"All":      {token: token, query: history.Query{Interval: time.Hour}, status: http.StatusOK, want: all},
		"ReadOnly": {token: readOnly, query: history.Query{Interval: time.Second}, status: http.StatusOK, want: all},
		"Derived":  {token: history.Token(readOnly), query: history.Query{Interval: time.Hour}, status: http.StatusOK, want: all},
		"Since":    {token: token, query: history.Query{Since: mistake, Interval: time.Hour}, status: http.StatusOK, want: counts{"books": {1, 1, 3}}},
		"Until": {
			token: token, query: history.Query{Until: mistake.Add(-time.Second), Interval: time.Hour},
			status: http.StatusOK, want: counts{"books": {100, 0, 0}, "films": {7, 0, 0}},
		},
		"Collection": {token: token, query: history.Query{Collection: "films", Interval: time.Hour}, status: http.StatusOK, want: counts{"films": {7, 0, 0}}},
		"Text":       {token: token, query: history.Query{Collection: "' OR 1 --", Interval: time.Hour}, status: http.StatusOK, want: counts{}},
		"BadQuery":   {token: token, status: http.StatusBadRequest},
		"NoToken":    {query: history.Query{Interval: time.Hour}, status: http.StatusUnauthorized},
		"WrongToken": {token: token + "0", query: history.Query{Interval: time.Hour}, status: http.StatusUnauthorized},
		"WrongBase":  {token: history.Token(""), query: history.Query{Interval: time.Hour}, status: http.StatusUnauthorized},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			status, body := getWithToken(t, url+report.PathHistory+"?"+tc.query.Encode(), tc.token)
			if status != tc.status || strings.Contains(body, token) || strings.Contains(body, "secret-id") {
				t.Fatalf("want status %d, and neither a token nor data, got %d:\n%s", tc.status, status, body)
			}
			if status != http.StatusOK {
				return
			}
			found, err := history.Read(strings.NewReader(body), func(history.Progress) {})
			got := counts{}
			for _, one := range found {
				sum := got[one.Collection]
				got[one.Collection] = [3]int64{sum[0] + one.Added, sum[1] + one.Changed, sum[2] + one.Deleted}
			}
			if diff := cmp.Diff(tc.want, got); err != nil || diff != "" {
				t.Errorf("added, changed and deleted: %v, -want, +got:\n%s", err, diff)
			}
		})
	}
	if status, body := getWithToken(t, "http://"+proxy+"/api/v2/version", history.Token(token)); status != http.StatusUnauthorized {
		t.Errorf("want the proxy to refuse the token for the history, got %d: %s", status, body)
	}
}
