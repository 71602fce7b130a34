package recheck

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
)

// An exchange is the work on one request.
type exchange struct {
	*Transport

	original *http.Request
	// keysWithOneIndex are those for which the schema has refused a filter by integers, or by floats.
	keysWithOneIndex []string
	deadline         time.Time
}

func (x *exchange) operation() string { return path.Base(x.original.URL.Path) }

// forward the client's request with a body, and leave the answer to the client.
func (x *exchange) forward(body string) (*http.Response, error) {
	return x.next.RoundTrip(buffer.WithText(x.original, body)) //nolint:wrapcheck // The caller looks at it.
}

// An answer of the frontend, in memory.
type answer struct {
	// head has its status and its headers, which browsers need.
	head *http.Response
	text string
	// release is never nil.
	release func()
}

func (x *exchange) post(operation, body string, into buffer.Memory) (answer, error) {
	return x.call(buffer.Sibling(x.original, http.MethodPost, operation, body), into)
}

// describe returns the answer to a GET about the collection.
func (x *exchange) describe(relative string) (string, error) {
	found, err := x.call(buffer.Sibling(x.original, http.MethodGet, relative, ""), x.answers)
	found.release()
	return found.text, err
}

func (x *exchange) call(request *http.Request, into buffer.Memory) (answer, error) {
	found := answer{release: func() {}}
	response, err := x.next.RoundTrip(request)
	if err != nil {
		return found, err //nolint:wrapcheck // The caller looks at it.
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return found, keepFailure(response)
	}
	found.head = response
	found.text, found.release, err = read(request.Context(), into, response.Body, response.ContentLength)
	return found, err
}

// read a body into its share of some memory. The size is negative if it is unknown.
func read(ctx context.Context, into buffer.Memory, body io.Reader, size int64) (text string, release func(), err error) {
	release = func() {}
	if size < 0 {
		start, err := io.ReadAll(io.LimitReader(body, buffer.LargestPart))
		if err != nil || len(start) < buffer.LargestPart {
			return string(start), release, err
		}
		body = io.MultiReader(bytes.NewReader(start), body)
	}
	share := size
	if size < 0 {
		share = into.Most
	}
	if share > into.Most {
		return "", release, errTooLarge
	}
	release, isTaken := into.Take(ctx, share)
	if !isTaken {
		return "", release, errBusy
	}
	if size >= 0 {
		text, err = buffer.ReadText(body, size)
	} else if text, err = readUpTo(body, share); int64(len(text)) == share {
		err = errTooLarge
	}
	if err != nil {
		release()
	}
	return text, release, err
}

func readUpTo(body io.Reader, most int64) (string, error) {
	var text strings.Builder
	if _, err := io.Copy(&text, io.LimitReader(body, most)); err != nil {
		return "", fmt.Errorf("cannot read a body: %w", err)
	}
	return text.String(), nil
}

// mayBeTooLarge says whether fewer records could avoid an error.
func mayBeTooLarge(err error) bool {
	failed, isFailure := errors.AsType[failure](err)
	return errors.Is(err, errTooLarge) || isFailure && failed.isTooLarge
}

// respond with pieces of the answer, and release its memory when the client has read them.
func (a answer) respond(write func(put func(string))) *http.Response {
	size := 0
	write(func(piece string) { size += len(piece) })
	response := withLength(a.head, size)
	response.Body = buffer.Streamed(write, a.release)
	return response
}

func (a answer) unchanged() *http.Response {
	return a.respond(func(put func(string)) { put(a.text) })
}

func withLength(response *http.Response, size int) *http.Response {
	response.ContentLength, response.TransferEncoding = int64(size), nil
	response.Header.Set("Content-Length", strconv.Itoa(size))
	return response
}
