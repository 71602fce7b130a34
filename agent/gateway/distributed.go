package gateway

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/access"
)

// largestRecord of distributed Chroma, in bytes of JSON without the vector. Chroma acknowledges a larger record, but it
// must fit into a block of 8 MiB. Otherwise each compaction of its collection fails.
const largestRecord = 4 << 20

// untilComponentAttempt is the time between two attempts while a component behind the frontend restarts.
const untilComponentAttempt = 250 * time.Millisecond

// longestAnswer of a frontend, whose own limit for a component is a minute. If a Pod of the log is killed, the requests that wait
// for it never get an answer, and Chroma's Python client has no timeout.
const longestAnswer = 90 * time.Second

var errLargeBody = errors.New("the body is larger than Chroma accepts")

// A largeRecordError refuses a write.
type largeRecordError struct{ index, size int }

func (e largeRecordError) Error() string {
	return fmt.Sprintf("The record at index %d has %d bytes of JSON without its vector. Distributed Chroma could not index it, "+
		"so the limit is %d MiB. Nothing was written. Split the record.", e.index, e.size, largestRecord>>20)
}

// checkRecords refuses a write with a record that distributed Chroma cannot index.
func checkRecords(e *exchange) error {
	writesRecords := slices.Contains([]string{"collection_add", "collection_update", "collection_upsert"}, access.OperationOf(e.request))
	switch {
	case !writesRecords:
		return nil
	case e.body.rest != nil && e.body.size >= largestBody:
		return errLargeBody
	case e.body.rest != nil:
		return errFull // What is not in memory cannot be checked.
	case e.body.size <= largestRecord:
		return nil
	}
	for index, size := range recordSizes(e.body.reader()) {
		if size > largestRecord {
			return largeRecordError{index: index, size: size}
		}
	}
	return nil
}

// recordSizes returns the size of each record in a body, as far as the body is valid. Chroma refuses an invalid one. It
// ignores unknown keys, and also reads the fields from a list.
func recordSizes(body io.Reader) (sizes []int) {
	decoder := json.NewDecoder(body)
	first, _ := decoder.Token()
	for (first == json.Delim('{') || first == json.Delim('[')) && decoder.More() {
		var key json.Token
		if first == json.Delim('{') {
			key, _ = decoder.Token() // The value finds an error.
		}
		field, err := elementSizes(decoder)
		if err != nil {
			return sizes
		}
		if key == "embeddings" {
			continue
		}
		sizes = append(sizes, make([]int, max(0, len(field)-len(sizes)))...)
		for index, size := range field {
			sizes[index] += size
		}
	}
	return sizes
}

// mostRecords whose sizes the gateway keeps in memory. Chroma's clients send fewer than 6,000 at a time.
const mostRecords = 100_000

// elementSizes reads one value, an element at a time. Only a list has sizes. Those of the last records are added up.
func elementSizes(decoder *json.Decoder) (sizes []int, err error) {
	opening, err := decoder.Token()
	if _, isNested := opening.(json.Delim); !isNested {
		return nil, err
	}
	for decoder.More() && err == nil {
		if opening == json.Delim('{') {
			_, _ = decoder.Token() // The value finds an error.
		}
		var size length
		err = decoder.Decode(&size)
		switch {
		case opening == json.Delim('{'):
		case len(sizes) < mostRecords:
			sizes = append(sizes, int(size))
		default:
			sizes[mostRecords-1] += int(size)
		}
	}
	_, closing := decoder.Token()
	return sizes, errors.Join(err, closing)
}

// The length of a JSON value. Decoding it makes no copy.
type length int

func (l *length) UnmarshalJSON(value []byte) error {
	*l = length(len(value))
	return nil
}

// largestError of Chroma that the gateway reads.
const largestError = 8 << 10

// lacksComponent says whether the frontend could not reach a component, and the request can be sent again. It leaves
// the body of the response readable.
func lacksComponent(e *exchange, response *http.Response) bool {
	if response.StatusCode != http.StatusInternalServerError && response.StatusCode != http.StatusServiceUnavailable {
		return false
	}
	text, _ := io.ReadAll(io.LimitReader(response.Body, largestError)) // The client gets the same error.
	response.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(text), response.Body), response.Body}
	var answer struct {
		Message string `json:"message"`
	}
	if e.body.rest != nil || access.Anonymous(e.request.Context()) || json.Unmarshal(text, &answer) != nil {
		return false
	}
	if e.repeatable() {
		return response.StatusCode == http.StatusServiceUnavailable || isUnconnected(answer.Message)
	}
	return appendsOnce(access.OperationOf(e.request)) && isUnconnected(answer.Message)
}

// appendsOnce says whether the only change of an operation to records is one call to the log, as its last step.
func appendsOnce(operation string) bool {
	return slices.Contains([]string{"collection_add", "collection_update", "collection_upsert", "collection_delete"}, operation)
}

// isUnconnected says whether an error comes before the frontend has sent anything to a component. The first is that of
// an empty MemberList, the second that of a connection that was never opened. After any other error of the log, such as
// a connection that broke, the write may be stored.
func isUnconnected(message string) bool {
	// An error that the log has sent would be inside these quotes, with its own quotes escaped.
	return strings.Contains(message, "No client found for node") || strings.Contains(message, `, message: "tcp connect error`)
}

// awaitComponent holds a request until its next attempt.
func (h *holder) awaitComponent(e *exchange) error {
	if time.Since(e.arrived)+untilComponentAttempt > h.timeout {
		return errTimeout
	}
	if !h.requests.take(1) {
		return errFull
	}
	defer h.requests.give(1)
	e.held += untilComponentAttempt
	select {
	case <-time.After(untilComponentAttempt):
		return nil
	case <-e.request.Context().Done():
		return access.ErrLeft
	}
}
