package recheck

import (
	"hash/maphash"
	"net/http"
	"sync/atomic"
)

// mostPerMatch is the number of candidates for each match up to which one large request costs less than a listing, a test and a read.
const mostPerMatch = 8

// yields remember how many candidates a filter has needed for 100 matches, because applications repeat their filters.
// A collision only changes the size of a request.
type yields [1024]atomic.Int32

func (y *yields) of(collection, filter string) *atomic.Int32 {
	return &y[maphash.Comparable(seed, [2]string{collection, filter})%uint64(len(y))]
}

// get needs one request if the first candidates have enough matches.
func (x *exchange) get(sent request) (*http.Response, error) {
	wanted := sent.columns(Get)
	if sent.offset > 0 {
		ids, err := x.page(sent.selection, sent.offset, sent.limit)
		if err != nil {
			return nil, err
		}
		return x.getMatches(sent, ids)
	}
	s, yield := newScan(sent.selection), x.yields.of(x.original.URL.Path, sent.text)
	found, passed, err := x.begin(s, min(sent.limit*max(100, int(yield.Load()))/100, unlimited), wanted...)
	if len(s.matches) > 0 {
		yield.Store(int32(min(100*len(s.tested)/len(s.matches), 100*mostPerMatch)))
	}
	if err == nil && passed != nil && !s.has(sent.limit) && mostPerMatch*len(s.matches) >= sent.limit {
		needed := sent.limit * len(s.tested) / len(s.matches)
		found.release()
		s = newScan(sent.selection)
		found, passed, err = x.begin(s, needed, wanted...)
	}
	if err == nil && passed != nil && s.has(sent.limit) {
		return found.respondWith(Get, wanted, passed.first(sent.limit)), nil
	}
	if found.release(); err != nil {
		return nil, err
	}
	if err := x.extend(s, sent.limit); err != nil {
		return nil, err
	}
	return x.getMatches(sent, s.matches[:min(sent.limit, len(s.matches))])
}

// getMatches tests the records again, unless their answer does not fit into the memory.
func (x *exchange) getMatches(sent request, ids []string) (*http.Response, error) {
	found, passed, err := x.contents(sent.selection, ids, sent.columns(Get))
	switch {
	case mayBeTooLarge(err):
		return x.forward(sent.with(sent.only(ids).with(fields{fieldLimit: "", fieldOffset: ""})))
	case err != nil:
		return nil, err
	}
	return found.respondWith(Get, sent.columns(Get), passed), nil
}

// contents returns some columns of the matches that still match. Without an error, the caller releases the answer.
func (x *exchange) contents(of selection, ids, columns []string) (answer, table, error) {
	found, err := x.post("get", of.only(ids).with(fields{fieldInclude: of.including(columns...)}).String(), x.answers)
	if err != nil {
		return found, nil, err
	}
	passed, err := x.passing(of, tableIn(found.text))
	if err != nil {
		found.release()
	}
	return found, passed, err
}

// getInTransaction leaves the read to the frontend, which returns the token for the commit. That commit fails if a record has changed.
func (x *exchange) getInTransaction(sent request) (*http.Response, error) {
	ids, err := x.matches(sent.selection, min(sent.offset+sent.limit, unlimited))
	if err != nil {
		return nil, err
	}
	return x.forward(sent.with(sent.only(ids)))
}

// delete removes the matches by their IDs. Chroma does the same for a filter, so neither way is atomic.
func (x *exchange) delete(sent request) (*http.Response, error) {
	if sent.isExact() {
		return x.forward(sent.with(fields{}))
	}
	s := newScan(sent.selection)
	found, _, err := x.begin(s, sent.limit)
	if found.release(); err != nil {
		return nil, err
	}
	if s.has(sent.limit) && len(s.matches) > 0 && sent.limit > 0 { // They were tested a moment ago.
		return x.forward(fields{fieldIDs: list(s.matches[:min(sent.limit, len(s.matches))])}.String())
	}
	if err := x.extend(s, sent.limit); err != nil {
		return nil, err
	}
	return x.forward(sent.only(s.matches[:min(sent.limit, len(s.matches))]).String())
}
