package gateway

import (
	"cmp"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/test/support/server"
)

const page, otherPage = "https://app.example.com", "https://other.example.com"

// blocked stands for the error that a browser gives a page instead of the answer.
const blocked = 0

// fetch as a browser does, and return the status that the page sees. test/applications has a real browser.
func fetch(t *testing.T, address, origin, token, path, body string) int {
	t.Helper()
	send := func(method, body string, header http.Header) (status int, allowedHeaders string) {
		request, _ := http.NewRequestWithContext(t.Context(), method, address+path, strings.NewReader(body))
		request.Header = header
		request.Header.Set("Origin", origin)
		response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
		if err != nil {
			t.Error(err)
			return blocked, ""
		}
		defer response.Body.Close()
		if allowed := response.Header.Values("Access-Control-Allow-Origin"); len(allowed) != 1 || allowed[0] != origin && allowed[0] != "*" {
			return blocked, ""
		}
		return response.StatusCode, response.Header.Get("Access-Control-Allow-Headers")
	}
	status, headers := send(http.MethodOptions, "", http.Header{
		"Access-Control-Request-Method": {http.MethodPost}, "Access-Control-Request-Headers": {"x-chroma-token"},
	})
	if status != http.StatusOK || headers != "*" && headers != "x-chroma-token" {
		return blocked
	}
	status, _ = send(http.MethodPost, body, withToken(token))
	return status
}

func TestPageGetsWhatProgramGets(t *testing.T) {
	for name, test := range map[string]struct {
		config  string
		allowed map[string]bool
	}{
		"OneOrigin": {"cors_allow_origins: [" + page + "]", map[string]bool{page: true}},
		"AnyOrigin": {`cors_allow_origins: ["*"]`, map[string]bool{page: true, otherPage: true}},
		"NoOrigin":  {},
	} {
		t.Run(name, func(t *testing.T) {
			chroma := server.Start(t, server.Require(t, release), server.Options{Volume: t.TempDir(), Overlay: test.config})
			direct, _ := url.Parse(chroma.URL)
			listener := listen(t, "127.0.0.1:0")
			go proxy.Server{}.Serve(t.Context(), listener, proxy.New(direct, proxy.Node{Tokens: tokens(t)}))
			proxy := "http://" + listener.Addr().String()
			ways := map[string]string{"Proxy": proxy, "Gateway": start(t, listener.Addr().String(), time.Second).url}
			check := func(what, token, path, body string, byWay map[string]int, status int) {
				for way, address := range ways {
					for _, origin := range []string{page, otherPage} {
						want := blocked
						if test.allowed[origin] {
							want = cmp.Or(byWay[way], status)
						}
						if diff := gocmp.Diff(want, fetch(t, address, origin, token, path, body)); diff != "" {
							t.Errorf("%s, %s from %s: -want, +got:\n%s", what, way, origin, diff)
						}
					}
				}
			}
			const create = `{"name":"items","get_or_create":true}`
			check("wrong token", "wrong", collections, create, nil, http.StatusUnauthorized)
			check("answer of Chroma", "valid", collections, create, nil, http.StatusOK)
			check("read-only", "reader", collection+"/add", "{}", nil, http.StatusForbidden)
			check("harmful", "valid", collections, `{"name":"other","metadata":{"hnsw:M":0}}`, nil, http.StatusBadRequest)
			check("path with dots", "reader", collections+"/%2e%2e/a", "{}", nil, http.StatusBadRequest)
			server.StopClean(t, chroma)
			check("without server", "valid", collections, create, map[string]int{"Proxy": http.StatusBadGateway}, http.StatusServiceUnavailable)
		})
	}
}

// A new gateway knows no origin, so only the server can answer the preflight.
func TestPreflightWaitsForServer(t *testing.T) {
	address, program := server.FreeAddress(t), server.Require(t, release)
	s, status := start(t, address, time.Minute), make(chan int)
	go func() { status <- fetch(t, s.url, page, "valid", collections, `{"name":"items"}`) }()
	s.await("chroma_gateway_held_requests 1")
	_, text, _ := net.SplitHostPort(address)
	port, _ := strconv.Atoi(text)
	server.Start(t, program, server.Options{Volume: t.TempDir(), Port: port, Overlay: "cors_allow_origins: [" + page + "]"})
	if diff := gocmp.Diff(http.StatusOK, <-status); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestPageLearnsOfHibernation(t *testing.T) {
	hibernated := httptest.NewServer(http.HandlerFunc(Hibernated))
	defer hibernated.Close()
	s := serve(t, Options{
		Server: &url.URL{Scheme: "http", Host: hibernated.Listener.Addr().String()}, HoldTimeout: time.Hour, Tokens: tokens(t),
		Origins: []string{page}, Log: slog.New(slog.DiscardHandler),
	})
	got := []int{fetch(t, s.url, page, "valid", collections, "{}"), fetch(t, s.url, otherPage, "valid", collections, "{}")}
	if diff := gocmp.Diff([]int{http.StatusServiceUnavailable, blocked}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
