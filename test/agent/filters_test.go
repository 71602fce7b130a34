package agent

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/internal/filter"
	"github.com/function-chroma/function-chroma/test/support/filters"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// filtering sends generated records and filters to one server.
type filtering struct {
	filters.Generator

	t *testing.T
	// direct and proxy are two ways to the same collection.
	direct, proxy filters.Collection
}

func (s searching) collectionAt(url string, in client.Collection) filters.Collection {
	return filters.Collection{TB: s.T, Client: http.DefaultClient, URL: url + "/api/v2" + routeOf(in, ""), Token: token}
}

// intendedDifference finds the filters for which Chroma alone may differ from the evaluator: those with a fraction, with a number that
// one of the two types cannot hold, or with a number in a list. It also differs for a substring, if that or the document has a NUL.
var intendedDifference = regexp.MustCompile(`\.[1-9]|e-7|e20|9007199254740993|contains":[-\d]`)

// compare the evaluator with Chroma, and with each way through the proxy, for one filter. It says whether Chroma alone is wrong.
func (f filtering) compare(deletes bool) (isCorrected bool) {
	chosen := f.Filter()
	fields := chosen.Fields()
	corrected, _ := io.ReadAll(filter.Server{HasPatterns: true}.Corrected(strings.NewReader(fields)))
	all := f.direct.IDs("get", string(corrected)+`,"include":[]`)
	same := func(what string, want, got []string) {
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
			f.t.Fatalf("%s of %s: -want, +got:\n%s", what, fields, diff)
		}
	}
	matches, unknown := f.Matches(chosen)
	same("Chroma's answer to the corrected form", matches, slices.DeleteFunc(slices.Clone(all), func(id string) bool { return slices.Contains(unknown, id) }))
	alone := f.direct.IDs("get", fields+`,"include":[]`)
	withoutNUL := func(ids []string) []string {
		return slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
			return strings.Contains(fmt.Sprint(f.Model[id][filter.Field{Place: filter.Document}]), "\x00")
		})
	}
	if !intendedDifference.MatchString(chosen.Where) && !strings.Contains(chosen.WhereDocument, `\u0000`) {
		same("Chroma's own answer", withoutNUL(all), withoutNUL(alone))
	}
	same("a page", all[min(2, len(all)):min(52, len(all))], f.proxy.IDs("get", fields+`,"offset":2,"limit":50`))
	// The vector of a record is its number, so the nearest are the first. The index finds them all.
	results := []int{3, 10, 500}[f.IntN(3)]
	same("a search", all[:min(results, len(all))], f.proxy.IDs("query", fields+fmt.Sprint(`,"query_embeddings":[[-1,0]],"n_results":`, results)))
	// The agent then sends an empty list of IDs, which must not stand for all records.
	if others := slices.DeleteFunc(f.All(), func(id string) bool { return slices.Contains(all, id) }); deletes && len(others) > 0 {
		other, _ := json.Marshal(others[:1])
		f.proxy.IDs("delete", fields+`,"ids":`+string(other))
		same("the rest after a delete of an ID that does not match", f.All(), f.direct.IDs("get", `"include":[]`))
	}
	if deletes && len(all) < len(f.Model)/8 {
		f.proxy.IDs("delete", fields)
		f.Forget(all)
		same("the rest after a delete", f.All(), f.direct.IDs("get", `"include":[]`))
	}
	return !slices.Equal(all, alone)
}

// TestFiltersAgreeWithTheEvaluator has a second collection with the same keys and IDs, which no answer may show.
func TestFiltersAgreeWithTheEvaluator(t *testing.T) {
	const fast = "--only-corrections=false"
	for name, test := range map[string]struct {
		version, flag string
		at            level.Level
		hasLists      bool
	}{
		"Chroma":          {version, fast, level.Merge, true},
		"OnlyCorrections": {version, "--only-corrections", level.All, true},
		"VecturaDB":       {server.VecturaDB, fast, level.All, true},
		"1.3":             {"1.3.0", fast, level.All, false},
		"1.0":             {"1.0.21", fast, level.All, false},
	} {
		t.Run(name, func(t *testing.T) {
			skip.Below(t, test.at)
			s := startSearching(t, test.version, t.TempDir(), test.flag)
			var f filtering
			for _, name := range []string{"other", "own"} {
				in, err := client.New(s.direct).CreateCollection(t.Context(), client.Collection{Name: name})
				must(t, err)
				f = filtering{filters.New(t, s.Rand, test.hasLists), t, s.collectionAt(s.direct, in), s.collectionAt(s.proxy, in)}
				f.proxy.IDs("upsert", f.Upsert(0, filters.Records))
			}
			f.proxy.IDs("upsert", f.Upsert(0, 300))
			corrected, rounds := 0, 150
			if level.Includes(level.All) {
				rounds = 600
			}
			for round := range rounds {
				if f.compare(round > rounds-40) {
					corrected++
				}
			}
			t.Logf("Chroma alone was wrong for %d of %d filters, and the agent has answered %d searches", corrected, rounds, s.answeredByAgent())
			if s.answeredByAgent() < rounds/3 {
				t.Error("the agent has answered too few")
			}
		})
	}
}
