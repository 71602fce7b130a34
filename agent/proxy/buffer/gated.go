package buffer

import (
	"io"
	"net/http"
	"sync"
)

// Gated returns a request that keeps its last bytes until a function has returned. The server does nothing without
// them, so the function can wait for a turn, and a slow client keeps no other request waiting. Without a body, the
// function runs at once.
func Gated(request *http.Request, open func() error) (*http.Request, error) {
	if request.Body == nil || request.Body == http.NoBody {
		return request, open()
	}
	request = request.WithContext(request.Context())
	request.Body = &gatedBody{ReadCloser: request.Body, left: request.ContentLength, open: sync.OnceValue(open)}
	request.GetBody = nil
	return request, nil
}

type gatedBody struct {
	io.ReadCloser

	// left is negative if the length is unknown.
	left int64
	open func() error
}

func (b *gatedBody) Read(part []byte) (int, error) {
	n, err := b.ReadCloser.Read(part)
	if b.left -= int64(n); b.left == 0 && err == nil || err == io.EOF {
		if err := b.open(); err != nil {
			return 0, err
		}
	}
	return n, err //nolint:wrapcheck // It is the error of the client.
}
