package agent

import (
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/gateway"
	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// manyTokens are 1,000 limited tokens, of which "limited-0" opens the default database, and one for the whole server.
func manyTokens(b *testing.B) (flags []string) {
	b.Helper()
	whole, limited, entries := b.TempDir(), b.TempDir(), map[string]string{}
	for i := range 1000 {
		tenant := "tenant-" + strconv.Itoa(i)
		if i == 0 {
			tenant = "default_tenant"
		}
		entries["client-"+strconv.Itoa(i)] = fmt.Sprintf("{token: limited-%d, tenant: %s, database: default_database}", i, tenant)
	}
	mounted.Secret(b, whole, map[string]string{"app": token})
	mounted.Secret(b, limited, entries)
	return []string{"--tokens=" + whole, "--limited-tokens=" + limited}
}

// BenchmarkTenantQuery measures what the check of the owner and the gateway add to a query, with 10,000 collections and 1,000 tokens.
// COLLECTIONS sets another number. The queries go to 100 collections with 20 records each, in turn for all ways.
func BenchmarkTenantQuery(b *testing.B) {
	collections, err := strconv.Atoi(os.Getenv("COLLECTIONS"))
	if err != nil {
		collections = 10_000
	}
	folder, tokens, records := b.TempDir(), manyTokens(b), texts(0, 20)
	prepare(b, folder, version)
	chroma := server.Start(b, server.Require(b, version), server.Options{Volume: folder})
	direct := client.NewVia(chroma.URL, &http.Client{Transport: transport()})
	var queried []string
	for i := range collections {
		created, err := direct.CreateCollection(b.Context(), client.Collection{Name: "documents-" + strconv.Itoa(i)})
		if err == nil && i%max(1, collections/100) == 0 {
			queried, err = append(queried, created.ID), direct.Add(b.Context(), created.ID, records)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
	proxy := server.FreeAddress(b)
	process := background(b,
		slices.Concat([]string{"watch", "--folder=" + folder, "--address=127.0.0.1:0", "--server=" + chroma.URL, "--proxy=" + proxy}, tokens)...)
	front := startGateway(b, "http://"+proxy, tokens...)
	front.await(b, "/ready", "")
	ways := []*client.Client{
		direct, clientWith("http://"+proxy, token), clientWith("http://"+proxy, "limited-0"), clientWith("http://"+front.clients, "limited-0"),
	}
	query, took := client.Query{Embeddings: records.Embeddings[:1], Results: 10, Include: []string{"distances"}}, make([][]time.Duration, len(ways))
	for round := 0; b.Loop(); round++ {
		for i := range 100 * len(ways) {
			way := (i + i/len(ways) + round) % len(ways) // Each way is the first at a collection equally often.
			began := time.Now()
			if _, err := ways[way].Query(b.Context(), queried[i/len(ways)%len(queried)], query); err != nil {
				b.Fatal(err)
			}
			took[way] = append(took[way], time.Since(began))
		}
	}
	median := func(way int) float64 {
		slices.Sort(took[way])
		return float64(took[way][len(took[way])/2].Microseconds())
	}
	b.ReportMetric(median(0), "µs-direct")
	b.ReportMetric(median(1)-median(0), "µs-agent")
	b.ReportMetric(median(2)-median(1), "µs-owner")
	b.ReportMetric(median(3)-median(2), "µs-gateway")
	reportMemory(b, process)
}

// BenchmarkGatewayMemory holds 1,000 requests with TLS, whose bodies fill the gateway, and then lets it send them. It reports the peak.
func BenchmarkGatewayMemory(b *testing.B) {
	body, tokens := strings.Repeat(" ", (gateway.MostBytes-gateway.ReservedBytes)/gateway.MostHeld), manyTokens(b)
	sink := httptest.NewUnstartedServer(nil)
	var away sync.RWMutex
	sink.Config.Handler = http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if !away.TryRLock() {
			response.WriteHeader(http.StatusBadGateway)
			return
		}
		away.RUnlock()
		io.Copy(io.Discard, request.Body)
	})
	sink.StartTLS()
	defer sink.Close()
	front := startGateway(b, sink.URL, append(tokens, "--certificate="+mounted.Certificate(b, sink.TLS.Certificates[0]))...)
	front.await(b, "/ready", "")
	via := &http.Client{
		Transport: withToken{&http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, MaxIdleConnsPerHost: gateway.MostHeld}, "limited-0"},
	}
	for b.Loop() {
		away.Lock()
		clients := sync.WaitGroup{}
		for i := range gateway.MostHeld {
			clients.Go(func() {
				request, _ := http.NewRequestWithContext(b.Context(), http.MethodPost,
					"https://"+front.clients+"/api/v2/tenants/t/databases/d/collections/c/add", strings.NewReader(body))
				response, err := via.Do(request)
				if err != nil || response.Body.Close() != nil || response.StatusCode != http.StatusOK {
					b.Errorf("a held request failed: %v, %v", response, err)
				}
			})
			if i%100 == 99 {
				front.await(b, "/metrics", fmt.Sprintf("\nchroma_gateway_held_requests %d\n", i+1))
			}
		}
		away.Unlock()
		clients.Wait()
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", front.process))
	if _, rest, found := strings.Cut(string(status), "VmHWM:"); err == nil && found { // Only Linux tells.
		kibibytes, _ := strconv.ParseFloat(strings.Fields(rest)[0], 64)
		b.ReportMetric(kibibytes/1024, "peak-MiB")
	}
}
