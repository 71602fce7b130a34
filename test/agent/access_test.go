package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// token of the only client.
const token = "0123456789abcdef"

type withToken struct {
	http.RoundTripper

	token string
}

func (w withToken) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.Header.Set("Authorization", "Bearer "+w.token)
	return w.RoundTripper.RoundTrip(request)
}

// protect a server with the agent, and return its URL and the agent's process ID.
func protect(t testing.TB, volume, chroma string) (url string, process int) {
	t.Helper()
	tokens := t.TempDir()
	if err := os.WriteFile(filepath.Join(tokens, "app"), []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	address := server.FreeAddress(t)
	return "http://" + address, background(t, "watch", "--folder="+volume, "--address=127.0.0.1:0", "--server="+chroma, "--tokens="+tokens, "--proxy="+address)
}

// background runs the agent until the test ends, and returns its process ID.
func background(t testing.TB, arguments ...string) int {
	t.Helper()
	command := agent(t, arguments...)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { command.Process.Kill(); command.Wait() })
	return command.Process.Pid
}

func clientWith(url, token string) *client.Client {
	return client.NewVia(url, &http.Client{Transport: withToken{transport(), token}})
}

func transport() *http.Transport { return &http.Transport{MaxIdleConnsPerHost: 100} }

func TestWatchProtectsServer(t *testing.T) {
	chroma := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) { fmt.Fprint(response, "[]") }))
	defer chroma.Close()
	url, _ := protect(t, t.TempDir(), chroma.URL)
	for deadline := time.Now().Add(time.Minute); client.New(url).Heartbeat(t.Context()) != nil && time.Now().Before(deadline); {
		time.Sleep(10 * time.Millisecond)
	}
	if _, err := clientWith(url, token).Collections(t.Context()); err != nil {
		t.Errorf("with the token: %v", err)
	}
	refused := &client.Error{}
	if _, err := client.New(url).Collections(t.Context()); !errors.As(err, &refused) || refused.Status != http.StatusUnauthorized {
		t.Errorf("without a token: want 401, got %v", err)
	}
}

// BenchmarkQuery compares queries through the proxy with direct ones, on 20,000 records with 384 dimensions. It reports the latency that the
// proxy adds at the median, the throughput of 50 connections in percent of the direct one, and the memory of the agent.
func BenchmarkQuery(b *testing.B) {
	folder := b.TempDir()
	chroma := server.Start(b, server.Require(b, version), server.Options{Volume: folder})
	direct := client.NewVia(chroma.URL, &http.Client{Transport: transport()})
	url, process := protect(b, folder, chroma.URL)
	proxied := clientWith(url, token)
	collection, err := direct.CreateCollection(b.Context(), client.Collection{Name: "documents"})
	if err != nil {
		b.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 1))
	vector := func() []float32 {
		out := make([]float32, 384)
		for i := range out {
			out[i] = random.Float32()
		}
		return out
	}
	for next := 0; next < 20_000; next += 1000 {
		records := client.Records{}
		for i := range 1000 {
			records.IDs, records.Embeddings = append(records.IDs, strconv.Itoa(next+i)), append(records.Embeddings, vector())
		}
		if err := direct.Add(b.Context(), collection.ID, records); err != nil {
			b.Fatal(err)
		}
	}
	query := client.Query{Embeddings: [][]float32{vector()}, Results: 10, Include: []string{"distances"}}
	timed := func(ctx context.Context, to *client.Client) time.Duration {
		began := time.Now()
		if _, err := to.Query(ctx, collection.ID, query); err != nil {
			b.Error(err)
		}
		return time.Since(began)
	}
	targets := []*client.Client{direct, proxied}
	alone, together := map[*client.Client][]time.Duration{}, map[*client.Client]time.Duration{}
	for b.Loop() {
		for range 100 { // In turn, so that both are measured under the same load of the machine.
			for _, to := range targets {
				alone[to] = append(alone[to], timed(b.Context(), to))
			}
		}
		slices.Reverse(targets)
		for _, to := range targets {
			began := time.Now()
			var clients sync.WaitGroup
			for range 50 {
				clients.Go(func() {
					for range 20 {
						timed(b.Context(), to)
					}
				})
			}
			clients.Wait()
			together[to] += time.Since(began)
		}
	}
	median := func(of []time.Duration) time.Duration {
		return slices.SortedFunc(slices.Values(of), cmp.Compare)[len(of)/2]
	}
	b.ReportMetric(float64((median(alone[proxied]) - median(alone[direct])).Microseconds()), "µs-added")
	b.ReportMetric(float64(median(alone[direct]).Microseconds()), "µs-direct")
	b.ReportMetric(100*float64(together[direct])/float64(together[proxied]), "%-throughput")
	reportMemory(b, process)
}
