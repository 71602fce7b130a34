package chromaapi

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

func TestAdmit(t *testing.T) {
	single, distributed, vectura := abilities{MaxBatchSize: 5461}, abilities{MaxBatchSize: 1000}, abilities{MaxBatchSize: 5461}
	vectura.Server.Name, vectura.Server.Features = "VecturaDB", []string{"sparse_vector_index"}
	const sparse = `{"schema": {"keys": {"bm25": {"sparse_vector": {"sparse_vector_index": {"enabled": true}}}}}}`
	const large = `{"configuration": {"hnsw": {"ef_search": 5000}}}`
	for name, tc := range map[string]struct {
		can              abilities
		wanted, existing string
		refusal, change  string
	}{
		"ToSPANN":              {can: distributed, wanted: large, change: "becomes SPANN"},
		"ToHNSW":               {can: single, wanted: `{"configuration": {"spann": {"space": "l2"}}}`, change: "becomes HNSW"},
		"SparseIndex":          {can: single, wanted: sparse, refusal: "index of sparse vectors"},
		"SparseIndexVecturaDB": {can: vectura, wanted: sparse, change: "new ID"},
		"LimitOfVecturaDB":     {can: vectura, wanted: large, refusal: "ef_search=5000"},
		"ListInDistributed":    {can: distributed, wanted: `{"metadata": {"a": [1]}}`, refusal: "a list"},
		"OldKey":               {can: single, wanted: `{"metadata": {"$a": 1}}`, refusal: `"$a"`},
		"IntoChroma0":          {can: abilities{MaxBatchSize: 41666, legacy: true}, wanted: `{}`, refusal: "Chroma 0.x"},
		"Vald":                 {can: single, wanted: `{"tenant": ""}`, refusal: "only a Vald"},
		"OtherFunction": {
			can: single, wanted: `{"configuration": {"embedding_function": {"type": "known", "name": "a"}}}`, existing: `{}`, refusal: "embedding function",
		},
		"ShortName":   {can: single, wanted: `{"name": "x"}`, refusal: "3 to 512"},
		"OtherTuning": {can: single, wanted: large, existing: `{"configuration": {"hnsw": {"ef_search": 1}}}`, change: "own settings"},
		"OtherSchema": {can: vectura, wanted: sparse, existing: `{}`, change: "keeps its own schema"},
	} {
		parse := func(text string) *transfer.Collection {
			collection := &transfer.Collection{Tenant: "acme", Database: "shop", Name: "docs"}
			if json.Unmarshal([]byte(text), collection) != nil {
				return nil
			}
			return collection
		}
		tc.can.lists, tc.can.schemas = true, true
		got := admit(tc.can, *parse(tc.wanted), parse(tc.existing))
		if !strings.Contains(got.Refusal, tc.refusal) || (got.Refusal == "") != (tc.refusal == "") || !strings.Contains(strings.Join(got.Changes, " "), tc.change) {
			t.Errorf("%s: want the refusal %q and the change %q, got %q and %q", name, tc.refusal, tc.change, got.Refusal, got.Changes)
		}
	}
}

func TestOnlyCosineVectorsMayDiffer(t *testing.T) {
	for _, tc := range []struct {
		space  space
		stored float32
		want   bool
	}{{"l2", 1.0000001, false}, {"ip", 1.0000001, false}, {"cosine", 1.0000002, true}, {"cosine", 1.000001, false}} {
		if got := sameIn(tc.space)(transfer.Record{Vector: []float32{1}}, transfer.Record{Vector: []float32{tc.stored}}); got != tc.want {
			t.Errorf("1 and %v in %s: want %t, got %t", tc.stored, tc.space, tc.want, got)
		}
	}
}

func TestTinyCosineComponentsLoseDigits(t *testing.T) {
	if !sameIn(cosine)(transfer.Record{Vector: []float32{1, 5.49072e-40}}, transfer.Record{Vector: []float32{1, 5.49074e-40}}) {
		t.Error("want the same vector")
	}
}

func TestProbesTellSpacesApart(t *testing.T) {
	for _, dimension := range []int{1, 2, 384, 3072} {
		for _, length := range []float32{0, 1e-3, 1. / 3, 1, 1e6} {
			for _, real := range spaces() {
				vector, want := make([]float32, dimension), []space{real}
				if vector[0] = length; length == 0 && real != l2 {
					want = []space{cosine, ip}
				}
				var all []measurement
				for _, query := range probes(dimension) {
					distance, _ := real.measure(query, vector)
					all = append(all, measurement{query: query, vector: vector, distance: distance})
				}
				if got := spacesOf(all, exactTolerance); !slices.Equal(want, got) {
					t.Errorf("the dimension %d and the length %v: want %v, got %v", dimension, length, want, got)
				}
			}
		}
	}
}

func TestTokenStaysWithItsServer(t *testing.T) {
	const token = "s3cret"
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the client follows a redirect") }))
	defer other.Close()
	front := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		response.Header().Set("Location", other.URL)
		http.Error(response, "\x1b[2J"+request.Header.Get("Authorization"), http.StatusTemporaryRedirect)
	}))
	defer front.Close()
	_, err := New(Config{URL: front.URL, Token: token}).Catalog(t.Context(), transfer.Selection{})
	if want := "the server answers 307: [2JBearer ***"; err == nil || err.Error() != want {
		t.Errorf("want %q, got %q", want, err)
	}
}
