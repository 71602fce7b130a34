//go:build linux

package main

import (
	"maps"
	"math/rand/v2"
	"slices"
)

// A write to the server.
type write struct {
	verb       verb
	collection string
	ids        []int
	// revision is the number of this write. Documents and vectors are made from it.
	revision int
	// text says that an update changes only the documents.
	text bool
	// words says what becomes of the sparse vectors.
	words words
}

type words int

const (
	wordsKept words = iota
	wordsSet
	wordsRemoved
)

type verb string

const (
	create verb = "create"
	drop   verb = "drop"
	fork   verb = "fork"
	add    verb = "add"
	upsert verb = "upsert"
	update verb = "update"
	remove verb = "delete"
)

// A record has the revisions of its document, its vector and its sparse vector. 0: it has none.
type record struct{ document, vector, words int }

// records that the server must have, by collection and ID.
type records map[string]map[int]record

// replay writes from the start.
func replay(writes []write) records {
	r := records{}
	for _, w := range writes {
		r.apply(w)
	}
	return r
}

// apply a write as the server does.
func (r records) apply(w write) {
	collection := r[w.collection]
	switch w.verb {
	case create:
		r[w.collection] = map[int]record{}
	case fork:
		r[w.collection] = maps.Clone(r[extra])
	case drop:
		delete(r, w.collection)
	case remove:
		for _, id := range w.ids {
			delete(collection, id)
		}
	default:
		for _, id := range w.ids {
			old, exists := collection[id]
			if w.verb == add && exists || w.verb == update && !exists {
				continue
			}
			collection[id] = old.after(w)
		}
	}
}

func (r record) after(w write) record {
	r.document = w.revision
	if !w.text {
		r.vector = w.revision
	}
	switch w.words {
	case wordsSet:
		r.words = w.revision
	case wordsRemoved:
		r.words = 0
	case wordsKept:
	}
	return r
}

// extra is a collection that comes and goes, and so does its fork.
const extra, forked = "extra", "forked"

// collections with their distances.
func collections() map[string]string {
	return map[string]string{"things": "l2", "texts": "cosine", "goods": "ip", extra: "l2"}
}

// nextWithSparse also writes sparse vectors, and forks a collection.
func (r records) nextWithSparse(random *rand.Rand, revision int, forks bool) write {
	w := r.next(random, revision)
	switch {
	case w.verb == create || w.verb == drop:
	case forks && r[forked] == nil && len(r[extra]) > 0 && random.IntN(3) == 0:
		w = write{revision: revision, verb: fork, collection: forked}
	case r[forked] != nil && random.IntN(15) == 0:
		w = write{revision: revision, verb: drop, collection: forked}
	default:
		if w.collection == extra && r[forked] != nil && random.IntN(2) == 0 {
			w.collection = forked
		}
		w.words = []words{wordsSet, wordsSet, wordsKept, wordsRemoved}[random.IntN(4)]
		if w.verb == add && w.words == wordsRemoved {
			w.words = wordsSet
		}
	}
	return w
}

// next write, at random.
func (r records) next(random *rand.Rand, revision int) write {
	w := write{revision: revision, verb: create}
	names := slices.Sorted(maps.Keys(collections()))
	for _, w.collection = range names {
		if r[w.collection] == nil {
			return w
		}
	}
	w.collection = names[random.IntN(len(names))]
	if w.collection == extra && random.IntN(5) == 0 {
		w.verb = drop
		return w
	}
	known := slices.Sorted(maps.Keys(r[w.collection]))
	ids := func(fresh, old int) {
		for i := range fresh {
			w.ids = append(w.ids, revision*1000+i)
		}
		for range min(old, len(known)) {
			if id := known[random.IntN(len(known))]; !slices.Contains(w.ids, id) {
				w.ids = append(w.ids, id)
			}
		}
	}
	switch choice := random.IntN(10); {
	case choice < 5 || len(known) == 0:
		w.verb = add
		ids(300, 0)
	case choice < 7:
		w.verb = upsert
		ids(100, 100)
	case choice < 9:
		w.verb, w.text = update, choice == 8
		ids(0, 100)
	default:
		w.verb = remove
		ids(0, 50)
	}
	return w
}

const dimension = 64

// vectorOf a record in a revision.
func vectorOf(id, revision int) []float32 {
	random := rand.New(rand.NewPCG(uint64(id), uint64(revision)))
	vector := make([]float32, dimension)
	for i := range vector {
		vector[i] = random.Float32()*2 - 1
	}
	return vector
}
