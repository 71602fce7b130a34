package access

import (
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"sync/atomic"
	"syscall"
)

// ErrEnded says that the server had begun to work on a read when the connection ended. A server that stops gracefully
// answers such a request. So the server has crashed or was killed, and the request may be the cause.
var ErrEnded = errors.New("the server ended while it worked on the request")

// NoticingEnds adds ErrEnded to the errors of a transport. It asks Chroma for 100 Continue, as a receipt. It watches
// only the reads of records that have a body: other reads get no 100 Continue, and writes are never repeated.
func NoticingEnds(transport http.RoundTripper) http.RoundTripper { return endNoticer{transport} }

type endNoticer struct{ next http.RoundTripper }

func (n endNoticer) RoundTrip(request *http.Request) (*http.Response, error) {
	called := callOf(request.Method, request.URL.EscapedPath())
	if called.reach != reachRecords || called.effect != Reads || request.ContentLength == 0 {
		return n.next.RoundTrip(request) //nolint:wrapcheck // The caller looks at it.
	}
	var received atomic.Bool
	trace := &httptrace.ClientTrace{Got1xxResponse: func(int, textproto.MIMEHeader) error { received.Store(true); return nil }}
	request = request.WithContext(httptrace.WithClientTrace(request.Context(), trace))
	if request.Header.Get("Expect") == "" {
		// http.Transport overlooks the header in lower case. So it sends the body at once, and the receipt costs no round trip.
		request.Header = maps.Clone(request.Header)
		request.Header["expect"] = []string{"100-continue"}
	}
	response, err := n.next.RoundTrip(request)
	// A lost node gives other errors, and is no fault of the request.
	closed := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)
	if closed && received.Load() && !errors.Is(err, ErrLeft) {
		err = errors.Join(ErrEnded, err)
	}
	return response, err
}
