package watch

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
)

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
	synctest.Test(t, func(t *testing.T) {
		slow := &http.Server{ReadTimeout: progressInterval / 2, WriteTimeout: progressInterval / 2}
		slow.Handler = newCounter(func(_ context.Context, _ log.Period, found func(report.Activity) error) error {
			time.Sleep(10 * lineTimeout)
			return found(report.Activity{Added: 1})
		})
		near, far := net.Pipe()
		listener := make(pipeListener, 1)
		listener <- far
		go slow.Serve(listener)
		defer slow.Close()
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://agent", nil)
		must(t, err)
		dial := func(context.Context, string, string) (net.Conn, error) { return near, nil }
		response, err := (&http.Transport{DialContext: dial}).RoundTrip(request)
		must(t, err)
		defer response.Body.Close()
		if got, err := history.Read(response.Body, func(history.Progress) {}); err != nil || len(got) != 1 {
			t.Errorf("want one count, got %v: %v", got, err)
		}
	})
}

// A pipeListener accepts connections whose deadlines follow the clock of synctest.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if connection, open := <-l; open {
		return connection, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error {
	close(l)
	return nil
}

func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }
