package agent

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A searching server has the proxy with exact searches.
type searching struct {
	*testing.T
	*rand.Rand

	// direct, proxy and metrics are URLs.
	direct, proxy, metrics string
}

const searchDimension, searchRecords = 24, 4000

func startSearching(t *testing.T, version, folder string, forWatch ...string) searching {
	t.Helper()
	prepare(t, folder, version)
	whole, limited, proxy := t.TempDir(), t.TempDir(), server.FreeAddress(t)
	mounted.Secret(t, whole, map[string]string{"app": token})
	mounted.Secret(t, limited, map[string]string{"other": "{token: token-of-other, tenant: other, database: shop}"})
	running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
	url, _ := watch(t, folder, append(forWatch, "--server="+running.URL, "--proxy="+proxy, "--tokens="+whole, "--limited-tokens="+limited)...)
	awaitListener(t, proxy)
	return searching{T: t, Rand: rand.New(rand.NewPCG(1, 2)), direct: running.URL, proxy: "http://" + proxy, metrics: url + "/metrics"}
}

// send a request, and return its status and its body.
func (s searching) send(method, url, token, body string) (status int, answer string) {
	request, err := http.NewRequestWithContext(s.Context(), method, url, strings.NewReader(body))
	must(s, err)
	request.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	response, err := http.DefaultClient.Do(request)
	must(s, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(s, err)
	return response.StatusCode, string(text)
}

func (s searching) query(url string, in client.Collection, body string) (status int, answer string) {
	return s.send(http.MethodPost, url+"/api/v2"+routeOf(in, "query"), token, body)
}

func (s searching) answeredByAgent() int {
	_, text := s.send(http.MethodGet, s.metrics, token, "")
	count, _ := strconv.Atoi(regexp.MustCompile(`chroma_filtered_searches_total{by="agent"} (\d+)`).FindStringSubmatch(text)[1])
	return count
}

func (s searching) vector() []float32 {
	vector, scale := make([]float32, searchDimension), math.Pow(10, float64(s.IntN(3)-1))
	for i := range vector {
		vector[i] = float32(s.NormFloat64() * scale)
	}
	return vector
}

// A chunk is the model of a record.
type chunk struct {
	vector []float32
	file   int
}

// fill a collection. Some records lack a document or a URI, and some IDs need escapes.
func (s searching) fill(space string) (client.Collection, map[string]chunk) {
	chroma, model := client.New(s.direct), map[string]chunk{}
	in, err := chroma.CreateCollection(s.Context(), client.Collection{Name: "in-" + space, Metadata: object{"hnsw:space": space}})
	must(s, err)
	for first := 0; first < searchRecords; first += 1000 {
		var ids, vectors, documents, uris, metadatas []any
		for i := first; i < first+1000; i++ {
			id, one := fmt.Sprint(i, []string{"", `"\`, "é<"}[i%3]), chunk{s.vector(), i / 20}
			model[id], ids, vectors = one, append(ids, id), append(vectors, one.vector)
			documents = append(documents, []any{fmt.Sprintf("chapter%dx\n\"☃\"", one.file), nil}[i%7/6])
			uris = append(uris, []any{"s3://" + id, nil}[i%2])
			metadatas = append(metadatas, object{"file": one.file, "large": int64(1)<<60 + int64(i), "half": i%2 == 0, "score": float64(i) + 0.5})
		}
		body := object{"ids": ids, "embeddings": vectors, "documents": documents, "uris": uris, "metadatas": metadatas}
		must(s, chroma.Call(s.Context(), http.MethodPost, routeOf(in, "add"), body, nil))
	}
	// The last write of a record can have another vector, no vector, or no effect.
	ids := slices.Sorted(maps.Keys(model))
	for _, route := range []string{"update", "upsert", "add", "update without vectors"} {
		s.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
		body, vectors := object{"ids": ids[:300], "metadatas": slices.Repeat([]any{object{"changed": route}}, 300)}, [][]float32{}
		route, _, withoutVectors := strings.Cut(route, " ")
		for _, id := range ids[:300] {
			if vectors = append(vectors, s.vector()); route != "add" && !withoutVectors {
				model[id] = chunk{vectors[len(vectors)-1], model[id].file}
			}
		}
		if !withoutVectors {
			body["embeddings"] = vectors
		}
		must(s, chroma.Call(s.Context(), http.MethodPost, routeOf(in, route), body, nil))
	}
	return in, model
}

func trueDistance(space string, a, b []float32) float64 {
	var dot, square, ofA, ofB float64
	for i := range a {
		x, y := float64(a[i]), float64(b[i])
		dot, square, ofA, ofB = dot+x*y, square+(x-y)*(x-y), ofA+x*x, ofB+y*y
	}
	return map[string]float64{"l2": square, "ip": 1 - dot, "cosine": 1 - dot/math.Sqrt(ofA*ofB)}[space]
}

// generated returns a search with few matches.
func (s searching) generated(ids []string) (body object, vectors [][]float32) {
	for range 1 + s.IntN(3) {
		vectors = append(vectors, s.vector())
	}
	file := s.IntN(searchRecords/20 + 5)
	some := []string{ids[s.IntN(len(ids))], ids[s.IntN(len(ids))], ids[s.IntN(len(ids))]}
	body = []object{
		{"where": object{"file": file}},
		{"where": object{"file": object{"$in": []int{file, file + 1}}}, "where_document": nil, "ids": nil},
		{"where": object{"$and": []any{object{"file": file}, object{"half": true}}}},
		{"where_document": object{"$contains": fmt.Sprintf("chapter%dx", file)}},
		{"where": object{"half": false}, "where_document": object{"$contains": fmt.Sprintf("chapter%dx", file)}},
		{"ids": append(some, some[0])},
		{"ids": append(some, "missing"), "where": object{"score": object{"$gt": 0.0}}},
	}[s.IntN(7)]
	body["query_embeddings"] = vectors
	if s.IntN(3) > 0 {
		body["n_results"] = []any{nil, 1, 5, 100}[s.IntN(4)]
	}
	if s.IntN(4) > 0 {
		all := []string{"distances", "documents", "embeddings", "metadatas", "uris"}
		s.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		body["include"] = all[:s.IntN(6)]
	}
	return body, vectors
}

// tablesOf an answer have the JSON of each value by column, query and ID. Chroma's metadata has no fixed order.
func (s searching) tablesOf(answer string) (ids [][]string, tables map[string]any) {
	var columns map[string]json.RawMessage
	must(s, json.Unmarshal([]byte(answer), &columns))
	must(s, json.Unmarshal(columns["ids"], &ids))
	tables = map[string]any{}
	for name, text := range columns {
		var rows [][]any
		decoder := json.NewDecoder(strings.NewReader(string(text)))
		if name != "distances" {
			decoder.UseNumber()
		}
		if tables[name] = string(text); name == "include" || decoder.Decode(&rows) != nil || rows == nil {
			continue
		}
		values := map[string]any{}
		for query, row := range rows {
			for i, value := range row {
				values[fmt.Sprint(query, "/", ids[query][i])] = value
			}
		}
		tables[name] = values
	}
	return ids, tables
}

// compareSearches with a model for the neighbors, and with Chroma for the form and the distances.
func (s searching) compareSearches(space string, in client.Collection, model map[string]chunk, count int) {
	before, all := s.answeredByAgent(), slices.Sorted(maps.Keys(model))
	for range count {
		body, vectors := s.generated(all)
		text, _ := json.Marshal(body)
		if s.IntN(2) == 0 {
			text, _ = json.MarshalIndent(body, " ", "\t")
		}
		_, answer := s.query(s.proxy, in, string(text))
		gotIDs, got := s.tablesOf(answer)

		var matches struct{ IDs []string }
		filter := object{"ids": body["ids"], "where": body["where"], "where_document": body["where_document"], "include": []any{}}
		must(s, client.New(s.direct).Call(s.Context(), http.MethodPost, routeOf(in, "get"), filter, &matches))
		results, _ := body["n_results"].(int)
		var wantIDs [][]string
		for _, vector := range vectors {
			sorted := slices.SortedFunc(slices.Values(matches.IDs), func(a, b string) int {
				return cmp.Compare(trueDistance(space, vector, model[a].vector), trueDistance(space, vector, model[b].vector))
			})
			wantIDs = append(wantIDs, sorted[:min(len(sorted), cmp.Or(results, 10))])
		}
		if diff := gocmp.Diff(wantIDs, gotIDs, cmpopts.EquateEmpty()); diff != "" {
			s.Fatalf("%s: the neighbors: -want, +got:\n%s", text, diff)
		}

		_, answer = s.query(s.direct, in, string(text))
		_, want := s.tablesOf(answer)
		for name, table := range got { // Chroma can miss a neighbor, and return a further one instead.
			if ours, isTable := table.(map[string]any); isTable {
				theirs, _ := want[name].(map[string]any)
				maps.DeleteFunc(ours, func(key string, _ any) bool { _, has := theirs[key]; return !has })
				maps.DeleteFunc(theirs, func(key string, _ any) bool { _, has := ours[key]; return !has })
			}
		}
		if diff := gocmp.Diff(want, got, cmpopts.EquateApprox(1e-5, 2e-4)); diff != "" {
			s.Fatalf("%s: -Chroma, +agent:\n%s", text, diff)
		}
	}
	if got := s.answeredByAgent() - before; got != count {
		s.Errorf("the agent has answered %d of %d searches", got, count)
	}
}

func TestExactSearchFindsTrueNeighbors(t *testing.T) {
	for version, at := range map[string]level.Level{version: level.Merge, "1.0.6": level.All, "1.3.0": level.All, server.VecturaDB: level.All} {
		t.Run(version, func(t *testing.T) {
			skip.Below(t, at)
			s := startSearching(t, version, t.TempDir(), "--history=0s") // The agent merges the log meanwhile.
			for _, space := range []string{"l2", "ip", "cosine"} {
				in, model := s.fill(space)
				s.compareSearches(space, in, model, 100)
			}
		})
	}
}

func TestExactSearchLeavesDoubtsToChroma(t *testing.T) {
	skip.Below(t, level.Merge)
	s := startSearching(t, version, t.TempDir())
	in, _ := s.fill("cosine")
	numbers := strings.Repeat("0.5,", searchDimension-1)
	vectors := `"query_embeddings":[[` + numbers + `1]]`
	const few = `"include":[],"where":{"file":3},`
	for name, body := range map[string]string{
		"NoFilter":        `{"include":[],` + vectors + `}`,
		"InvalidFilter":   `{"where":{"file":{"$near":3}},` + vectors + `}`,
		"EmptyFilter":     `{"where":{},` + vectors + `}`,
		"MissingID":       `{"ids":["0","missing"],` + vectors + `}`,
		"IDsAreNumbers":   `{"ids":[0],` + vectors + `}`,
		"OtherDimension":  `{` + few + `"query_embeddings":[[1,2]]}`,
		"NoMatchAndWrong": `{"where":{"file":-1},"query_embeddings":[[1,2]]}`,
		"NoVectors":       `{` + few + `"query_embeddings":[]}`,
		"MissingVectors":  `{"where":{"file":3}}`,
		"NullInVector":    `{` + few + `"query_embeddings":[[` + numbers + `null]]}`,
		"HugeNumber":      `{` + few + `"query_embeddings":[[` + numbers + `1e999]]}`,
		"ZeroVector":      `{` + few + `"n_results":20,"query_embeddings":[[` + strings.Repeat("0,", searchDimension-1) + `0]]}`,
		"NoResults":       `{` + few + `"n_results":0,` + vectors + `}`,
		"NegativeResults": `{` + few + `"n_results":-1,` + vectors + `}`,
		"FloatResults":    `{` + few + `"n_results":5.0,` + vectors + `}`,
		"UnknownColumn":   `{"where":{"file":3},"include":["data"],` + vectors + `}`,
		"NullColumns":     `{"where":{"file":3},"include":null,` + vectors + `}`,
		"UnknownField":    `{` + few + `"rerank":true,` + vectors + `}`,
		"RepeatedField":   `{` + few + vectors + `,` + vectors + `}`,
		"OtherCase":       `{` + few + `"N_Results":1,` + vectors + `}`,
		"NoJSON":          `{` + few + vectors + `} x`,
	} {
		wantStatus, want := s.query(s.direct, in, body)
		gotStatus, got := s.query(s.proxy, in, body)
		if diff := gocmp.Diff([]any{wantStatus, want}, []any{gotStatus, got}); diff != "" || s.answeredByAgent() > 0 {
			t.Fatalf("%s: the agent has answered %d: -Chroma, +proxy:\n%s", name, s.answeredByAgent(), diff)
		}
	}
	for _, tenant := range []string{"default_tenant/databases/default_database", "other/databases/shop"} {
		url := s.proxy + "/api/v2/tenants/" + tenant + "/collections/" + in.ID + "/query"
		if status, answer := s.send(http.MethodPost, url, "token-of-other", `{`+few+vectors+`}`); status == http.StatusOK {
			t.Errorf("a limited token searches the collection of another tenant: %s", answer)
		}
	}
}

// Each client has its own file, and also searches that of its neighbor, whose records come and go.
func TestExactSearchSeesAcknowledgedWrites(t *testing.T) {
	skip.Below(t, level.Merge)
	s := startSearching(t, version, t.TempDir())
	in, _ := s.fill("l2")
	const clients, rounds = 8, 15
	chroma, group := clientWith(s.proxy, token), sync.WaitGroup{}
	for own := range clients {
		search := func(file int, vector []float32) (found client.Neighbours) {
			body := object{"query_embeddings": [][]float32{vector}, "where": object{"file": file}, "n_results": 1}
			if err := chroma.Call(t.Context(), http.MethodPost, routeOf(in, "query"), body, &found); err != nil {
				t.Error(err)
			}
			return found
		}
		group.Go(func() {
			for round := range rounds {
				id, vector := fmt.Sprint("new-", own), slices.Repeat([]float32{float32(100 + round)}, searchDimension)
				record := client.Records{IDs: []string{id}, Embeddings: [][]float32{vector}, Metadatas: []map[string]any{{"file": own}}}
				written := chroma.Upsert(t.Context(), in.ID, record)
				with := search(own, vector)
				search((own+1)%clients, vector)
				deleted := chroma.Delete(t.Context(), in.ID, client.Selection{IDs: []string{id}})
				without := search(own, vector)
				if written != nil || deleted != nil || fmt.Sprint(with.IDs) != "[["+id+"]]" || fmt.Sprint(without.IDs) == "[["+id+"]]" {
					t.Errorf("found %v after the write (%v), and %v after the deletion (%v)", with.IDs, written, without.IDs, deleted)
				}
			}
		})
	}
	if group.Wait(); s.answeredByAgent() < 2*clients*rounds {
		t.Errorf("the agent has answered only %d searches", s.answeredByAgent())
	}
}
