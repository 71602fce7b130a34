package filter

import (
	"encoding/json"
	"io"
	"math"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"
)

// A record has the values of each field.
type record = map[Field][]Value

func truthFor(t *testing.T, where, whereDocument string, r record) Truth {
	t.Helper()
	f, err := Parse(where, whereDocument, NearestFloat)
	if err != nil {
		t.Fatalf("%s %s: %v", where, whereDocument, err)
	}
	truths, _ := f.Evaluate(1, func(field Field, _ []int, visit func(int, Value)) error {
		for _, value := range r[field] {
			visit(0, value)
		}
		return nil
	})
	return truths[0]
}

func TestMetadata(t *testing.T) {
	r := record{
		{Key: "four"}: {int64(4)}, {Key: "half"}: {-0.5}, {Key: "odd"}: {int64(1<<53 + 1)}, {Key: "most"}: {int64(math.MaxInt64)},
		{Key: "text"}: {"4"}, {Key: "yes"}: {true}, {Key: "one"}: {int64(1)}, {Place: List, Key: "list"}: {4.0, 4.5},
	}
	for where, want := range map[string]Truth{
		`{"four":4}`: Yes, `{"four":4.0}`: Yes, `{"four":4.5}`: No, `{"four":{"$ne":4.5}}`: Yes, `{"four":"4"}`: No, `{"text":4}`: No,
		`{"four":{"$gte":4.5}}`: No, `{"four":{"$lt":4.5}}`: Yes, `{"four":{"$gt":4}}`: No, `{"four":{"$lte":4e0}}`: Yes,
		`{"four":{"$in":[4.5,5]}}`: No, `{"four":{"$nin":[4.5,4]}}`: No, `{"half":{"$lt":0}}`: Yes, `{"text":{"$gt":0}}`: No,
		`{"odd":{"$gt":9007199254740992.0}}`: Yes, `{"odd":9007199254740992e0}`: No, `{"most":{"$lt":1e19}}`: Yes,
		`{"yes":true}`: Yes, `{"yes":1}`: No, `{"one":true}`: No, `{"yes":{"$nin":[false]}}`: Yes,
		`{"missing":{"$ne":1}}`: Yes, `{"missing":{"$nin":["a"]}}`: Yes, `{"missing":{"$lt":1}}`: No, `{"missing":{"$not_contains":1}}`: Yes,
		`{"list":{"$contains":4}}`: Yes, `{"list":{"$not_contains":4.5}}`: No, `{"list":4}`: No, `{"four":{"$contains":4}}`: No,
		`{"$and":[]}`: Yes, `{"$or":[]}`: No, `{"$or":[{"four":5},{"$and":[{"yes":true},{"one":1}]}]}`: Yes, `null`: Yes,
	} {
		if got := truthFor(t, where, "", r); got != want {
			t.Errorf("%s: want %d, got %d", where, want, got)
		}
	}
}

func TestDocuments(t *testing.T) {
	for _, test := range []struct {
		filter, document string
		want             Truth
	}{
		{`{"$contains":"b%"}`, "ab%c", Yes},
		{`{"$contains":"B"}`, "abc", No},
		{`{"$not_contains":"c"}`, "a\x00c", No},
		{`{"$regex":"^é.{2}$"}`, "éöü", Yes},
		{`{"$not_regex":"(?i)\\bAB\\d"}`, "x ab1", No},
		{`{"$regex":"(ab){1000}"}`, "a", Unknown},
		{`{"$regex":"\\w"}`, "é", Unknown},
		{`{"$regex":"\\s"}`, "\v", Unknown},
		{`{"$regex":"[a-z&&[^b]]"}`, "b", Unknown},
		{`{"$regex":"\\<a"}`, "a", Unknown},
		{`{"$regex":"a{1, 2}"}`, "a", Unknown},
		{`{"$not_regex":"(?x)a b"}`, "ab", Unknown},
		{`{"$or":[{"$regex":"\\w"},{"$contains":"é"}]}`, "é", Yes},
	} {
		if got := truthFor(t, "", test.filter, record{{Place: Document}: {test.document}}); got != test.want {
			t.Errorf("%s in %q: want %d, got %d", test.filter, test.document, test.want, got)
		}
	}
}

