package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// A Searcher is a Reader or a Writer that answers searches with its own index.
type Searcher interface {
	// Search returns the nearest records first, and none for an empty index. A Writer finds what it has written.
	Search(ctx context.Context, query Query) ([]Neighbour, error)
}

// A Query asks for the records that are nearest to a vector.
type Query struct {
	Vector []float32
	Limit  int
	// Among has the IDs that matter to the caller. A system that cannot filter by IDs ignores them.
	Among []string
}

// A Neighbour is one result of a search.
type Neighbour struct {
	ID       string  `json:"id"`
	Distance float64 `json:"distance"`
}

// A Search is a question with the answer of the source.
type Search struct {
	// Vector is in the form of VectorBytes.
	Vector     []byte      `json:"vector"`
	Neighbours []Neighbour `json:"neighbours"`
}

// A Recorder is a Writer without an index. It keeps the answers of the source, so that a restore can compare them.
type Recorder interface {
	Record(searches []Search)
}

// A SearchResult says what the searches after a copy have shown.
type SearchResult string

// The results. A collection has none if the work on it has not come so far.
const (
	SearchesSame      SearchResult = "Same"
	SearchesDifferent SearchResult = "Different"
	SearchesRecorded  SearchResult = "Recorded"
	// SearchesSkipped means no common record, a suspect source, or another distance on purpose.
	// Otherwise a warning has the cause.
	SearchesSkipped SearchResult = "Skipped"
)

// Both indexes are approximate. So the target is asked for more neighbours, and need not find all.
const sourceNeighbours, targetNeighbours = 10, 100

// A trial is a search whose neighbours have the same vectors in both systems.
type trial struct {
	Search

	records map[string]Record
}

func (t trial) isOther(n Neighbour) bool {
	return !slices.Equal(VectorOf(t.Vector), t.records[n.ID].Vector)
}

// needsSearches says that only searches show the distance of a collection. Vald says its own, and may index later.
func (c Collection) needsSearches() bool { return len(c.Probes) > 0 }

// compareSearches checks that the target answers like the source. Equal records do not prove that.
func (w *writing) compareSearches(ctx context.Context) error {
	recorder, records := w.to.(Recorder)
	if len(w.ledger.sample) == 0 || w.suspicion() != "" || !records && w.admission.SameDistance == nil {
		w.found.Searches = SearchesSkipped
		return nil
	}
	trials, err := w.trials(ctx)
	target, searches := w.to.(Searcher)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil && records: // The backup is complete, and a source that cannot search needs it most.
		w.skipSearches(fmt.Sprintf("A restore cannot compare searches: %v.", err))
	case errors.Is(err, errNoSearches):
		w.skipSearches("Searches were not compared, because the backup has none.")
	case errors.Is(err, errNoNeighbours) && !w.source.needsSearches():
		w.skipSearches(fmt.Sprintf("Searches were not compared: %v.", err))
	case err != nil:
		return fmt.Errorf("cannot compare searches: %w", err)
	case len(trials) == 0:
		w.skipSearches("Searches were not compared, because the records that they find differ between both sides.")
	case records:
		all := make([]Search, len(trials))
		for i, one := range trials {
			all[i] = one.Search
		}
		recorder.Record(all)
		w.found.Searches = SearchesRecorded
	case !searches:
		return errors.New("the target cannot search")
	default:
		return w.repeat(ctx, target, trials)
	}
	return nil
}

func (w *writing) skipSearches(warning string) {
	w.found.Searches, w.found.Warnings = SearchesSkipped, append(w.found.Warnings, warning)
}

var (
	errNoSearches   = errors.New("the source has no searches")
	errNoNeighbours = errors.New("the source has records, but its searches find none")
)

// searchSource returns what the source answers now, or what it answered during its backup.
func (w *writing) searchSource(ctx context.Context) (all []Search, err error) {
	source, live := w.from.(Searcher)
	if !live && len(w.source.Searches) == 0 {
		return nil, errNoSearches
	} else if !live {
		return w.source.Searches, nil
	}
	var ids []string
	for _, one := range w.ledger.sample {
		ids = append(ids, one.id)
	}
	sample, err := readable(ctx, w.to, ids) // Clients can have deleted these records in the source.
	if err != nil {
		return nil, err
	}
	vectors := slices.Clone(w.source.Probes)
	for _, id := range slices.Sorted(maps.Keys(sample)) {
		vectors = append(vectors, sample[id].Vector)
	}
	for _, vector := range vectors {
		found, err := source.Search(ctx, Query{Vector: vector, Limit: sourceNeighbours})
		if err != nil {
			return nil, fmt.Errorf("a search of the source fails: %w", err)
		}
		if len(found) > 0 {
			all = append(all, Search{Vector: VectorBytes(vector), Neighbours: found})
		}
	}
	if len(all) == 0 {
		return nil, errNoNeighbours
	}
	return all, nil
}

