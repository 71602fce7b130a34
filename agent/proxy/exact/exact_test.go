package exact

import (
	"context"
	"encoding/json"
	"hash/maphash"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// Only a script can change a record exactly between two requests. Its answers have the form of Chroma 1.5.9.
func TestLastGetDecidesWhoAnswers(t *testing.T) {
	const (
		matches = `{"ids":["a","b"],"embeddings":null,"documents":null,"uris":null,"metadatas":null,"include":[]}`
		vectors = `{"ids":["b"],"embeddings":[[1.0,0.0]],"documents":null,"uris":null,"metadatas":null,"include":["embeddings"]}`
		search  = `{"where":{"k":1},"query_embeddings":[[0,0]],"n_results":1,"include":["documents","distances"]}`
	)
	for name, tc := range map[string]struct {
		contents string
		memory   int64
		want     string
	}{
		"Unchanged": {`{"ids":["b"],"embeddings":[[1.0,0.0]],"documents":["text"]}`, mostOfAnswers,
			`{"ids":[["b"]],"embeddings":null,"documents":[["text"]],"uris":null,"metadatas":null,"distances":[[1.0]],"include":["documents","distances"]}`},
		"Deleted":      {`{"ids":[],"embeddings":[],"documents":[]}`, mostOfAnswers, search},
		"OtherVector":  {`{"ids":["b"],"embeddings":[[9.0,0.0]],"documents":["other"]}`, mostOfAnswers, search},
		"UnknownField": {`{"ids":["b"],"embeddings":[[1.0,0.0]],"documents":["text"],"scores":[1]}`, mostOfAnswers, search},
		"LittleMemory": {`{"ids":["b"],"embeddings":[[1.0,0.0]],"documents":["text"]}`, 12*mostMatches + 100, search},
	} {
		t.Run(name, func(t *testing.T) {
			gets := []string{matches, vectors, tc.contents}
			chroma := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
				if path.Base(request.URL.Path) == "query" {
					_, _ = io.Copy(response, request.Body)
					return
				}
				_, _ = io.WriteString(response, gets[0])
				gets = gets[1:]
			}))
			defer chroma.Close()
			onlyFirst := func(_ context.Context, _ string, visit func(int, []float32)) { visit(0, []float32{3, 0}) }
			s := New(func(context.Context, string) Collection { return Collection{"l2", 2, EnoughRecords, onlyFirst} })
			s.answers.TryAcquire(mostOfAnswers - tc.memory)
			request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, chroma.URL+"/query", strings.NewReader(search))
			response, err := s.Before(http.DefaultTransport, func(*http.Request) string { return "id" }).RoundTrip(request)
			if err != nil {
				t.Fatal(err)
			}
			got, _ := io.ReadAll(response.Body)
			_ = response.Body.Close()
			if diff := cmp.Diff(tc.want, string(got)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if !s.answers.TryAcquire(tc.memory) || s.requests.Used() > 0 {
				t.Error("the search has not released its memory")
			}
		})
	}
}

func TestHugeRequestsTakeLittleMemory(t *testing.T) {
	const vector = `{"query_embeddings":[[0,0]],`
	zeros := "[" + strings.Repeat("0,", 500_000) + "0]"
	for name, text := range map[string]string{
		"Deep":    vector + `"where":` + strings.Repeat("[", 500_000) + strings.Repeat("]", 500_000) + "}",
		"IDs":     vector + `"ids":` + zeros + "}",
		"Include": vector + `"ids":["a"],"include":` + zeros + "}",
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		q, _ := split(text).parse(2)
		q.distinctIDs()
		runtime.ReadMemStats(&after)
		if taken := after.TotalAlloc - before.TotalAlloc + max(after.StackSys, before.StackSys) - before.StackSys; taken > 4<<20 {
			t.Errorf("%s takes %d bytes", name, taken)
		}
	}
}

