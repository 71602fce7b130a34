package filters

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/internal/filter"
)

// A Comparison of distributed Chroma with a single node. Both collections are empty at first.
type Comparison struct {
	Generator

	Single, Distributed Collection
	// Rounds is the number of filters for each state of the index.
	Rounds int
}

// Run it while the records are only in the log, when they are indexed, and when both have a part of them.
func (c Comparison) Run() {
	const fewerThanCompacted = 9 // A compactor waits for ten writes.
	c.write(0, fewerThanCompacted)
	c.rounds(inLog)
	c.write(0, Records)
	c.rounds(compacting)
	c.Distributed.AwaitIndex()
	c.rounds(indexed)
	c.write(0, fewerThanCompacted)
	c.rounds(inBoth)
	c.rounds(deleting)
}

// A state of the records.
type state string

const (
	inLog      state = "in the log"
	compacting state = "during a compaction"
	indexed    state = "indexed"
	inBoth     state = "indexed and changed"
	deleting   state = "while some are deleted"
)

func (c Comparison) write(from, to int) {
	fields := c.Upsert(from, to)
	c.Single.IDs("upsert", fields)
	c.Distributed.IDs("upsert", fields)
}

func (c Comparison) rounds(during state) {
	missed := 0
	for range c.Rounds {
		chosen := c.Filter()
		same := func(what string, want, got []string) {
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				c.t.Fatalf("%s, %s of %s: -want, +got:\n%s", during, what, chosen.Fields(), diff)
			}
		}
		want := c.Single.IDs("get", chosen.Fields()+`,"include":[]`)
		if slices.ContainsFunc(want, func(id string) bool { return c.mayBeMissed(id, chosen) }) {
			// The limit must not return a wrong record. The other checks leave out the records that it concerns.
			got := c.Distributed.IDs("get", chosen.Fields()+`,"include":[]`)
			same("wrong records", nil, without(got, want))
			missed += min(1, len(without(want, got)))
			doubtful := slices.DeleteFunc(slices.Clone(want), func(id string) bool { return !c.mayBeMissed(id, chosen) })
			chosen, want = c.excluding(chosen, doubtful), without(want, doubtful)
		}
		c.compare(during, chosen, want, same)
		if during == deleting && len(want) <= len(c.Model)/8 {
			c.Single.IDs("delete", chosen.Fields())
			c.Distributed.IDs("delete", chosen.Fields())
			c.Forget(want)
			same("the rest after a delete", sorted(c.All()), sorted(c.Distributed.IDs("get", `"include":[]`)))
		}
	}
	c.t.Logf("%s: %d of %d filters have missed an integer beyond 32 bits", during, missed, c.Rounds)
}

// compare each way to read with the matches, which are in the order of their vectors.
func (c Comparison) compare(during state, chosen Filter, want []string, same func(what string, want, got []string)) {
	fields := chosen.Fields()
	same("all", sorted(want), sorted(c.Distributed.IDs("get", fields)))
	first := c.Distributed.IDs("get", fields+`,"limit":7,"include":["embeddings"]`)
	same("wrong records within a limit", nil, without(first, want))
	const size = 250
	var pages []string
	for offset := 0; offset <= len(want); offset += size {
		pages = append(pages, c.Distributed.IDs("get", fields+fmt.Sprint(`,"include":[],"limit":`, size, `,"offset":`, offset))...)
	}
	same("wrong records on pages", nil, without(pages, want))
	if during != compacting && during != deleting { // A compaction between two pages changes the order, also without a filter.
		same("the pages", sorted(want), sorted(pages))
	}
	results := []int{3, 10, 300}[c.IntN(3)]
	nearest := c.Distributed.IDs("query", fields+fmt.Sprint(`,"query_embeddings":[[-1,0]],"n_results":`, results))
	same("wrong neighbors", nil, without(nearest, want))
	if got, want := []int{len(first), len(nearest)}, []int{min(7, len(want)), min(results, len(want))}; !slices.Equal(got, want) {
		c.t.Fatalf("%s: want %v records within a limit and as neighbors, got %v", fields, want, got)
	}
	if chosen.WhereDocument == "null" {
		same("a search", sorted(want), sorted(c.Distributed.IDs("search", `"searches":[{"filter":`+chosen.Where+`}]`)))
	}
}

// mayBeMissed is the one stated limit: the record has an integer beyond 32 bits, and the filter compares its key with a small number.
func (c Comparison) mayBeMissed(id string, by Filter) bool {
	isSmall := func(number filter.Value) bool {
		below, _ := filter.Compare(number, int64(math.MinInt32-1))
		above, _ := filter.Compare(number, int64(math.MaxUint32+1))
		return below >= 0 && above <= 0
	}
	return slices.ContainsFunc(c.parsed(by).Conditions(), func(one *filter.Condition) bool {
		return one.Place == filter.Metadata && one.Operator != filter.Equal && isSmall(one.Operands[0]) &&
			slices.ContainsFunc(c.Model[id][one.Field], func(value filter.Value) bool {
				integer, isInteger := value.(int64)
				return isInteger && (integer < math.MinInt32 || integer > math.MaxUint32)
			})
	})
}

// excluding returns a filter that some records do not match.
func (c Comparison) excluding(chosen Filter, ids []string) Filter {
	numbers := make([]filter.Value, len(ids))
	for i, id := range ids {
		numbers[i] = c.Model[id][filter.Field{Key: "n"}][0]
	}
	list, err := json.Marshal(numbers)
	must(c.t, err)
	chosen.Where = filter.AllOf(chosen.Where, `{"n":{"$nin":`+string(list)+`}}`)
	return chosen
}

func sorted(ids []string) []string { return slices.Sorted(slices.Values(ids)) }

func without(ids, others []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return slices.Contains(others, id) })
}
