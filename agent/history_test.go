package main

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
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
	const readOnly = "fedcba9876543210"
	folder, tokens, proxy := t.TempDir(), t.TempDir(), server.FreeAddress(t)
	if err := errors.Join(os.WriteFile(filepath.Join(tokens, "app"), []byte(token), 0o600), os.WriteFile(filepath.Join(tokens, "reader.a"), []byte(readOnly), 0o600)); err != nil {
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
		if found, _ := volume.Describe(t.Context(), folder); !found.HistorySince.IsZero() && client.New("http://"+proxy).Heartbeat(t.Context()) == nil {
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
		"All":        {token: token, query: history.Query{Interval: time.Hour}, status: http.StatusOK, want: all},
		"ReadOnly":   {token: readOnly, query: history.Query{Interval: time.Second}, status: http.StatusOK, want: all},
		"Derived":    {token: history.Token(readOnly), query: history.Query{Interval: time.Hour}, status: http.StatusOK, want: all},
		"Since":      {token: token, query: history.Query{Since: mistake, Interval: time.Hour}, status: http.StatusOK, want: counts{"books": {1, 1, 3}}},
		"Until":      {token: token, query: history.Query{Until: mistake.Add(-time.Second), Interval: time.Hour}, status: http.StatusOK, want: counts{"books": {100, 0, 0}, "films": {7, 0, 0}}},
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

// TestSlowCountsTakeTurns asks three times for a count of 5.5 seconds. The first client leaves after 2.2 seconds.
func TestSlowCountsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, starts := time.Now(), []time.Duration{}
		counter := newCounter(func(ctx context.Context, period log.Period, _ func(report.Activity) error) error {
			starts = append(starts, time.Since(began))
			period.Progress(1, 2)
			select {
			case <-ctx.Done():
			case <-time.After(5500 * time.Millisecond):
			}
			return ctx.Err()
		})
		type answer struct {
			Progress []history.Progress
			Complete bool
		}
		got, clients := make([]answer, 3), sync.WaitGroup{}
		for i, patience := range []time.Duration{2200 * time.Millisecond, time.Hour, time.Hour} {
			clients.Go(func() {
				ctx, leave := context.WithTimeout(t.Context(), patience)
				defer leave()
				response := httptest.NewRecorder()
				counter.ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, report.PathHistory, nil))
				_, err := history.Read(response.Body, func(p history.Progress) { got[i].Progress = append(got[i].Progress, p) })
				got[i].Complete = err == nil
			})
			synctest.Wait()
		}
		clients.Wait()
		lines := func(waiting, counting int) []history.Progress {
			return append(slices.Repeat([]history.Progress{{Waiting: true}}, waiting), slices.Repeat([]history.Progress{{Done: 1, Total: 2}}, counting)...)
		}
		if diff := cmp.Diff([]answer{{lines(0, 2), false}, {lines(2, 5), true}, {lines(7, 6), true}}, got); diff != "" {
			t.Errorf("a line each second: -want, +got:\n%s", diff)
		}
		if diff := cmp.Diff([]time.Duration{0, 2200 * time.Millisecond, 7700 * time.Millisecond}, starts); diff != "" {
			t.Errorf("the starts of the counts: -want, +got:\n%s", diff)
		}
	})
}

// TestCountOutlastsTimeoutsOfServer has a server whose limits end before the first line.
func TestCountOutlastsTimeoutsOfServer(t *testing.T) {
	slow := httptest.NewUnstartedServer(newCounter(func(_ context.Context, _ log.Period, found func(report.Activity) error) error {
		time.Sleep(untilProgress + 200*time.Millisecond)
		return found(report.Activity{Added: 1})
	}))
	slow.Config.ReadTimeout, slow.Config.WriteTimeout = untilProgress*9/10, untilProgress/10
	slow.Start()
	defer slow.Close()
	_, body := getWithToken(t, slow.URL, "")
	if got, err := history.Read(strings.NewReader(body), func(history.Progress) {}); err != nil || len(got) != 1 {
		t.Errorf("want one count, got %v:\n%s", err, body)
	}
}
