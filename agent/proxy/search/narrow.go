package search

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
)

// get sends Chroma the IDs of the matches, because it would read the whole collection to find them.
func (x *exchange) get() (*http.Response, error) {
	defer x.release()
	ids, err := x.fewIDs(x.original.Context())
	if err == nil {
		response, err := x.next.RoundTrip(buffer.WithText(x.original, x.sent.replacing(ids, x.checkOnlyConditions(len(ids)))))
		if err != nil || !isRefusal(response) {
			return response, err //nolint:wrapcheck // The caller looks at it.
		}
		_ = response.Body.Close()
	}
	return x.forwardAfter(err)
}

// delete sends Chroma the IDs of the matches together with the filter, so it deletes no record that has changed meanwhile.
//
// It reads the body only when the server asks for it. A gateway relies on that to send a write again.
func (x *exchange) delete() (*http.Response, error) {
	var isNarrowed atomic.Bool
	body := sync.OnceValues(func() (io.Reader, error) {
		start, err := io.ReadAll(io.LimitReader(x.original.Body, buffer.LargestPart))
		if err != nil || len(start) == buffer.LargestPart {
			return x.Corrected(io.MultiReader(bytes.NewReader(start), x.original.Body)), err
		}
		x.sent = split(string(start), Delete)
		if ids, err := x.fewIDs(x.original.Context()); err == nil {
			isNarrowed.Store(true)
			return strings.NewReader(x.sent.replacing(ids, x.correctedConditions())), nil
		}
		return x.Corrected(bytes.NewReader(start)), nil
	})
	response, err := x.next.RoundTrip(streaming(x.original, lazyReader(body)))
	if err != nil || !isNarrowed.Load() || !isRefusal(response) {
		return response, err //nolint:wrapcheck // The caller looks at it.
	}
	_ = response.Body.Close()
	return x.next.RoundTrip(streaming(x.original, x.Corrected(strings.NewReader(x.sent.text)))) //nolint:wrapcheck // The caller looks at it.
}

// isRefusal says that Chroma has done nothing. The client should get the refusal of its own request, which can differ.
func isRefusal(response *http.Response) bool { return response.StatusCode/100 == 4 }

// fewIDs returns the IDs of all matches, if it is faster to find them here.
func (x *exchange) fewIDs(ctx context.Context) ([]string, error) {
	if !x.fast || !x.sent.hasConditions() {
		return nil, errDoubt
	}
	if err := x.open(ctx); err != nil {
		return nil, err
	}
	most := mostToSendAsIDs(x.collection.Records)
	source, err := x.collection.Narrowest(ctx, x.selection, most)
	if source == nil || !isSimple(x.selection.Filter) {
		return nil, errors.Join(errDoubt, err)
	}
	rows, _, err := x.collection.Matches(ctx, *source, 2*most)
	if err != nil || len(rows) > 2*most { // An import can have added them since the count.
		return nil, errors.Join(errDoubt, err)
	}
	ids, err := x.collection.IDs(ctx, rows)
	return slices.Collect(maps.Values(ids)), err
}
