package proxy

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const (
	database   = "/api/v2/tenants/t/databases/d"
	collection = database + "/collections/c1"
	writer     = "writer-token"
	reader     = "reader-token"
)

// secret is a folder like that of a mounted Secret.
func secret(t testing.TB, files map[string]string) string {
	t.Helper()
	folder := t.TempDir()
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

// TestProxy sends raw requests, as an attacker can.
func TestProxy(t *testing.T) {
	type want struct {
		Status int
		// Forwarded is what the server received.
		Forwarded string
		Seen      Request
	}
	operation := func(client, name string) Request { return Request{Client: client, Operation: name, Collection: "c1"} }
	query := "POST " + collection + "/query HTTP/1.1\nHost: a\nContent-Length: 2\n"
	add := strings.Replace(query, "/query", "/add", 1)
	queried := "POST " + collection + "/query {}"
	unauthorized := want{Status: 401, Seen: Request{Operation: "collection_query"}} // The log has no text of this client.
	for name, test := range map[string]struct {
		request string
		want    want
	}{
		"Bearer": {
			request: query + "Authorization: Bearer " + writer + "\n\n{}",
			want:    want{Status: 200, Forwarded: queried, Seen: operation("app", "collection_query")},
		},
		"ChromaToken": {
			request: query + "X-Chroma-Token: " + writer + "\n\n{}",
			want:    want{Status: 200, Forwarded: queried, Seen: operation("app", "collection_query")},
		},
		"ReaderQueries": {
			request: query + "X-Chroma-Token: " + reader + "\n\n{}",
			want:    want{Status: 200, Forwarded: queried, Seen: operation("reader.report", "collection_query")},
		},
		"WriterAdds": {
			request: add + "X-Chroma-Token: " + writer + "\n\n{}",
			want:    want{Status: 200, Forwarded: "POST " + collection + "/add {}", Seen: operation("app", "collection_add")},
		},
		"ReaderAdds": {
			request: add + "X-Chroma-Token: " + reader + "\n\n{}",
			want:    want{Status: 403, Seen: operation("reader.report", "collection_add")},
		},
		"ReaderResets": {
			request: "POST /api/v2/reset HTTP/1.1\nHost: a\nX-Chroma-Token: " + reader + "\n\n",
			want:    want{Status: 403, Seen: Request{Client: "reader.report", Operation: "reset"}},
		},
		"ReaderOverridesMethod": {
			request: "DELETE " + collection + " HTTP/1.1\nHost: a\nX-HTTP-Method-Override: GET\nX-Chroma-Token: " + reader + "\n\n",
			want:    want{Status: 403, Seen: operation("reader.report", "delete_collection")},
		},
		"NoToken":     {request: query + "\n{}", want: unauthorized},
		"WrongToken":  {request: query + "Authorization: Bearer wrong\n\n{}", want: unauthorized},
		"EmptyToken":  {request: query + "Authorization: Bearer \n\n{}", want: unauthorized},
		"PartOfToken": {request: query + "X-Chroma-Token: " + writer[:5] + "\n\n{}", want: unauthorized},
		"Basic":       {request: query + "Authorization: Basic " + writer + "\n\n{}", want: unauthorized},
		"SameTokenTwice": {
			request: query + "X-Chroma-Token: " + writer + "\nAuthorization: Bearer " + writer + "\n\n{}",
			want:    want{Status: 200, Forwarded: queried, Seen: operation("app", "collection_query")},
		},
		"OtherCredentials": {
			request: add + "X-Chroma-Token: " + reader + "\nAuthorization: Basic YTpi\n\n{}",
			want:    want{Status: 403, Seen: operation("reader.report", "collection_add")},
		},
		"TwoTokens":      {request: query + "X-Chroma-Token: " + writer + "\nAuthorization: Bearer " + reader + "\n\n{}", want: unauthorized},
		"TwoWrongTokens": {request: query + "X-Chroma-Token: a\nAuthorization: Bearer b\n\n{}", want: unauthorized},
		"ThreeHeaders":   {request: query + strings.Repeat("X-Chroma-Token: "+writer+"\n", 3) + "\n{}", want: unauthorized},
		"BarePercent":    {request: "GET /api/v2/tenants/100% HTTP/1.1\nHost: a\nX-Chroma-Token: " + writer + "\n\n", want: want{Status: 400}},
		"TokenInQuery": {
			request: strings.Replace(query, "/query", "/query?token="+writer+"&x-chroma-token="+writer, 1) + "\n{}", want: unauthorized,
		},
		"Probe": {
			request: "GET /api/v2/heartbeat HTTP/1.1\nHost: a\n\n", want: want{Status: 200, Forwarded: "GET /api/v2/heartbeat "},
		},
		"ProbeWithBody": {
			request: "GET /api/v2/heartbeat HTTP/1.1\nHost: a\nContent-Length: 2\n\n{}", want: want{Status: 401, Seen: Request{Operation: "heartbeat"}},
		},
		"PreflightWithBody": {
			request: "OPTIONS " + collection + " HTTP/1.1\nHost: a\nAccess-Control-Request-Method: POST\nTransfer-Encoding: chunked\n\n0\r\n\r\n",
			want:    want{Status: 401, Seen: Request{Operation: "unknown"}},
		},
		"ProbeWithAnotherMethod": {
			request: "POST /api/v2/heartbeat HTTP/1.1\nHost: a\n\n", want: want{Status: 401, Seen: Request{Operation: "unknown"}},
		},
		"Preflight": {
			request: "OPTIONS " + collection + " HTTP/1.1\nHost: a\nAccess-Control-Request-Method: POST\n\n",
			want:    want{Status: 200, Forwarded: "OPTIONS " + collection + " ", Seen: Request{Operation: "unknown"}},
		},
		"HTTP10": {
			request: strings.Replace(query, "1.1", "1.0", 1) + "X-Chroma-Token: " + reader + "\n\n{}",
			want:    want{Status: 200, Forwarded: queried, Seen: operation("reader.report", "collection_query")},
		},
		"Dots": {
			request: "POST " + collection + "/query/../add HTTP/1.1\nHost: a\nX-Chroma-Token: " + reader + "\n\n",
			want:    want{Status: 400, Seen: Request{Client: "reader.report", Operation: "unknown"}},
		},
		"EncodedSlash": {
			request: "POST " + collection + "%2fadd/query HTTP/1.1\nHost: a\nX-Chroma-Token: " + reader + "\n\n",
			want:    want{Status: 400, Seen: Request{Client: "reader.report", Operation: "collection_query", Collection: "c1%2fadd"}},
		},
		"HugeHeader": {request: query + "X-Chroma-Token: " + strings.Repeat("a", largestHeaders+8<<10) + "\n\n{}", want: want{Status: 431}},
		"LengthAndChunks": {
			request: query + "Transfer-Encoding: chunked\nX-Chroma-Token: " + reader + "\n\n0\r\n\r\n", want: want{
				Status: 200, Forwarded: "POST " + collection + "/query ", Seen: operation("reader.report", "collection_query"),
			},
		},
		"TwoLengths":       {request: query + "Content-Length: 3\nX-Chroma-Token: " + reader + "\n\n{}", want: want{Status: 400}},
		"SpaceBeforeColon": {request: query + "Transfer-Encoding : chunked\nX-Chroma-Token: " + reader + "\n\n{}", want: want{Status: 400}},
		"UnknownEncoding":  {request: query + "Transfer-Encoding: xchunked\nX-Chroma-Token: " + reader + "\n\n{}", want: want{Status: 501}},
		"SecondRequestInTheBody": {
			request: strings.Replace(query, "Length: 2", "Length: 22", 1) + "X-Chroma-Token: " + reader + "\n\nPOST /api/v2/reset 1.1", want: want{
				Status: 200, Forwarded: "POST " + collection + "/query POST /api/v2/reset 1.1", Seen: operation("reader.report", "collection_query"),
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var got want
			chroma := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
				body, _ := io.ReadAll(request.Body)
				got.Forwarded += request.Method + " " + request.URL.EscapedPath() + " " + string(body)
				for name := range request.Header {
					if name == v1alpha1.TokenHeader || name == authorization || name == "Upgrade" {
						t.Errorf("The server must not get the header %s", name)
					}
				}
			}))
			defer chroma.Close()
			seen := make(chan Request, 1)
			address := serve(t, chroma.URL, "", func(r Request) { seen <- r })
			connection, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			defer connection.Close()
			head, body, _ := strings.Cut(test.request, "\n\n")
			io.WriteString(connection, strings.ReplaceAll(head, "\n", "\r\n")+"\r\n\r\n"+body)
			response, err := http.ReadResponse(bufio.NewReader(connection), nil)
			if err != nil {
				t.Fatal(err)
			}
			response.Body.Close()
			got.Status = response.StatusCode
			if test.want.Seen.Operation != "" {
				got.Seen = <-seen
				if got.Seen.Status != got.Status || got.Seen.Duration <= 0 {
					t.Errorf("An observer must see the status %d and the duration, got %+v", got.Status, got.Seen)
				}
			}
			if diff := cmp.Diff(test.want, got, cmpopts.IgnoreFields(Request{}, "Status", "Duration")); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// serve starts a proxy, and returns its address.
func serve(t testing.TB, chroma, certificate string, observers ...func(Request)) string {
	t.Helper()
	tokens := secret(t, map[string]string{"app": writer + "\n", "reader.report": reader, "empty": "\n", "..data": "hidden"})
	return serveWith(t, chroma, tokens, certificate, observers...)
}

func serveWith(t testing.TB, chroma, tokens, certificate string, observers ...func(Request)) string {
	t.Helper()
	target, err := url.Parse(chroma)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go Server{Certificate: certificate}.Serve(t.Context(), listener, New(target, Node{Tokens: tokensIn(tokens)}, observers...))
	return listener.Addr().String()
}

func get(t *testing.T, url, token string) *http.Response {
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
	return response
}

func TestRefusalHasTheFormOfChroma(t *testing.T) {
	response := get(t, "http://"+serve(t, "http://127.0.0.1:1", "")+collection, "")
	defer response.Body.Close()
	var got map[string]string
	if err := json.NewDecoder(response.Body).Decode(&got); err != nil {
		t.Fatal(err)
	}
	// Chroma's Python client shows the message of this error.
	want := map[string]string{
		"error":   "AuthorizationError",
		"message": "This Chroma needs a valid token: send one header, Authorization: Bearer <token> or X-Chroma-Token: <token>.",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestRefusedTokenNamesCause(t *testing.T) {
	readable, missing := tokensIn(secret(t, map[string]string{"app": writer})), tokensIn(filepath.Join(t.TempDir(), "missing"))
	for says, test := range map[string]struct {
		tokens *Tokens
		header http.Header
	}{
		"send one header":        {readable, http.Header{}},
		"unknown or revoked":     {readable, http.Header{authorization: {"Bearer wrong"}}},
		"several headers":        {readable, http.Header{authorization: {"Bearer a"}, v1alpha1.TokenHeader: {"b"}}},
		"cannot read the Secret": {missing, http.Header{v1alpha1.TokenHeader: {writer}}},
	} {
		if got := test.tokens.whyRefused(test.header); !strings.Contains(got, says) {
			t.Errorf("want %q, got %q", says, got)
		}
	}
}

func TestMissingSecretRefusesEverybody(t *testing.T) {
	address := serveWith(t, "http://127.0.0.1:1", filepath.Join(t.TempDir(), "missing"), "")
	for _, token := range []string{"", writer} {
		response := get(t, "http://"+address+collection, token)
		response.Body.Close()
		if response.StatusCode != http.StatusUnauthorized {
			t.Errorf("token %q: want 401, got %d", token, response.StatusCode)
		}
	}
}

func TestLogHasNoToken(t *testing.T) {
	var out bytes.Buffer
	seen := make(chan bool, 1)
	log := Log(slog.New(slog.NewJSONHandler(&out, nil)))
	address := serve(t, "http://127.0.0.1:1", "", func(r Request) { log(r); seen <- true })
	response := get(t, "http://"+address+collection+"/count?q=secret", writer)
	response.Body.Close()
	<-seen
	got := map[string]any{}
	if err := json.Unmarshal(out.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	delete(got, "time")
	delete(got, "duration")
	want := map[string]any{
		"level": "INFO", "msg": "request", "client": "app", "collection": "c1", "operation": "collection_count", "status": 502.0,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func tokensIn(folder string) *Tokens { return NewTokens(folder, "", "", func(error) {}) }
