package gateway

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const collection = "/api/v2/tenants/t/databases/d/collections/c1"

// started is a gateway that accepts the token "valid".
type started struct {
	*Gateway

	t   *testing.T
	url string
}

func tokens(t *testing.T) *proxy.Tokens {
	t.Helper()
	folder := t.TempDir()
	mounted.Secret(t, folder, map[string]string{"app": "valid", "reader.app": "reader"})
	return proxy.NewTokens(folder, "", "", func(err error) { t.Error(err) })
}

func start(t *testing.T, address string, timeout time.Duration) started {
	t.Helper()
	return serve(t, Options{Server: &url.URL{Scheme: "http", Host: address}, HoldTimeout: timeout, Tokens: tokens(t), Log: slog.New(slog.DiscardHandler)})
}

func serve(t *testing.T, options Options) started {
	t.Helper()
	gateway := New(t.Context(), options)
	listener := listen(t, "127.0.0.1:0")
	go proxy.Server{MostConnections: MostConnections}.Serve(t.Context(), listener, gateway)
	return started{Gateway: gateway, t: t, url: "http://" + listener.Addr().String()}
}

func listen(t *testing.T, address string) net.Listener {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener
}

type answer struct {
	Status              int
	RetryAfter, Message string
}

func (s started) send(ctx context.Context, token, method, path string, body io.Reader) answer {
	request, err := http.NewRequestWithContext(ctx, method, s.url+path, body)
	if err != nil {
		return answer{Message: err.Error()}
	}
	request.Header.Set("X-Chroma-Token", token)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return answer{Message: err.Error()}
	}
	defer response.Body.Close()
	got := answer{Status: response.StatusCode, RetryAfter: response.Header.Get("Retry-After")}
	json.NewDecoder(response.Body).Decode(&got)
	return got
}

// await a line of the metrics.
func (s started) await(line string) {
	s.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		response := httptest.NewRecorder()
		s.Metrics().ServeHTTP(response, httptest.NewRequestWithContext(s.t.Context(), http.MethodGet, "/", nil))
		if strings.Contains(response.Body.String(), "\n"+line+"\n") {
			return
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("timed out waiting for %s in:\n%s", line, response.Body)
		}
	}
}

