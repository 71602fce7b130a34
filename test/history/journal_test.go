package history

import (
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

// A request that the server has acknowledged. A column that the client left out is nil.
type request struct {
	place place
	// verb is create, add, upsert, update or delete.
	verb      string
	ids       []string
	vectors   [][]float32
	documents []*string
	metadatas []map[string]any
	// began and ended are the seconds of the client's clock.
	began, ended int64
}

// takesEffect on a record. The server ignores the addition of an existing record, and other changes of a missing one.
func (r request) takesEffect(exists bool) bool {
	return r.verb == "upsert" || r.verb == "add" && !exists || r.verb != "add" && exists
}

// A journal of requests says what the server must return for each time. It knows nothing of the server's files.
type journal []request

// present is later than all requests.
const present = math.MaxInt64

func (j *journal) add(began time.Time, r request) {
	r.began, r.ended = began.Unix(), time.Now().Unix()
	*j = append(*j, r)
}

// forget a deleted collection.
func (j *journal) forget(p place) {
	*j = slices.DeleteFunc(*j, func(r request) bool { return r.place == p })
}

// until the end of a second.
func (j journal) until(second int64) journal {
	return slices.DeleteFunc(slices.Clone(j), func(r request) bool { return r.ended > second })
}

// certain says whether no request was under way at the end of a second.
func (j journal) certain(second int64) bool {
	return !slices.ContainsFunc(j, func(r request) bool { return r.began <= second && second < r.ended })
}

// A record of a collection. Its metadata has the types of typed.
type record struct {
	Document *string
	Metadata map[string]any
	vector   []float32
}

// contents of all collections.
type contents map[place]map[string]record

// counts of the writes that took effect.
type counts struct{ Added, Changed, Deleted int64 }

func (j journal) contents() contents {
	all, _ := j.replay(present)
	return all
}

// emptied returns the collections that had no records after a deletion of some.
func (j journal) emptied() map[place]bool {
	found, records := map[place]bool{}, map[place]map[string]bool{}
	for _, r := range j {
		if records[r.place] == nil {
			records[r.place] = map[string]bool{}
		}
		ids := records[r.place]
		hadRecords := len(ids) > 0
		for _, id := range r.ids {
			if r.verb == "delete" {
				delete(ids, id)
			} else if r.takesEffect(ids[id]) {
				ids[id] = true
			}
		}
		if hadRecords && len(ids) == 0 {
			found[r.place] = true
		}
	}
	return found
}

// replay all requests, and count the writes after a second.
func (j journal) replay(after int64) (contents, map[place]counts) {
	all, written := contents{}, map[place]counts{}
	for _, r := range j {
		if all[r.place] == nil {
			all[r.place] = map[string]record{}
		}
		for i, id := range r.ids {
			before, exists := all[r.place][id]
			if !r.takesEffect(exists) {
				continue
			}
			all[r.place][id] = before.with(r, i)
			count := written[r.place]
			switch {
			case r.verb == "delete":
				delete(all[r.place], id)
				count.Deleted++
			case exists:
				count.Changed++
			default:
				count.Added++
			}
			if r.began > after {
				written[r.place] = count
			}
		}
	}
	return all, written
}

// with one row of a request. What the row does not mention stays.
func (old record) with(r request, row int) record {
	next := record{Document: old.Document, Metadata: map[string]any{}, vector: old.vector}
	maps.Copy(next.Metadata, old.Metadata)
	if r.vectors != nil {
		next.vector = r.vectors[row]
	}
	if r.documents != nil && r.documents[row] != nil {
		next.Document = r.documents[row]
	}
	if r.metadatas != nil {
		maps.Copy(next.Metadata, typed(r.metadatas[row]))
		maps.DeleteFunc(next.Metadata, func(_ string, value any) bool { return value == nil })
	}
	return next
}

// vectors of all records.
func (c contents) vectors() model {
	all := model{}
	for p, records := range c {
		all[p] = map[string][]float32{}
		for id, r := range records {
			all[p][id] = r.vector
		}
	}
	return all
}

// typed metadata has each number as int64 or float64. For Chroma, 1 and 1.0 differ.
func typed(metadata map[string]any) map[string]any {
	all := map[string]any{}
	for key, value := range metadata {
		all[key] = typedValue(value)
	}
	return all
}

func typedValue(value any) any {
	switch value := value.(type) {
	case int:
		return int64(value)
	case json.Number:
		if strings.ContainsAny(value.String(), ".eE") {
			number, _ := value.Float64()
			return number
		}
		number, _ := value.Int64()
		return number
	case map[string]any:
		return sparseOf(value)
	case []any:
		items := make([]any, len(value))
		for i, item := range value {
			items[i] = typedValue(item)
		}
		return items
	}
	return value
}
