package recheck

import (
	"hash/maphash"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/tidwall/gjson"
)

// usualPart is the number of records that one request tests.
const usualPart = 5000

// A scan finds the matches of a selection in Chroma's order. It never asks for an offset, because a compaction shuffles the records.
type scan struct {
	selection

	// matches are IDs as JSON.
	matches []string
	// tested has the hashes of the tested IDs, and pending the IDs that are only listed.
	tested  map[uint64]struct{}
	pending []string
	// listedAll says that the last listing has reached the end.
	listedAll bool
}

var seed = maphash.MakeSeed() //nolint:gochecknoglobals // It never changes.

func newScan(of selection) *scan { return &scan{selection: of, tested: map[uint64]struct{}{}} }

func (s *scan) has(wanted int) bool {
	return len(s.matches) >= wanted || s.listedAll && len(s.pending) == 0
}

// note the result of a test. The copies let go of the answer.
func (s *scan) note(tested, passed []string) {
	for _, id := range tested {
		s.tested[maphash.String(seed, id)] = struct{}{}
	}
	for _, id := range passed {
		s.matches = append(s.matches, strings.Clone(id))
	}
}

// begin a scan with one request that lists and tests the first candidates. It returns those that pass, with some columns.
// If their answer is too large, the scan has not advanced. The caller releases the answer.
func (x *exchange) begin(s *scan, wanted int, columns ...string) (answer, table, error) {
	ask := s.firstAsk(wanted)
	if s.Loose || len(columns) == 0 { // Otherwise the client gets nearly all of it, as it would without the test.
		ask = min(ask, 2*usualPart)
	}
	body := s.candidates().with(fields{fieldLimit: strconv.Itoa(ask), fieldInclude: s.including(columns...)})
	found, err := x.post("get", body.String(), x.answers)
	if mayBeTooLarge(err) {
		return found, nil, nil
	} else if err != nil {
		return found, nil, err
	}
	candidates := tableIn(found.text)
	passed, err := x.passing(s.selection, candidates)
	s.note(candidates[columnIDs], passed[columnIDs])
	s.listedAll = candidates.len() < ask
	return found, passed, err
}

// matches returns the first matches of a selection.
func (x *exchange) matches(of selection, wanted int) ([]string, error) {
	s := newScan(of)
	found, _, err := x.begin(s, wanted)
	if found.release(); err == nil {
		err = x.extend(s, wanted)
	}
	return s.matches[:min(wanted, len(s.matches))], err
}

// extend a scan until it has some matches, or all.
func (x *exchange) extend(s *scan, wanted int) error {
	release := func() {}
	defer func() { release() }()
	for !s.has(wanted) {
		if len(s.pending) == 0 {
			var err error
			release()
			if release, err = x.listMore(s, wanted); err != nil {
				return err
			}
		}
		// A part is large enough for the missing matches if half of it passes.
		part := s.pending[:min(len(s.pending), usualPart, max(2*(wanted-len(s.matches)), len(s.tested)-len(s.matches), 100))]
		s.pending = s.pending[len(part):]
		err := x.fetch(part, s.including(), func(candidates table) error {
			passed, err := x.passing(s.selection, candidates)
			s.note(candidates[columnIDs], passed[columnIDs])
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// listMore lists more candidates than the scan has tested, from the beginning.
func (x *exchange) listMore(s *scan, wanted int) (release func(), err error) {
	const growth = 8
	ask := min(max(s.firstAsk(wanted), growth*len(s.tested), usualPart/5), unlimited)
	found, err := x.post("get", s.candidates().with(fields{fieldLimit: strconv.Itoa(ask), fieldInclude: "[]"}).String(), x.lists)
	if mayBeTooLarge(err) {
		return found.release, errTooBroad
	}
	listed := tableIn(found.text)[columnIDs]
	s.listedAll = len(listed) < ask
	s.pending = slices.DeleteFunc(listed, func(id string) bool {
		_, isTested := s.tested[maphash.String(seed, id)]
		return isTested
	})
	return found.release, err
}

var errTooBroad = refusal("The index of distributed Chroma cannot decide this filter, and there are too many records to test them all. " +
	"That happens with $ne, $nin, $not_contains, $gt with a negative number, a large offset, " +
	"and a range of integers beyond 32 bits that is longer than 4,294,967,296. " +
	"Add a condition that fewer records match, give the range two close ends, or set a limit.")

// fetch some columns of records, in as many parts as their size needs. A deleted record is left out.
func (x *exchange) fetch(ids []string, include string, visit func(table) error) error {
	if len(ids) == 0 {
		return nil
	}
	if time.Now().After(x.deadline) {
		return errTooBroad
	}
	found, err := x.post("get", fields{fieldIDs: list(ids), fieldInclude: include}.String(), x.answers)
	defer found.release()
	switch half := len(ids) / 2; {
	case mayBeTooLarge(err) && half > 0:
		if err := x.fetch(ids[:half], include, visit); err != nil {
			return err
		}
		return x.fetch(ids[half:], include, visit)
	case err != nil:
		return err
	}
	return visit(tableIn(found.text))
}

// The page of a get needs the test of all earlier matches. So a client that reads page after page continues its scan,
// until anyone writes to the collection.

// mostPaused IDs of all scans need about 30 MB.
const mostPaused = 300_000

type pausedScan struct {
	*scan

	// key names the collection, the selection, and the number of writes before the scan began.
	key string
}

type pausedScans struct {
	mutex sync.Mutex
	// all has the oldest first.
	all []pausedScan
}

// resume returns the scan with a key, or a new one. Until it is paused again, no other request has it.
func (p *pausedScans) resume(key string, of selection) *scan {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	at := slices.IndexFunc(p.all, func(one pausedScan) bool { return one.key == key })
	if at < 0 {
		return newScan(of)
	}
	found := p.all[at].scan
	p.all = slices.Delete(p.all, at, at+1)
	return found
}

func (p *pausedScans) pause(key string, s *scan) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.all = append(p.all, pausedScan{scan: s, key: key})
	size := 0
	for i, one := range slices.Backward(p.all) {
		const least = 1000 // It limits the number of scans.
		if size += max(least, len(one.tested)+len(one.pending)+len(one.key)/10); size > mostPaused {
			p.all = slices.Delete(p.all, 0, i+1)
			return
		}
	}
}

// page returns the matches from an offset on.
func (x *exchange) page(of selection, offset, limit int) ([]string, error) {
	status, err := x.describe("indexing_status")
	if err != nil {
		return nil, err
	}
	key := strings.Join([]string{x.original.URL.Path, gjson.Get(status, "total_ops").Raw, of.ids, of.text}, "\n")
	s := x.paused.resume(key, of)
	if err := x.extend(s, min(offset+limit, unlimited)); err != nil {
		return nil, err
	}
	defer x.paused.pause(key, s)
	return s.matches[min(offset, len(s.matches)):min(offset+limit, len(s.matches))], nil
}
