package overlap

import (
	"bytes"
	"context"
	"net/http"
	"slices"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
)

// A Kind of request.
type Kind int

// The kinds.
const (
	// Other requests neither read nor write records.
	Other Kind = iota
	Read
	Write
	// firstWrite goes to a collection without a dimension.
	firstWrite
)

// A Use of a collection by a request.
type Use struct {
	Kind Kind
	// Collection is its ID, in one form.
	Collection string
}

// A Volume is what the transport reads of the server's database.
type Volume struct {
	HasDimension func(ctx context.Context, collection string) bool
	// Watch can be nil. It returns a function that says whether one of some records has changed since. Their IDs are JSON.
	// It returns nil for a read that no write can make wrong.
	Watch func(read *http.Request) (hasChanged func(ids string) bool)
}

// The limits of the bodies that wait for a repetition. A search with 100 vectors of 1,536 dimensions has 3 MiB.
const mostBytes, largestBody = 16 << 20, 4 << 20

// A Transport sends a read again if a write has made it fail or has changed one of its records, while the writes to its collection wait.
// So it succeeds however many writes there are. Reads that succeed at once, and other collections, wait for nothing.
type Transport struct {
	next   http.RoundTripper
	useOf  func(*http.Request) Use
	volume Volume
	turns  turns
	memory buffer.Budget
}

// NewTransport must carry all writes to the server. The next transport must return only when a write has ended.
func NewTransport(next http.RoundTripper, useOf func(*http.Request) Use, volume Volume) *Transport {
	most := buffer.Scaled(mostBytes)
	return &Transport{next: next, useOf: useOf, volume: volume, memory: buffer.Budget{Most: most, Largest: largestBody, Reserved: most / 4}}
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	switch use := t.useOf(request); {
	case use.Kind == Other:
		return t.next.RoundTrip(request) //nolint:wrapcheck // The caller looks at it.
	case use.Kind == Read:
		return t.read(request, use)
	case !t.volume.HasDimension(request.Context(), use.Collection):
		return t.inTurn(request, Use{Kind: firstWrite, Collection: use.Collection})
	default:
		return t.inTurn(request, use)
	}
}

func (t *Transport) read(request *http.Request, use Use) (*http.Response, error) {
	if request.GetBody == nil {
		body, err := t.memory.Read(request)
		defer t.memory.Release(body)
		if err != nil {
			return nil, err
		}
		request = body.In(request)
		if request.Header.Get("Expect") != "" { // The client has its 100 Continue already.
			request.Header = request.Header.Clone()
			request.Header.Del("Expect")
		}
	}
	if request.GetBody == nil { // A read that cannot be repeated takes its turn at once, like a write.
		return t.inTurn(request, use)
	}
	metWrite := t.turns.watch(use.Collection)
	var hasChanged func(ids string) bool
	if t.volume.Watch != nil {
		hasChanged = t.volume.Watch(request)
	}
	response, err := t.next.RoundTrip(request)
	// Without a write, the read would fail again, for example because it names a missing ID.
	if !metWrite() || err != nil || !missesRecord(response) && !hasChangedRecord(response, hasChanged) {
		return response, err //nolint:wrapcheck // The caller looks at it.
	}
	_ = response.Body.Close()
	request = request.WithContext(request.Context())
	if request.Body, err = request.GetBody(); err != nil {
		return nil, err //nolint:wrapcheck // A body in memory does not fail.
	}
	// The body is in memory, so the read can take its turn at once, and keep GetBody.
	turn, endTurn := context.WithCancel(context.WithoutCancel(request.Context()))
	defer endTurn()
	if err := t.turns.await(request.Context(), turn, use); err != nil { //nolint:contextcheck // Both come from the request.
		return nil, err
	}
	return t.next.RoundTrip(request) //nolint:wrapcheck // The caller looks at it.
}

// inTurn sends a request when its turn has come. Chroma has done all its work when the response begins.
func (t *Transport) inTurn(request *http.Request, use Use) (*http.Response, error) {
	turn, endTurn := context.WithCancel(context.WithoutCancel(request.Context()))
	defer endTurn()
	gated, err := buffer.Gated(request, func() error { return t.turns.await(request.Context(), turn, use) })
	if err != nil {
		return nil, err
	}
	return t.next.RoundTrip(gated) //nolint:wrapcheck // The caller looks at it.
}

// hasChangedRecord says whether an answer has a record that changed during the read. Each other record has matched all the time, and is whole.
func hasChangedRecord(response *http.Response, hasChanged func(ids string) bool) bool {
	if hasChanged == nil || response.StatusCode != http.StatusOK {
		return false
	}
	ids := buffer.PeekIDs(response)
	return ids == "" || hasChanged(ids)
}

// missesRecord says whether the index lacked something that SQLite had. A damaged index gives the same errors.
func missesRecord(response *http.Response) bool {
	if response.StatusCode != http.StatusInternalServerError {
		return false
	}
	text := buffer.PeekError(response)
	errors := []string{"Error finding id", "Error getting embedding", "Error querying knn", "Nothing found on disk"}
	return slices.ContainsFunc(errors, func(message string) bool { return bytes.Contains(text, []byte(message)) })
}