// TestLostConnections has a server that fails at a chosen moment, which no real server can do.
//
//nolint:dupword // Steps repeat.
func TestLostConnections(t *testing.T) {
	t.Parallel()
	const (
		lostWrite = "The Chroma server may have got this write, but did not answer. Check whether it took effect before you send it again."
		lostRead  = "The Chroma server got this request, but did not answer. Its log may say why."
	)
	type want struct {
		answer

		// Got is what the server read of each request.
		Got []string
	}
	ok, lost, crashed := answer{Status: 200}, answer{Status: 502, Message: lostWrite}, answer{Status: 502, Message: proxy.MessageEnded}
	for name, test := range map[string]struct {
		method, path, body string
		// steps of the server, one for each request. Before it reads the body, it "closes", is "silent", or "refuses" as the agent does. After
		// that, it "drops" the connection, "fails" as the agent does, or answers with a status and an ID.
		// It can also be "unchanged" or "crashes", which the agent says, "ends" for some probes, or "vanishes" for them without closing the connection.
		steps string
		want  want
	}{
		"WriteBeforeContinue":  {"POST", "/add", "{}", "closes 200", want{ok, []string{"POST", "POST{}"}}},
		"WriteToOldAddress":    {"POST", "/add", "{}", "silent 200", want{ok, []string{"POST", "POST{}"}}},
		"WriteToAgentAlone":    {"POST", "/add", "{}", "refuses refuses refuses refuses 200", want{ok, []string{"POST", "POST", "POST", "POST", "POST{}"}}},
		"WriteAfterContinue":   {"POST", "/add", "{}", "drops", want{lost, []string{"POST{}"}}},
		"WriteLostBehindAgent": {"POST", "/add", "{}", "fails", want{lost, []string{"POST{}"}}},
		"ErrorOfServer":        {"POST", "/add", "{}", "503", want{answer{Status: 503}, []string{"POST{}"}}},
		"UnknownRoute":         {"POST", "/new", "{}", "closes", want{lost, []string{"POST"}}},
		"WriteWithoutBody":     {"POST", "/add", "", "closes", want{lost, []string{"POST"}}},
		"Query":                {"POST", "/query", "{}", "drops fails 200", want{ok, []string{"POST{}", "POST{}", "POST{}"}}},
		"QueryThatEndsAgent": {
			"POST", "/query", "{}", "drops drops drops", want{answer{Status: 502, Message: lostRead}, []string{"POST{}", "POST{}", "POST{}"}},
		},
		"CrashBehindAgent":        {"POST", "/get", "{}", "crashes", want{crashed, []string{"POST{}"}}},
		"CatalogDuringCrash":      {"GET", "", "", "drops 200", want{ok, []string{"GET", "GET"}}},
		"ForkAfterContinue":       {"POST", "/fork", "{}", "drops", want{lost, []string{"POST{}"}}},
		"CommitBeforeContinue":    {"POST", "/conditional/commit", "{}", "closes 200", want{ok, []string{"POST", "POST{}"}}},
		"CommitAfterContinue":     {"POST", "/conditional/commit", "{}", "fails", want{lost, []string{"POST{}"}}},
		"ConditionalGet":          {"POST", "/conditional/get", "{}", "drops 200", want{ok, []string{"POST{}", "POST{}"}}},
		"BatchOfDatabases":        {"POST", "/api/v2/tenants/t/databases/batch/get", "{}", "drops 200", want{ok, []string{"POST{}", "POST{}"}}},
		"Deletion":                {"DELETE", "", "", "200a 200", want{ok, []string{"GET", "DELETE"}}},
		"DeletionWithoutEffect":   {"DELETE", "", "", "200a ends 200a 200", want{ok, []string{"GET", "DELETE", "GET", "DELETE"}}},
		"DeletionWithEffect":      {"DELETE", "", "", "200a ends 404 404", want{ok, []string{"GET", "DELETE", "GET", "GET"}}},
		"SameServerMayBeDeleting": {"DELETE", "", "", "200a drops 200a", want{lost, []string{"GET", "DELETE", "GET"}}},
		"RenamedMeanwhile":        {"DELETE", "", "", "200a ends 404 200a", want{lost, []string{"GET", "DELETE", "GET", "GET"}}},
		"AgentChangedNothing":     {"POST", "/new", "{}", "unchanged 200", want{ok, []string{"POST{}", "POST{}"}}},
		"QueryToOldAddress":       {"POST", "/query", "{}", "vanishes 200", want{ok, []string{"POST{}", "POST{}"}}},
		"DeletedAndCreatedAgain":  {"DELETE", "", "", "200a fails 200b 404", want{ok, []string{"GET", "DELETE", "GET", "GET"}}},
		"CreatedMeanwhile":        {"DELETE", "", "", "404 drops 200b", want{lost, []string{"GET", "DELETE", "GET"}}},
		"DeletionOfUnknown":       {"DELETE", "", "", "500 drops", want{lost, []string{"GET", "DELETE"}}},
		"EffectUnknown":           {"DELETE", "", "", "200a drops 500", want{lost, []string{"GET", "DELETE", "GET"}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			steps, got := make(chan string, 10), make(chan string, 10)
			for step := range strings.FieldsSeq(test.steps + " 500 500") {
				steps <- step
			}
			listener, failingProbes := listen(t, "127.0.0.1:0"), &atomic.Int64{}
			go func() {
				for connection, err := listener.Accept(); err == nil; connection, err = listener.Accept() {
					go play(connection, steps, got, failingProbes)
				}
			}()
			path := test.path
			if !strings.HasPrefix(path, "/api/") {
				path = collection + path
			}
			result := want{answer: start(t, listener.Addr().String(), time.Minute).send(t.Context(), "valid", test.method, path, strings.NewReader(test.body))}
			for len(got) > 0 {
				result.Got = append(result.Got, <-got)
			}
			if diff := cmp.Diff(test.want, result, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// play the next step for the request on a connection.
func play(connection net.Conn, steps <-chan string, got chan<- string, failingProbes *atomic.Int64) {
	defer connection.Close()
	request, err := http.ReadRequest(bufio.NewReader(connection))
	if err != nil {
		return
	}
	respond := func(status, id string) {
		fmt.Fprintf(connection, "HTTP/1.1 %s \r\nConnection: close\r\n\r\n{\"id\":%q}", status, id)
	}
	if request.URL.Path == proxy.Heartbeat {
		if failingProbes.Add(-1) < 0 {
			respond("200", "")
		}
		return
	}
	step, body := <-steps, []byte{}
	if step == "silent" { // Until the gateway gives up, and without asking for the body.
		body, _ = io.ReadAll(request.Body)
	} else if step != "closes" && step != "refuses" {
		if request.Header.Get("Expect") != "" {
			io.WriteString(connection, "HTTP/1.1 100 Continue\r\n\r\n")
		}
		body, _ = io.ReadAll(request.Body)
	}
	got <- request.Method + string(body)
	switch step {
	case "closes", "silent", "drops":
	case "ends":
		failingProbes.Store(2)
	case "vanishes":
		failingProbes.Store(2)
		io.Copy(io.Discard, connection)
	case "unchanged":
		respond("502 \r\n"+proxy.HeaderUnchanged+": true", "")
	case "crashes":
		respond("502 \r\n"+proxy.HeaderEnded+": true", "")
	case "refuses", "fails":
		respond("502", "")
	default:
		respond(step[:3], step[3:])
	}
}

func TestWithoutServer(t *testing.T) {
	s := start(t, server.FreeAddress(t), 300*time.Millisecond)
	unavailable := func(message string) answer { return answer{Status: 503, RetryAfter: "5", Message: message} }
	timeout := unavailable("The Chroma server did not answer within 300ms. The request changed nothing. " +
		"Try again later. If this lasts, run kubectl chroma status.")
	for name, test := range map[string]struct {
		token, method, path string
		want                answer
	}{
		"Write":     {"valid", "POST", collection + "/add", timeout},
		"Deletion":  {"valid", "DELETE", collection, timeout},
		"Heartbeat": {"valid", "GET", proxy.Heartbeat, timeout},
		"Probe":     {"", "GET", proxy.Heartbeat, unavailable("The Chroma server is away. The gateway holds only requests with a token.")},
		"WrongToken": {
			"wrong", "GET", collection,
			answer{
				Status: 401, Message: "This Chroma needs a valid token, and the token of the request is unknown or revoked. A new token can take some minutes to work.",
			},
		},
	} {
		if diff := cmp.Diff(test.want, s.send(t.Context(), test.token, test.method, test.path, nil)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
	s.await(`chroma_gateway_hold_duration_seconds_count{result="timeout"} 3`)
	ready := httptest.NewRecorder()
	if s.Ready(ready, nil); ready.Code != http.StatusServiceUnavailable {
		t.Errorf("a gateway that never reached the server must not be ready, got %d", ready.Code)
	}
}

// counting is a server that counts the writes and their bytes.
func counting(t *testing.T, address string) (writes, size *atomic.Int64) {
	t.Helper()
	writes, size = &atomic.Int64{}, &atomic.Int64{}
	go http.Serve(listen(t, address), http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		if request.Method == http.MethodPost {
			n, _ := io.Copy(io.Discard, request.Body)
			writes.Add(1)
			size.Add(n)
		}
	}))
	return writes, size
}

type zeros struct{}

func (zeros) Read(part []byte) (int, error) { clear(part); return len(part), nil }

func TestLimitsOfHeldRequests(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, test := range map[string]struct {
		requests, size int64
		// next is the size of a body that finds no room.
		next int64
		says string
	}{
		"Number": {MostHeld, 100, 100, "The Chroma server is away or busy, and the gateway holds 1000 requests. Your token or address has the most of them."},
		"Size": {
			2, (MostBytes - ReservedBytes) / 2, 1 << 20,
			"The gateway must keep this body until the Chroma server takes it, but has no room for it. It holds 96 MiB in all, and no body above 48 MiB.",
		},
	} {
		full := answer{
			Status: 503, RetryAfter: "5",
			Message: test.says + " The request changed nothing. Try again later.",
		}
		t.Run(name, func(t *testing.T) {
			address := server.FreeAddress(t)
			s, clients := start(t, address, time.Minute), sync.WaitGroup{}
			add := func(size int64) answer {
				return s.send(t.Context(), "valid", "POST", collection+"/add", io.LimitReader(zeros{}, size))
			}
			for i := range test.requests {
				clients.Go(func() {
					if got := add(test.size - 1); got.Status != http.StatusOK {
						t.Errorf("a held request got %+v", got)
					}
				})
				if i%100 == 99 || i == test.requests-1 { // At most 400 connections can be without a token.
					s.await(fmt.Sprint("chroma_gateway_held_requests ", i+1))
				}
			}
			if diff := cmp.Diff(full, add(test.next)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			writes, size := counting(t, address)
			clients.Wait()
			if got := add(MostBytes + 1); got.Status != http.StatusOK {
				t.Errorf("a body that is too large to hold must be passed on, got %+v", got)
			}
			if diff := cmp.Diff([]int64{test.requests + 1, test.requests*(test.size-1) + MostBytes + 1}, []int64{writes.Load(), size.Load()}); diff != "" {
				t.Errorf("writes and bytes: -want, +got:\n%s", diff)
			}
			s.await("chroma_gateway_held_bytes 0")
			s.await(fmt.Sprint(`chroma_gateway_hold_duration_seconds_count{result="sent"} `, test.requests))
		})
	}
}

// TestFullGatewayHoldsOtherClient lets one client fill the gateway during a restart.
func TestFullGatewayHoldsOtherClient(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, test := range map[string]struct {
		requests, size int
		// want are the numbers of the first client's requests, by their status.
		want map[int]int
	}{
		"Number": {MostHeld, 100, map[int]int{200: MostHeld - 1, 503: 1}},
		"Size":   {2, (MostBytes - ReservedBytes) / 2, map[int]int{200: 2}},
	} {
		t.Run(name, func(t *testing.T) {
			address := server.FreeAddress(t)
			s, statuses, other := start(t, address, time.Minute), make(chan int, test.requests), make(chan answer)
			for i := range test.requests {
				go func() {
					statuses <- s.send(t.Context(), "valid", "POST", collection+"/add", strings.NewReader(strings.Repeat(" ", test.size))).Status
				}()
				if i%100 == 99 || i == test.requests-1 {
					s.await(fmt.Sprint("chroma_gateway_held_requests ", i+1))
				}
			}
			go func() { other <- s.send(t.Context(), "reader", "POST", collection+"/query", strings.NewReader("{}")) }()
			got := map[int]int{}
			if test.requests == MostHeld {
				got[<-statuses]++
			}
			s.await(fmt.Sprint("chroma_gateway_held_requests ", min(test.requests+1, MostHeld)))
			counting(t, address)
			for range test.requests - got[503] {
				got[<-statuses]++
			}
			if diff := cmp.Diff([]any{answer{Status: 200}, test.want}, []any{<-other, got}); diff != "" {
				t.Errorf("the other client and the first: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestRequestOfLeftClientIsDropped(t *testing.T) {
	address := server.FreeAddress(t)
	s := start(t, address, time.Minute)
	ctx, leave := context.WithCancel(t.Context())
	for _, body := range []io.Reader{strings.NewReader("{}"), strings.NewReader(strings.Repeat(" ", 5<<20)), io.LimitReader(zeros{}, 100)} {
		go s.send(ctx, "valid", "POST", collection+"/add", body)
	}
	s.await("chroma_gateway_held_requests 3")
	leave()
	s.await(`chroma_gateway_hold_duration_seconds_count{result="left"} 3`)
	writes, _ := counting(t, address)
	if got := s.send(t.Context(), "valid", "POST", collection+"/add", strings.NewReader("{}")); got.Status != http.StatusOK || writes.Load() != 1 {
		t.Errorf("want only the next write, got %d and %+v", writes.Load(), got)
	}
}

func TestBusyServerHoldsRequests(t *testing.T) {
	arrived, finish := make(chan bool, mostToServer), make(chan bool)
	busy := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		if request.URL.Path != proxy.Heartbeat {
			arrived <- true
			<-finish
		}
	}))
	defer busy.Close()
	defer close(finish)
	s := start(t, busy.Listener.Addr().String(), 300*time.Millisecond)
	s.await("chroma_gateway_server_up 1")
	for range mostToServer {
		go s.send(t.Context(), "valid", "GET", collection, nil)
		<-arrived
	}
	want := answer{
		Status: 503, RetryAfter: "5",
		Message: "The Chroma server is busy: this request has waited behind others for 300ms. The request changed nothing. Try again later.",
	}
	if diff := cmp.Diff(want, s.send(t.Context(), "valid", "GET", collection, nil)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// TestBusyClientDelaysNoOther lets the server finish one request at a time, while one client has many more than the gateway sends.
func TestBusyClientDelaysNoOther(t *testing.T) {
	const waiting = 20
	arrived, finish := make(chan string, mostToServer+waiting+2), make(chan bool)
	busy := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		if token := request.Header.Values("X-Chroma-Token"); token != nil { // The gateway's own probes have no such header.
			arrived <- token[0]
			<-finish
		}
	}))
	defer busy.Close()
	defer close(finish)
	s := start(t, busy.Listener.Addr().String(), time.Minute)
	s.await("chroma_gateway_server_up 1")
	for range mostToServer + waiting {
		go s.send(t.Context(), "valid", "GET", collection, nil)
	}
	for range mostToServer {
		<-arrived
	}
	s.await(fmt.Sprint("chroma_gateway_held_requests ", waiting))
	var got []string
	for token, path := range map[string]string{"reader": collection, "no token": proxy.Heartbeat} {
		go s.send(t.Context(), token, "GET", path, nil)
		s.await(fmt.Sprint("chroma_gateway_held_requests ", waiting+1))
		finish <- true
		got = append(got, <-arrived)
		s.await(fmt.Sprint("chroma_gateway_held_requests ", waiting))
	}
	if diff := cmp.Diff([]string{"no token", "reader"}, slices.Sorted(slices.Values(got))); diff != "" {
		t.Errorf("the next requests: -want, +got:\n%s", diff)
	}
}

func TestStalledBodyEnds(t *testing.T) {
	skip.Below(t, level.Merge)
	const longest = 500 * time.Millisecond
	type result struct{ Read, Left bool }
	results := make(chan result, 1)
	front := httptest.NewServer(endingStalls(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		_, err := (&buffer.Budget{Most: MostBytes, Largest: largestBody}).Read(request)
		time.Sleep(2 * longest) // The deadline must not end a request that is held.
		results <- result{Read: err == nil, Left: request.Context().Err() != nil}
	}), longest))
	defer front.Close()
	for body, want := range map[string]result{"{}": {Read: true}, "{": {Left: true}} {
		connection, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", front.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(connection, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n"+body)
		if diff := cmp.Diff(want, <-results); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", body, diff)
		}
		connection.Close()
	}
}

func TestHibernatedAnswersAtOnce(t *testing.T) {
	hibernated := httptest.NewServer(http.HandlerFunc(Hibernated))
	defer hibernated.Close()
	s := start(t, hibernated.Listener.Addr().String(), time.Hour)
	want := answer{Status: 503, RetryAfter: "5", Message: "This Chroma is hibernated. To start it, remove spec.hibernate."}
	for _, request := range [][3]string{{"POST", "/add", "{}"}, {"POST", "/query", "{}"}, {"DELETE", "", ""}} {
		if diff := cmp.Diff(want, s.send(t.Context(), "valid", request[0], collection+request[1], strings.NewReader(request[2]))); diff != "" {
			t.Errorf("%v: -want, +got:\n%s", request, diff)
		}
	}
	s.await("chroma_gateway_server_up 0")
}