// trials leaves out the neighbours that were not copied, or that a client has changed since.
func (w *writing) trials(ctx context.Context) (all []trial, err error) {
	searches, err := w.searchSource(ctx)
	if err != nil {
		return nil, err
	}
	for _, search := range searches {
		ids := neighbourIDs(search.Neighbours)
		inSource, sourceErr := readable(ctx, w.from, ids)
		inTarget, targetErr := readable(ctx, w.to, ids)
		if err := cmp.Or(sourceErr, targetErr); err != nil {
			return nil, err
		}
		search.Neighbours = slices.DeleteFunc(slices.Clone(search.Neighbours), func(n Neighbour) bool {
			return inSource[n.ID].Vector == nil || !w.sameVector(inSource[n.ID], inTarget[n.ID])
		})
		if len(search.Neighbours) > 0 {
			all = append(all, trial{Search: search, records: inSource})
		}
	}
	return all, nil
}

// repeat runs the searches of the source in the target.
func (w *writing) repeat(ctx context.Context, target Searcher, trials []trial) error {
	// The vector of the query itself has the distance 0 in most spaces, so it counts only if there is no other.
	agreed, hasOthers := false, slices.ContainsFunc(trials, func(one trial) bool {
		return slices.ContainsFunc(one.Neighbours, one.isOther)
	})
	var expectedIDs, missedIDs int
	for _, one := range trials {
		query := Query{Vector: VectorOf(one.Vector), Limit: targetNeighbours, Among: neighbourIDs(one.Neighbours)}
		found, err := target.Search(ctx, query)
		if err != nil {
			return fmt.Errorf("a search of the target fails: %w", err)
		}
		same := func(expected, got Neighbour) bool {
			return w.admission.SameDistance(query.Vector, one.records[expected.ID].Vector, expected.Distance, got.Distance)
		}
		// Among many equal vectors, each index finds other IDs.
		tie := len(found) >= query.Limit && same(one.Neighbours[0], found[0]) && same(one.Neighbours[0], found[query.Limit-1])
		for _, expected := range one.Neighbours {
			i := slices.IndexFunc(found, func(got Neighbour) bool { return got.ID == expected.ID })
			if i >= 0 && !same(expected, found[i]) {
				w.found.Searches = SearchesDifferent
				return fmt.Errorf("a search gives the record %.100q the distance %.6g in the source, but %.6g in the target. "+
					"Check the distance and the index on both sides", expected.ID, expected.Distance, found[i].Distance)
			}
			agreed = agreed || tie || i >= 0 && (one.isOther(expected) || !hasOthers)
			if expectedIDs++; i < 0 && !tie {
				missedIDs++
			}
		}
	}
	if !agreed {
		w.found.Searches = SearchesDifferent
		return errors.New("searches of the target find none of the records that the source finds. Check its index")
	}
	if 4*missedIDs > expectedIDs {
		w.found.Warnings = append(w.found.Warnings, fmt.Sprintf(
			"Searches of the target miss %d of %d records that the source finds. Check its index.", missedIDs, expectedIDs))
	}
	w.found.Searches = SearchesSame
	return nil
}

// readable returns the vectors of those records that a system can deliver.
func readable(ctx context.Context, reader Reader, ids []string) (map[string]Record, error) {
	all := map[string]Record{}
	return all, inBatches(&batchSize{}, ids, func(ids []string) error {
		found, err := getAll(ctx, reader, ids)
		for id, record := range found {
			all[id] = Record{Vector: record.Vector}
		}
		return err
	}, func(string, error) error { return nil })
}

func neighbourIDs(neighbours []Neighbour) (ids []string) {
	for _, neighbour := range neighbours {
		ids = append(ids, neighbour.ID)
	}
	return withoutRepeats(ids)
}
