package gateway

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// release of Chroma that the function runs by default.
const release = "1.5.9"

const collections = "/api/v2/tenants/default_tenant/databases/default_database/collections"

// A chroma is a real server with one collection.
type chroma struct {
	url, items string
	// ways have the URLs of the proxies and gateways in front of the server. They accept the tokens "valid" and "limited".
	ways map[string]string
}

func startChroma(t *testing.T, version string) chroma {
	t.Helper()
	c := chroma{url: server.Start(t, server.Require(t, version), server.Options{Volume: t.TempDir()}).URL, ways: map[string]string{}}
	items, err := client.New(c.url).CreateCollection(t.Context(), client.Collection{Name: "items"})
	if err == nil {
		err = client.New(c.url).Add(t.Context(), items.ID, client.Records{IDs: []string{"a"}, Embeddings: [][]float32{{1, 2}}})
	}
	if err != nil {
		t.Fatal(err)
	}
	c.items = collections + "/" + items.ID
	whole, limited := t.TempDir(), t.TempDir()
	mounted.Secret(t, whole, map[string]string{"app": "valid"})
	mounted.Secret(t, limited, map[string]string{"shop": "{token: limited, tenant: default_tenant}"})
	known := proxy.NewTokens(whole, limited, "", func(err error) { t.Error(err) })
	owners := func(_ context.Context, _ string, found func(id, tenant, database string)) error {
		found(items.ID, "default_tenant", "default_database")
		return nil
	}
	serve := func(name, certificate string, handler http.Handler) *url.URL {
		listener := listen(t, "127.0.0.1:0")
		go proxy.Server{Certificate: certificate}.Serve(t.Context(), listener, handler)
		address := &url.URL{Scheme: "http", Host: listener.Addr().String()}
		if certificate != "" {
			address.Scheme = "https"
		}
		c.ways[name] = address.String()
		return address
	}
	gateway := func(name, certificate string, to *url.URL, tokens *proxy.Tokens) {
		options := Options{Server: to, HoldTimeout: time.Minute, Tokens: tokens, Certificate: certificate, Log: slog.New(slog.DiscardHandler)}
		serve(name, certificate, New(t.Context(), options))
	}
	direct, _ := url.Parse(c.url)
	secured := httptest.NewTLSServer(nil)
	defer secured.Close()
	for suffix, certificate := range map[string]string{"": "", "WithTLS": mounted.Certificate(t, secured.TLS.Certificates[0])} {
		gateway("Gateway"+suffix, certificate, serve("Proxy"+suffix, certificate, proxy.New(direct, proxy.Node{Tokens: known, Owners: owners})), known)
	}
	gateway("GatewayAlone", "", direct, nil)
	return c
}

// speaking only one major version of HTTP.
func speaking(t *testing.T, version int) *http.Transport {
	t.Helper()
	transport := &http.Transport{Protocols: &http.Protocols{}, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	transport.Protocols.SetHTTP1(version == 1)
	transport.Protocols.SetHTTP2(version == 2)
	transport.Protocols.SetUnencryptedHTTP2(version == 2)
	t.Cleanup(transport.CloseIdleConnections)
	return transport
}

type message struct {
	method, path, body string
	header             http.Header
	// chunked bodies have no length.
	chunked bool
}

type reply struct {
	Status     int
	Type, Body string
}

func (m message) send(ctx context.Context, via *http.Transport, address string) reply {
	request, err := http.NewRequestWithContext(ctx, m.method, address+m.path, strings.NewReader(m.body))
	if err != nil {
		return reply{Body: err.Error()}
	}
	if request.Header = m.header; m.chunked && m.body != "" {
		request.ContentLength = -1
	}
	response, err := via.RoundTrip(request)
	if err != nil {
		return reply{Body: err.Error()}
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	if value := any(nil); json.Unmarshal(body, &value) == nil { // Chroma writes the keys of a schema in any order.
		body, _ = json.Marshal(value)
	}
	return reply{Status: response.StatusCode, Type: response.Header.Get("Content-Type"), Body: string(body)}
}

func withToken(token string) http.Header { return http.Header{"X-Chroma-Token": {token}} }
