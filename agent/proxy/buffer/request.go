package buffer

import (
	"io"
	"net/http"
	"path"
	"strings"
)

// WithText returns a client's request with another body, which may be sent twice.
func WithText(original *http.Request, body string) *http.Request {
	request := original.Clone(original.Context())
	request.Header.Del("Expect") // The client has its 100 Continue already.
	request.GetBody = func() (io.ReadCloser, error) {
		if body == "" {
			return http.NoBody, nil
		}
		return io.NopCloser(strings.NewReader(body)), nil
	}
	request.Body, _ = request.GetBody()
	request.ContentLength, request.TransferEncoding = int64(len(body)), nil
	return request
}

// Sibling returns a request of the agent with the headers of a client's request. Its path is relative to the client's,
// like get for a query, or ../by-id/ID.
func Sibling(original *http.Request, method, relative, body string) *http.Request {
	request := WithText(original, body)
	request.Method, request.URL.Path, request.URL.RawPath = method, path.Join(path.Dir(original.URL.Path), relative), ""
	request.Header.Del("Accept-Encoding")
	return request
}