func TestFewMatches(t *testing.T) {
	for records, want := range map[int]int{0: 0, 1000: 0, 2000: 20, 11_000: 200, 100_000: 1200} {
		if got := (Collection{Dimension: 384, Records: records}).fewMatches(); got != want {
			t.Errorf("with %d records: want %d, got %d", records, want, got)
		}
	}
}

func TestBroadFiltersAreRarelyTried(t *testing.T) {
	for name, tc := range map[string]struct {
		// filterOf returns the filter of a search. Those from 1000 on are broad.
		filterOf                     func(search int) int
		mostWasted, leastNarrowTried int
	}{
		"SameBroad":      {func(int) int { return 1000 }, 2, 0},
		"AlwaysNewBroad": {func(i int) int { return 1000 + i }, 20, 0},
		"AlwaysNewFew":   {func(i int) int { return i }, 0, 1000},
		"OneLargeUser":   {func(i int) int { return []int{i, 1000}[i%2] }, 2, 500},
		"KnownAmongNew":  {func(i int) int { return []int{0, 1000 + i}[i%2] }, 20, 500},
	} {
		e, seed, wasted, narrow := experience{}, maphash.MakeSeed(), 0, 0
		for i := range 1000 {
			value, now := tc.filterOf(i), time.Unix(int64(i), 0)
			where, _ := json.Marshal(map[string]any{"user": map[string]int{"$eq": value}})
			filter, shape := query{where: string(where)}.keys(seed, "id")
			if !e.isWorthTrying(filter, shape, now) {
				continue
			}
			if e.note(filter, shape, value >= 1000, now); value >= 1000 {
				wasted++
			} else {
				narrow++
			}
		}
		if wasted > tc.mostWasted || narrow < tc.leastNarrowTried {
			t.Errorf("%s: %d broad filters were tried, and %d with few matches", name, wasted, narrow)
		}
	}
}

func FuzzEachVector(f *testing.F) {
	for _, text := range []string{
		`[]`, `[[1,-2.5]]`, ` [ [ 0.10000000149011612 , 1E-7 ] , [-0,123456789012345678] ]`, `[[1,null]]`, `[[1]]`, `[[1,2,3]]`, `[[1e39,0]]`, `[1,2]`,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var got [][]float32
		valid := eachVector(text, 2, func(vector []float32, _ string) { got = append(got, slices.Clone(vector)) })
		if !json.Valid([]byte(text)) {
			return
		}
		var decoded [][]float64
		var want [][]float32
		isList := json.Unmarshal([]byte(text), &decoded) == nil && !strings.Contains(text, "null")
		for _, vector := range decoded {
			if isList = isList && len(vector) == 2 && isFinite(float32(vector[0])) && isFinite(float32(vector[1])); isList {
				want = append(want, []float32{float32(vector[0]), float32(vector[1])})
			}
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); valid != isList || valid && diff != "" {
			t.Errorf("want valid: %t, got %t: -want, +got:\n%s", isList, valid, diff)
		}
	})
}

func FuzzParse(f *testing.F) {
	f.Add(`{"where":{"a":"\":"},"query_embeddings":[[1,2]],"n_results":3,"include":["uris"]}`)
	f.Add(`{"ids":["a"],"where_document":null,"query_embeddings":[[1,2],[3,4]]}`)
	f.Fuzz(func(t *testing.T, text string) {
		sent := split(text)
		sent.filter().keys(maphash.MakeSeed(), "id")
		q, valid := sent.parse(2)
		if !valid {
			return
		}
		var search, get map[string]json.RawMessage
		if json.Unmarshal([]byte(text), &search) != nil || json.Unmarshal([]byte(q.getOfMatches(1)), &get) != nil {
			t.Fatalf("want JSON, got %s", q.getOfMatches(1))
		}
		for _, field := range []string{"ids", "where", "where_document"} {
			if diff := cmp.Diff(orEmpty(string(search[field])), string(get[field])); diff != "" {
				t.Errorf("%s: -search, +get:\n%s", field, diff)
			}
		}
	})
}
