// Package buffer keeps the bodies of requests in memory, within a budget, so that they can be held or sent again.
package buffer

import (
	"bytes"
	"io"
	"net/http"
	"sync/atomic"
)

// LargestPart of a body. A client that announces a large body and stalls takes only what it has sent.
const LargestPart = 64 << 10

// A Budget limits the bytes of all bodies in memory.
type Budget struct {
	// Most bytes of all bodies, and Largest of one body.
	Most, Largest int64
	// Reserved is the part of Most that only the first LargestPart of each body can take. So an import leaves room
	// for the searches of others.
	Reserved int64

	used atomic.Int64
}

// Used returns the bytes in memory.
func (b *Budget) Used() int64 { return b.used.Load() }

// take more bytes for a body that has some already.
func (b *Budget) take(has, more int64) bool {
	most := b.Most
	if has >= LargestPart {
		most -= b.Reserved
	}
	for {
		used := b.used.Load()
		if has >= b.Largest || used+more > most {
			return false
		}
		if b.used.CompareAndSwap(used, used+more) {
			return true
		}
	}
}

// A Body of a request, in memory. The zero value is empty.
type Body struct {
	parts [][]byte
	// size of the parts, and what they take of the budget.
	size, taken int64
	// rest did not fit into the budget. Nil: the parts are the whole body.
	rest io.Reader
}

// Read a body as far as it fits. The caller releases the body, also after an error.
func (b *Budget) Read(request *http.Request) (read Body, err error) {
	for request.Body != nil && read.size != request.ContentLength {
		size := min(LargestPart, max(4<<10, read.size)) // Most bodies are small.
		if request.ContentLength > 0 {
			size = min(LargestPart, request.ContentLength-read.size)
		}
		if !b.take(read.size, size) {
			read.rest = request.Body
			break
		}
		read.taken += size
		part := make([]byte, size)
		n, err := fill(part, request.Body)
		read.parts, read.size = append(read.parts, part[:n]), read.size+int64(n)
		if err == io.EOF { //nolint:errorlint // The error of a client that disconnects can wrap io.EOF.
			break
		}
		if err != nil {
			return read, err
		}
	}
	return read, nil
}

// Release the memory of a body.
func (b *Budget) Release(body Body) { b.used.Add(-body.taken) }

// fill a part. Unlike io.ReadFull, it does not confuse the end of a body with a connection that ended too early.
func fill(part []byte, from io.Reader) (filled int, err error) {
	for filled < len(part) && err == nil {
		var n int
		n, err = from.Read(part[filled:])
		filled += n
	}
	return filled, err //nolint:wrapcheck // The caller compares it.
}

// Size returns the bytes in memory.
func (b Body) Size() int64 { return b.size }

// Whole says whether all of the body is in memory. Otherwise it can be read only once.
func (b Body) Whole() bool { return b.rest == nil }

// Reader of the body from its start. For one part, it is a type that http.Transport sends together with the headers.
func (b Body) Reader() io.Reader {
	readers := make([]io.Reader, 0, len(b.parts)+1)
	for _, part := range b.parts {
		readers = append(readers, bytes.NewReader(part))
	}
	if b.rest != nil {
		readers = append(readers, b.rest)
	}
	if len(readers) == 1 {
		return readers[0]
	}
	return io.MultiReader(readers...)
}

// In returns a copy of a request with this body. If the body is whole, the copy has GetBody.
func (b Body) In(request *http.Request) *http.Request {
	request = request.WithContext(request.Context())
	request.Body = io.NopCloser(b.Reader())
	if !b.Whole() {
		return request
	}
	request.ContentLength, request.TransferEncoding = b.size, nil
	request.GetBody = func() (io.ReadCloser, error) {
		if b.size == 0 {
			return http.NoBody, nil
		}
		return io.NopCloser(b.Reader()), nil
	}
	request.Body, _ = request.GetBody()
	return request
}
