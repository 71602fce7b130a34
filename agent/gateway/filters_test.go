package gateway

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func anyOf(count int, condition string) string {
	return `{"$or":[` + strings.Repeat(condition+",", count-1) + condition + "]}"
}

// TestLongFilters compares the limit with that of real servers, and follows the advice of the refusal.
func TestLongFilters(t *testing.T) {
	for _, version := range []string{release, "1.1.1", server.VecturaDB} {
		t.Run(version, func(t *testing.T) {
			if version != release {
				skip.Below(t, level.Merge)
			}
			c, via := startChroma(t, version), speaking(t, 1)
			send := func(address, operation, field, filter string) reply {
				body := fmt.Sprintf(`{"query_embeddings":[[1,2]],%q:%s}`, field, filter)
				if operation == "search" {
					body = `{"searches":[{"filter":` + filter + "}]}"
				}
				return message{method: http.MethodPost, path: c.items + "/" + operation, body: body, header: withToken("limited")}.send(t.Context(), via, address)
			}
			const condition = `{"key":"value"}`
			for way, address := range c.ways {
				for _, request := range [][3]string{
					{"get", "where", condition}, {"query", "where", condition}, {"delete", "where", condition}, {"search", "filter", condition},
					{"get", "where_document", `{"$contains":"text"}`},
				} {
					got := send(address, request[0], request[1], anyOf(6000, request[2]))
					if got.Status != http.StatusBadRequest || !strings.Contains(got.Body, request[1]+" chains 6000 conditions") {
						t.Errorf("%s, %v: want 400, got %+v", way, request, got)
					}
				}
			}
			got := map[string]int{
				"ShortestRefusedAlone": send(c.url, "get", "where", anyOf(1001, condition)).Status,
				"LongestAdvised":       send(c.ways["Gateway"], "get", "where", anyOf(900, condition)).Status,
				"Groups":               send(c.ways["Gateway"], "get", "where", anyOf(50, anyOf(100, condition))).Status,
				"In":                   send(c.ways["Gateway"], "get", "where", `{"key":{"$in":[`+strings.Repeat(`"a",`, 5999)+`"b"]}}`).Status,
			}
			if diff := cmp.Diff(map[string]int{"ShortestRefusedAlone": 500, "LongestAdvised": 200, "Groups": 200, "In": 200}, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// TestFatalReadIsNotSentAgain crashes a real server. The parts for distributed Chroma let the filter through, in place of an unknown cause.
// If the gateway wanted to send the read again, it would hold the read, and answer 503.
func TestFatalReadIsNotSentAgain(t *testing.T) {
	for name, behindProxy := range map[string]bool{"Direct": false, "BehindProxy": true} {
		t.Run(name, func(t *testing.T) {
			c := startChroma(t, release)
			to, _ := url.Parse(c.url)
			options := Options{Server: to, HoldTimeout: 10 * time.Second, Distributed: true, Log: slog.New(slog.DiscardHandler)}
			if behindProxy {
				listener := listen(t, "127.0.0.1:0")
				go proxy.Server{}.Serve(t.Context(), listener, proxy.NewForFrontend(to, tokens(t), func() int { return 0 }))
				options.Server, options.Tokens = &url.URL{Scheme: "http", Host: listener.Addr().String()}, tokens(t)
			}
			got := serve(t, options).send(t.Context(), "reader", http.MethodPost, c.items+"/get", strings.NewReader(`{"where":`+anyOf(20_000, `{"a":1}`)+"}"))
			if diff := cmp.Diff(answer{Status: http.StatusBadGateway, Message: proxy.MessageEnded}, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
