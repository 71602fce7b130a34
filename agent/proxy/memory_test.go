package proxy

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func frame(kind, flags byte, stream int, payload string) string {
	size := len(payload)
	return string([]byte{byte(size >> 16), byte(size >> 8), byte(size), kind, flags, 0, 0, byte(stream >> 8), byte(stream)}) + payload
}

func usedMemory() int64 {
	var memory runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&memory)
	return int64(memory.HeapAlloc + memory.StackInuse)
}

// TestClientsWithoutTokenTakeLittleMemory fills all their connections with unfinished requests, and never reads an answer.
func TestClientsWithoutTokenTakeLittleMemory(t *testing.T) {
	skip.Below(t, level.Merge)
	const (
		http1 = "GET / HTTP/1.1\r\nHost: a\r\n"
		// get is GET http://a/ in HPACK. Each repetition repeats the header that was last indexed.
		get, indexed, repetition = "\x82\x86\x84\x01\x01a", "\x40\x01b\x00", "\xbe"
		settingsFrame, pingFrame = 0x4, 0x6
	)
	http2 := prefaceRequest + prefaceRest + frame(settingsFrame, 0, 0, "")
	var lines, streams bytes.Buffer
	for i := range 20_000 {
		fmt.Fprintf(&lines, "%x:\n", i)
	}
	for i := range mostStreams {
		streams.WriteString(frame(headersFrame, endsHeaders, 2*i+1, get+indexed+strings.Repeat(repetition, 900)))
	}
	for name, sent := range map[string]string{
		"LongLine":          http1 + "A: " + strings.Repeat("a", 900<<10),
		"ManyLines":         http1 + lines.String(),
		"AfterRequest":      http1 + "\r\n" + http1 + lines.String(),
		"ManyStreams":       http2 + streams.String(),
		"CompressedHeaders": http2 + frame(headersFrame, 0, 1, get+indexed+strings.Repeat(repetition, 16_000)),
		"Pings":             http2 + strings.Repeat(frame(pingFrame, 0, 0, "12345678"), 9000),
	} {
		t.Run(name, func(t *testing.T) {
			tokens, bytesSent := secret(t, map[string]string{"reader.report": reader}), []byte(sent)
			synctest.Test(t, func(t *testing.T) {
				ctx, stop := context.WithCancel(t.Context())
				listener, ended := make(pipeListener), make(chan error)
				go func() { ended <- Server{}.Serve(ctx, listener, New(&url.URL{}, Node{Tokens: tokensIn(tokens)})) }()
				defer func() { stop(); <-ended; time.Sleep(time.Minute) }()
				before := usedMemory()
				for range mostUnauthenticated {
					other := listener.dial(sent[:1])
					defer other.Close()
					go other.Write(bytesSent[1:])
					if name == "AfterRequest" {
						go io.Copy(io.Discard, other)
					}
					synctest.Wait()
				}
				used := (usedMemory() - before) >> 20
				t.Logf("%d MiB", used)
				client := listener.dial("POST " + collection + "/add HTTP/1.1\r\nHost: a\r\nA: " + strings.Repeat("a", 500<<10) +
					"\r\nX-Chroma-Token: " + reader + "\r\n\r\n")
				defer client.Close()
				response, err := http.ReadResponse(bufio.NewReader(client), nil)
				if err != nil {
					t.Fatal(err)
				}
				response.Body.Close()
				if response.StatusCode != http.StatusForbidden || used > 80 {
					t.Errorf("want 403 for a client with a token, and at most 80 MiB, got %d and %d MiB", response.StatusCode, used)
				}
			})
		})
	}
}

// TestHTTP2ChecksEachRequest uses one client. Only the first token decides whether the connection stays.
func TestHTTP2ChecksEachRequest(t *testing.T) {
	address, transport := serve(t, "http://127.0.0.1:1", ""), &http.Transport{Protocols: &http.Protocols{}}
	transport.Protocols.SetUnencryptedHTTP2(true)
	defer transport.CloseIdleConnections()
	var got []int
	for _, token := range []string{"", "wrong", reader, "", writer} {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+address+collection+"/add", strings.NewReader("{}"))
		request.Header.Set("X-Chroma-Token", token)
		response, err := transport.RoundTrip(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		got = append(got, response.StatusCode)
	}
	if diff := cmp.Diff([]int{401, 401, 403, 401, 502}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