func TestEvaluateReadsOnlyUndecidedRecords(t *testing.T) {
	f, _ := Parse(`{"$and":[{"#document":{"$contains":"a"}},{"n":{"$gt":0}}]}`, "", NearestFloat)
	read := map[Field][]int{}
	got, _ := f.Evaluate(3, func(field Field, records []int, visit func(int, Value)) error {
		for _, record := range records {
			visit(record, map[Place]Value{Metadata: int64(record), Document: []string{"a", "a", "b"}[record]}[field.Place])
		}
		read[field] = records
		return nil
	})
	want := []any{[]Truth{No, Yes, No}, map[Field][]int{{Key: "n"}: {0, 1, 2}, {Place: Document}: {1, 2}}}
	if diff := cmp.Diff(want, []any{got, read}); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestCorrected(t *testing.T) {
	const same = ""
	for body, want := range map[string]string{
		`{"where": {"n": {"$gte": 4.5}}}`:                       `{"where": {"$and":[{"n": {"$gte": 4.5}},{"n":{"$nin":[4e0]}}]}}`,
		`{"where":{"n":{"$gt":-4.5}}}`:                          `{"where":{"$or":[{"n":{"$gt":-4.5}},{"n":{"$in":[-4e0]}}]}}`,
		`{"wh\u0065re":{"$or":[{"a\"}":0.5}]}}`:                 `{"wh\u0065re":{"$or":[{"$and":[{"a\"}":0.5},{"a\"}":{"$nin":[0e0]}}]}]}}`,
		`{"where":{"n":{"$nin":[1.5,2.5,2]}}}`:                  `{"where":{"$or":[{"n":{"$nin":[1.5,2.5,2]}},{"n":{"$in":[1e0]}}]}}`,
		`{"where":{"n":{"$not_contains":4}}}`:                   `{"where":{"$and":[{"n":{"$not_contains":4}},{"n":{"$not_contains":4e0}}]}}`,
		`{"where_document":{"$or":[{"$contains":"a.\u0000"}]}}`: `{"where_document":{"$or":[{"$regex":"a\\.\u0000"}]}}`,
		`{"where":{"#document":{"$not_contains":"a"}}}`:         `{"where":{"#document":{"$not_regex":"a"}}}`,
		`{"where_document":{"$contains":""}}`:                   same,
		`{"where_document":{"n":0.5}}`:                          same,
		`{"where":{"n":9223372036854775807}}`:                   same,
		`{"where":{"n":{"$gt":4.5}}}`:                           same,
		`{"where":{"n":{"$gte":4.0}}}`:                          same,
		`{"where":{"n":"$and"},"x":{"n":0.5}}`:                  same,
		`{"where":null,"metadatas":[{"n":0.5}]}`:                same,
		`{"where":{"n":0.5,"m":1}}`:                             same,
		`{"where":{"n":0.5`:                                     same,
		`}}{"where":{"n":1}}`:                                   same,
	} {
		got, err := io.ReadAll(Server{HasPatterns: true}.Corrected(iotest.OneByteReader(strings.NewReader(body))))
		if want == same {
			want = body
		}
		if diff := cmp.Diff(want, string(got)); diff != "" || err != nil {
			t.Errorf("%v: -want, +got:\n%s", err, diff)
		}
	}
}

// FuzzCorrected expects that a correction never changes what a filter means, or whether it is valid.
func FuzzCorrected(f *testing.F) {
	f.Add(`{"$and":[{"n":{"$gte":4.5}},{"n":{"$nin":[1.5,-0.5]}}]}`, int64(4), 4.5)
	f.Add(`{"n":{"$lte":9007199254740993}}`, int64(1<<53+1), float64(1<<53))
	f.Add(`{"n":{"$contains":4.0}}`, int64(4), 4.0)
	f.Add(`{"n":{"$lt":1e300}}`, int64(math.MaxInt64), -1e300)
	f.Fuzz(func(t *testing.T, where string, integer int64, float float64) {
		text, _ := io.ReadAll(Server{HasPatterns: true}.Corrected(strings.NewReader(`{"where":` + where + `}`)))
		after := string(text[len(`{"where":`) : len(text)-1])
		if _, err := Parse(where, "", NearestFloat); err != nil || math.IsNaN(float) || strings.Count(where, "[") > deepest/4 {
			if json.Valid([]byte(where)) != json.Valid([]byte(after)) {
				t.Errorf("%s became %s", where, after)
			}
			return
		}
		for _, value := range []Value{integer, float} {
			r := record{{Key: "n"}: {value}, {Place: List, Key: "n"}: {value}}
			if want, got := truthFor(t, where, "", r), truthFor(t, after, "", r); want != got {
				t.Errorf("for %v, %s is %d, but %s is %d", value, where, want, after, got)
			}
		}
	})
}
