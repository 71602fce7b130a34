package search

import (
	"context"
	"errors"
	"net/http"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/matching"
)

var (
	// errStale says that a record has been deleted or added between two steps of a search.
	errStale = errors.New("the collection has changed")
	// errMany says that more records match than the search asks for, and that Chroma finds the nearest faster.
	errMany = errors.New("the filter has many matches")
)

// A search is the work on a query with a filter.
type search struct {
	*exchange
	query

	// isValidated says that Chroma has computed the filter without an error.
	isValidated bool
	// releaseNeighbors is nil until the search has memory for its neighbors.
	releaseNeighbors func()
}

// query answers a search, or lets Chroma answer it.
func (x *exchange) query() (response *http.Response, err error) {
	ctx, s, by := x.original.Context(), &search{exchange: x}, "agent"
	defer func() {
		if x.WithLabelValues(by).Inc(); s.releaseNeighbors != nil {
			s.releaseNeighbors()
		}
	}()
	for range 3 {
		if response, err = s.answer(ctx); !errors.Is(err, errStale) {
			break
		}
	}
	if err == nil {
		return response, nil
	}
	hasMany := errors.Is(err, errMany) && s.results <= mostIDs
	if response, err = x.forwardAfter(err); err == nil && hasMany && s.isShort(response) {
		if whole, err := s.compareAll(ctx, s.collection.Records, mostToComplete); err == nil {
			_ = response.Body.Close()
			return whole, nil
		}
		x.release()
	}
	by = "server"
	return response, err
}

func (s *search) answer(ctx context.Context) (*http.Response, error) {
	if err := s.open(ctx); err != nil {
		return nil, err
	}
	c := s.collection
	var valid bool
	if s.query, valid = s.sent.query(c.Dimension); !valid || c.VectorType != chromadb.LocalIndex || c.HasForgottenSpace {
		return nil, errDoubt
	}
	if s.releaseNeighbors == nil {
		const bytesOfNeighbor = 300
		count := min(s.results, c.Records, mostIDs) * len(s.vectors)
		if s.releaseNeighbors, valid = s.neighbors.Take(ctx, int64(min(count, mostNeighbors))*bytesOfNeighbor); !valid {
			return nil, errDoubt
		}
	}
	found, err := s.find(ctx)
	switch {
	case err != nil:
		return nil, err
	case found.isComplete:
		return s.compare(ctx, found.rows, fewMatches(c.Records, s.results))
	case !s.fast || s.selection.IDs != "" || !s.isValidated && !isSimple(s.selection.Filter):
		return nil, errMany
	}
	neighbors, err := s.searchFirst(ctx, found.share)
	if err == nil {
		return s.respond(ctx, neighbors)
	}
	if !errors.Is(err, errMany) {
		return nil, err
	}
	// The matches lie far from the query. Chroma would walk most of its index, so it pays to compare more of them.
	response, err := s.compareAll(ctx, mostToTestInAgent(c.Records), fewMatches(c.Records, s.results))
	if errors.Is(err, errDoubt) {
		return nil, errMany
	}
	return response, err
}

// matches are either the rows of all of them, or the share of the collection that they are estimated to have.
type matches struct {
	isComplete bool
	rows       []int64
	share      float64
}

// find all matches, or find out that they are more than a few. It tries the cheapest way first.
func (s *search) find(ctx context.Context) (matches, error) {
	c := s.collection
	few, most := fewMatches(c.Records, s.results), mostToCompareFirst(c.Records, s.results)
	if isSimple(s.selection.Filter) {
		// After an error, for example because that has taken too long, Chroma can still find them.
		if found, isFound, err := s.findInDatabase(ctx, few, most); isFound && err == nil {
			return found, nil
		}
	}
	answer, err := s.post(ctx, "get", s.sent.getOfMatches(s.correctedConditions(), most+1))
	if err != nil {
		return matches{}, err
	}
	s.isValidated = true
	ids := gjson.Get(answer, "ids")
	if count := int(ids.Get("#").Int()); count > most {
		return s.many(float64(count)), nil
	}
	rows, err := c.Rows(ctx, ids.Raw)
	return matches{isComplete: true, rows: rows}, err
}

func (s *search) many(count float64) matches {
	return matches{share: min(1, count/float64(max(1, s.collection.Records)))}
}

func (s *search) findInDatabase(ctx context.Context, few, most int) (_ matches, isFound bool, _ error) {
	c := s.collection
	source, err := c.Narrowest(ctx, s.selection, most)
	if source == nil && err == nil && s.selection.IDs == "" {
		if count, err := s.estimateIfMany(ctx, few); count > 0 || err != nil {
			return s.many(count), true, err
		}
	}
	if source == nil && err == nil {
		source, err = c.Narrowest(ctx, s.selection, mostToTestInAgent(c.RowsOfAll()))
		most = few
	}
	if source == nil || err != nil {
		return matches{}, false, err
	}
	rows, tested, err := c.Matches(ctx, *source, most)
	if len(rows) > most {
		return s.many(float64(len(rows)) * max(1, float64(source.Size)/float64(tested))), true, err
	}
	return matches{isComplete: true, rows: rows}, true, err
}

// estimateIfMany returns about how many records match, if it is certain enough that they are more than a few. Otherwise it returns 0.
func (s *search) estimateIfMany(ctx context.Context, few int) (float64, error) {
	c := s.collection
	// A sample shows a large share quickly. For a small share, it is faster to count the rows of an index.
	limit := min(c.Records/10, 20_000)
	if count, err := c.CertainMatches(ctx, s.selection.Filter, limit); err != nil || count > few {
		return float64(count), err
	}
	sample, err := c.Sample(ctx, s.selection.Filter, func(sample matching.Sample) bool { return suffices(sample, few) })
	if err != nil || !showsMany(sample, few) {
		return 0, err
	}
	return float64(sample.Population) * float64(sample.Hits) / float64(sample.Drawn), nil
}

// isShort says whether Chroma has returned fewer records than the search asks for. Its index can have no path to most records, above all in the space ip.
func (s *search) isShort(response *http.Response) (isShort bool) {
	if response.StatusCode == http.StatusOK {
		for _, ids := range gjson.Parse(buffer.PeekIDs(response)).Array() {
			isShort = isShort || int(ids.Get("#").Int()) < s.results
		}
	}
	return isShort
}

// compareAll matches, if they are among a number of candidates, and if the log lacks the vectors of at most few.
func (s *search) compareAll(ctx context.Context, candidates, few int) (*http.Response, error) {
	source, err := s.collection.Narrowest(ctx, s.selection, candidates)
	if source == nil {
		return nil, errors.Join(errDoubt, err)
	}
	rows, _, err := s.collection.Matches(ctx, *source, mostToComplete)
	if err != nil || len(rows) > mostToComplete {
		return nil, errors.Join(errDoubt, err)
	}
	return s.compare(ctx, rows, few)
}
