package recheck

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/filters"
)

func rechecking(f *frontend) *Transport {
	return NewTransport(f, func(r *http.Request) Kind {
		return map[string]Kind{"get": Get, "query": Query, "delete": Delete, "search": Search}[path.Base(r.URL.Path)]
	})
}

func collectionBehind(t *testing.T, transport http.RoundTripper) filters.Collection {
	return filters.Collection{TB: t, Client: &http.Client{Transport: transport}, URL: "http://frontend/collections/id/"}
}

func TestGeneratedFiltersAgreeWithSingleNode(t *testing.T) {
	t.Parallel()
	filters.Comparison{
		Generator: filters.New(t, rand.New(rand.NewPCG(1, 2)), true), Rounds: 8,
		Single: collectionBehind(t, &frontend{isRight: true}), Distributed: collectionBehind(t, rechecking(&frontend{})),
	}.Run()
}

// filled has the indexed records 0 to 999. The value of v is the number minus 500, and that of ms a day for each number.
func filled(t *testing.T, f *frontend) filters.Collection {
	var ids, vectors, documents, metadatas []string
	for i := range 1000 {
		ids, vectors = append(ids, fmt.Sprintf(`"%d"`, i)), append(vectors, fmt.Sprintf("[%d,0]", i))
		documents, metadatas = append(documents, fmt.Sprintf(`"text %d"`, i)), append(metadatas, fmt.Sprintf(`{"v":%d,"ms":%d}`, i-500, 1700000000000+i*86400000))
	}
	c := collectionBehind(t, rechecking(f))
	c.IDs("upsert", `"ids":`+list(ids)+`,"embeddings":`+list(vectors)+`,"documents":`+list(documents)+`,"metadatas":`+list(metadatas))
	f.requests = 0
	return c
}

func TestAnswersAndTheirCost(t *testing.T) {
	t.Parallel()
	type result struct {
		IDs      string
		Requests int
	}
	const first17 = "[-500,-499,-498,-497,-496,-495,-494,-493,-492,-491,-490,-489,-488,-487,-486,-485,-484]"
	const near = `"query_embeddings":[[-1,0]],"n_results":2,`
	for name, test := range map[string]struct {
		operation, fields string
		largest           int
		want              result
	}{
		"NoFilter":         {"get", `"limit":2`, 0, result{"0 1", 1}},
		"RightInChroma":    {"get", `"where":{"v":7}`, 0, result{"507", 1}},
		"Negative":         {"get", `"where":{"v":{"$lt":-498}}`, 0, result{"0 1", 1}},
		"AboveNegatives":   {"get", `"where":{"v":{"$gt":497}}`, 0, result{"998 999", 1}},
		"Milliseconds":     {"get", `"where":{"ms":{"$gt":1786200000000}}`, 0, result{"998 999", 1}},
		"Fraction":         {"get", `"where":{"$and":[{"v":{"$gt":0.5}},{"v":{"$lt":2.5}}]}`, 0, result{"501 502", 1}},
		"ShortText":        {"get", `"where_document":{"$contains":"99"},"limit":2`, 0, result{"99 199", 1}},
		"FewLeftOut":       {"get", `"where":{"v":{"$ne":-499}},"limit":2`, 0, result{"0 2", 1}},
		"ManyLeftOut":      {"get", `"where":{"v":{"$nin":` + first17 + `}},"limit":2`, 0, result{"17 18", 2}},
		"LimitBehindWrong": {"get", `"where":{"v":{"$gt":497}},"limit":1`, 0, result{"998", 7}},
		"LargeAnswer":      {"get", `"where":{"v":{"$gt":497}}`, 8000, result{"998 999", 10}},
		"Neighbors":        {"query", near + `"where":{"v":{"$gte":-3}}`, 0, result{"497 498", 4}},
		"DistantNeighbors": {"query", near + `"where":{"v":{"$in":[400,300,200]}}`, 0, result{"700 800", 5}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := &frontend{largest: test.largest}
			ids := filled(t, f).IDs(test.operation, test.fields)
			if diff := cmp.Diff(test.want, result{strings.Join(ids, " "), f.requests}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestRepeatedFilterNeedsOneRequest(t *testing.T) {
	t.Parallel()
	f := &frontend{}
	c := filled(t, f)
	var even, odd []string
	for i := 0; i < 200; i += 2 {
		even, odd = append(even, fmt.Sprint(i-500)), append(odd, fmt.Sprint(i+1))
	}
	for _, want := range []int{2, 1} {
		f.requests = 0
		ids := c.IDs("get", `"where":{"v":{"$nin":`+list(even)+`}},"limit":100`)
		if diff := cmp.Diff([]any{odd, want}, []any{ids, f.requests}); diff != "" {
			t.Errorf("the IDs and the requests: -want, +got:\n%s", diff)
		}
	}
}

func TestPagesFollowWrites(t *testing.T) {
	t.Parallel()
	c := filled(t, &frontend{})
	page := func() []string { return c.IDs("get", `"where":{"v":{"$gt":0}},"offset":2,"limit":2`) }
	before := page()
	c.IDs("delete", `"ids":["501"]`)
	if diff := cmp.Diff([][]string{{"503", "504"}, {"504", "505"}}, [][]string{before, page()}); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestDelete(t *testing.T) {
	t.Parallel()
	for fields, want := range map[string]int{
		`"where":{"v":{"$gt":400}}`: 99, `"where":{"v":{"$gt":400}},"limit":5`: 5, `"where":{"v":{"$gt":400}},"limit":0`: 0,
		`"where":{"v":{"$gt":1000}}`: 0, `"where":{"v":{"$gt":400}},"ids":["0","999"]`: 1, `"where":{"v":4294967296}`: 0,
	} {
		f := &frontend{}
		if filled(t, f).IDs("delete", fields); 1000-len(f.records) != want {
			t.Errorf("%s: want %d deleted records, got %d", fields, want, 1000-len(f.records))
		}
	}
}

func TestRefusedDeleteChangesNothing(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		body    string
		largest int
	}{
		"Invalid":       {`{"where":{"v":{"$near":1}}}`, 0},
		"RepeatedKey":   {`{"where":{"v":1},"where":{"v":{"$gt":0}}}`, 0},
		"PatternOfRust": {`{"where_document":{"$regex":"(?x)^ $"}}`, 0},
		"SetInSet":      {`{"where_document":{"$regex":"^[[a]]*$"}}`, 0},
		"TooManyToList": {`{"where":{"v":{"$ne":0}}}`, 1000},
	} {
		f := &frontend{largest: test.largest}
		filled(t, f)
		response, err := rechecking(f).RoundTrip(httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/collections/id/delete", strings.NewReader(test.body)))
		refused, _ := errors.AsType[Error](err)
		if err == nil {
			refused.Status = response.StatusCode
			response.Body.Close()
		}
		if diff := cmp.Diff([]int{http.StatusBadRequest, 1000}, []int{refused.Status, len(f.records)}); diff != "" {
			t.Errorf("%s: %v: -want, +got:\n%s", name, err, diff)
		}
	}
}
