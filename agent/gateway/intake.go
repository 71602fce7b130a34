package gateway

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"path"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/internal/intake"
)

const (
	// mostBytesForBacklog in memory leave room for the writes to other collections.
	mostBytesForBacklog = MostBytes * 2 / 3
	// untilBacklogAttempt is the time between two questions about the compactor's progress.
	untilBacklogAttempt = time.Second
)

var errLargeBody = errors.New("the body is larger than Chroma accepts")

// deliverChecked refuses a request that distributed Chroma would acknowledge, but could not index or read.
func (h *holder) deliverChecked(e *exchange) (*http.Response, error) {
	switch operation := proxy.OperationOf(e.request); operation {
	case "create_collection", "update_collection":
		if max(e.body.Size(), e.request.ContentLength) > intake.LargestDescription {
			return nil, intake.ErrDescription
		}
	case "collection_add", "collection_update", "collection_upsert":
		done, err := h.admit(e, operation != "collection_add")
		if err != nil {
			return nil, err
		}
		response, err := h.deliver(e)
		switch {
		case err != nil, response.StatusCode >= http.StatusInternalServerError:
			done(intake.Unknown)
		case response.StatusCode >= http.StatusMultipleChoices:
			done(intake.Refused)
		default:
			done(intake.Stored)
		}
		return response, err
	}
	return h.deliver(e)
}

// admit holds a write of records until the compactor can take it.
func (h *holder) admit(e *exchange, merges bool) (func(intake.Outcome), error) {
	switch {
	case !e.body.Whole() && e.body.Size() >= largestBody:
		return nil, errLargeBody
	case !e.body.Whole():
		return nil, errTooLarge // What is not in memory cannot be checked.
	}
	write, err := intake.Measure(e.body.Reader(), merges)
	if err != nil {
		return nil, err
	}
	about := frontend{holder: h, write: e, id: path.Base(path.Dir(e.request.URL.Path))}
	for {
		done, err := h.collections.Admit(about.id, write, about)
		if !errors.Is(err, intake.ErrBacklog) || h.bytes.Used() > mostBytesForBacklog ||
			h.await(e, untilBacklogAttempt) != nil {
			return done, err
		}
	}
}

// A frontend answers about the collection of a write, for the client's own token.
type frontend struct {
	holder *holder
	write  *exchange
	id     string
}

func (f frontend) Progress() (intake.Progress, error) {
	return ask[intake.Progress](f, "../indexing_status")
}

func (f frontend) Description() (intake.Description, error) {
	return ask[intake.Description](f, "../../by-id/"+url.PathEscape(f.id))
}

func ask[T any](f frontend, relative string) (answer T, _ error) {
	write := f.write
	get := &exchange{request: write.request.Clone(write.request.Context()), effect: proxy.Reads, arrived: write.arrived}
	get.request.Method, get.request.URL = http.MethodGet, write.request.URL.JoinPath(relative) //nolint:gosec // The callers escape the ID.
	get.request.Header.Del("Accept-Encoding")
	response, err := f.holder.deliver(get)
	if write.held += get.held; err != nil {
		return answer, err
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusNotFound:
		return answer, intake.ErrGone
	default:
		return answer, errors.New(response.Status)
	}
	err = json.NewDecoder(io.LimitReader(response.Body, 2*intake.LargestDescription)).Decode(&answer)
	return answer, err
}
