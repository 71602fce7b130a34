package overlap

import (
	"context"
	"io"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

// A slowServer takes a second for a write and three for a read. A read fails if its collection had a write meanwhile.
type slowServer struct {
	mutex   sync.Mutex
	writes  map[string]int
	reads   []string
	damaged bool
}

// useOf a path like /COLLECTION/read.
func useOf(request *http.Request) Use {
	collection, operation := path.Split(request.URL.Path)
	return Use{Kind: map[string]Kind{"read": Read, "write": Write}[operation], Collection: collection}
}

func (s *slowServer) RoundTrip(request *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(request.Body)
	if err != nil {
		return nil, err
	}
	use, status, text := useOf(request), http.StatusOK, ""
	s.mutex.Lock()
	before := s.writes[use.Collection]
	s.mutex.Unlock()
	time.Sleep(map[Kind]time.Duration{Write: time.Second, Read: 3*time.Second + time.Millisecond}[use.Kind])
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if use.Kind == Write {
		s.writes[use.Collection]++
	} else if s.reads = append(s.reads, string(body[:5])); s.damaged || s.writes[use.Collection] != before {
		status, text = http.StatusInternalServerError, "Error finding id"
	}
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(text))}, nil
}

// TestReadBesideEndlessWrites has one client that writes to each collection all the time, and one that never finishes its body.
func TestReadBesideEndlessWrites(t *testing.T) {
	type want struct {
		Answer string
		// Reads has the beginning of each body that the server got.
		Reads []string
		// OtherWrites is the number of writes to the other collection in ten seconds.
		OtherWrites int
	}
	for name, test := range map[string]struct {
		size            int
		chunked, broken bool
		want            want
	}{
		"Small":           {size: 10, want: want{"", []string{"query", "query"}, 10}},
		"SmallChunked":    {size: 10, chunked: true, want: want{"", []string{"query", "query"}, 10}},
		"TooLargeToKeep":  {size: 2 * largestBody, want: want{"", []string{"query"}, 10}},
		"TooLargeChunked": {size: 2 * largestBody, chunked: true, want: want{"", []string{"query"}, 10}},
		"DamagedIndex":    {size: 10, broken: true, want: want{"Error finding id", []string{"query", "query"}, 10}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := &slowServer{writes: map[string]int{}, damaged: test.broken}
				transport := NewTransport(server, useOf, Volume{HasDimension: func(context.Context, string) bool { return true }})
				send := func(path string, body io.Reader, length int) string { return send(t, transport, path, body, length) }
				began, got := time.Now(), want{}
				var clients sync.WaitGroup
				for _, collection := range []string{"/own", "/other"} {
					clients.Go(func() {
						for time.Since(began) < 10*time.Second {
							send(collection+"/write", strings.NewReader("{}"), 2)
						}
					})
				}
				stalled, stop := io.Pipe()
				clients.Go(func() { send("/own/write", stalled, 100) })
				time.Sleep(time.Second / 2)
				length := test.size
				if test.chunked {
					length = -1
				}
				got.Answer = send("/own/read", strings.NewReader("query"+strings.Repeat(" ", test.size-5)), length)
				stop.CloseWithError(io.ErrUnexpectedEOF)
				clients.Wait()
				synctest.Wait()
				got.Reads, got.OtherWrites = server.reads, server.writes["/other/"]
				if diff := cmp.Diff(test.want, got); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
				if queues, bytes := len(transport.turns.queues), transport.memory.Used(); queues != 0 || bytes != 0 {
					t.Errorf("want nothing left, got %d queues and %d bytes", queues, bytes)
				}
			})
		})
	}
}

func send(t *testing.T, transport *Transport, path string, body io.Reader, length int) string {
	t.Helper()
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, path, io.NopCloser(body))
	request.ContentLength = int64(length)
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return string(text)
}

// TestReadIsRepeatedOnlyAfterWrite has a read from second 2 to second 5 that always fails.
func TestReadIsRepeatedOnlyAfterWrite(t *testing.T) {
	for name, test := range map[string]struct {
		path  string
		at    time.Duration
		reads int
	}{
		"Before":          {"/own/write", 0, 1},
		"AtItsStart":      {"/own/write", 1500 * time.Millisecond, 2},
		"Within":          {"/own/write", 3 * time.Second, 2},
		"AtItsEnd":        {"/own/write", 4500 * time.Millisecond, 2},
		"After":           {"/own/write", 6 * time.Second, 1},
		"OtherCollection": {"/other/write", 3 * time.Second, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := &slowServer{writes: map[string]int{}, damaged: true}
				transport := NewTransport(server, useOf, Volume{HasDimension: func(context.Context, string) bool { return true }})
				var writer sync.WaitGroup
				writer.Go(func() { time.Sleep(test.at); send(t, transport, test.path, strings.NewReader("{}"), 2) })
				time.Sleep(2 * time.Second)
				send(t, transport, "/own/read", strings.NewReader("query"), 5)
				if writer.Wait(); len(server.reads) != test.reads {
					t.Errorf("want %d attempts, got %d", test.reads, len(server.reads))
				}
			})
		})
	}
}

// TestFirstWritesGoAlone has three writers that write twice each. A write takes a second.
func TestFirstWritesGoAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := &slowServer{writes: map[string]int{}}
		transport := NewTransport(server, useOf, Volume{HasDimension: func(_ context.Context, collection string) bool {
			server.mutex.Lock()
			defer server.mutex.Unlock()
			return server.writes[collection] > 0
		}})
		began, ended := time.Now(), make(chan float64, 6)
		for range 3 {
			go func() {
				for range 2 {
					send(t, transport, "/own/write", strings.NewReader("{}"), 2)
					ended <- time.Since(began).Seconds()
				}
			}()
		}
		got := []float64{<-ended, <-ended, <-ended, <-ended, <-ended, <-ended}
		if diff := cmp.Diff([]float64{1, 2, 3, 4, 4, 4}, got); diff != "" {
			t.Errorf("seconds until each write has ended: -want, +got:\n%s", diff)
		}
	})
}
