package hnsw

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"path/filepath"
	"slices"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// judge is a real server that searches its own indexes and ours.
type judge struct {
	program server.Program
	volume  string
	running *server.Server
}

// judged is a collection, and the folder of its index.
type judged struct{ id, folder string }

func newJudge(t *testing.T, version string) *judge {
	t.Helper()
	j := &judge{program: server.Require(t, version), volume: t.TempDir()}
	j.running = server.Start(t, j.program, server.Options{Volume: j.volume})
	return j
}

func (j *judge) whileStopped(t *testing.T, do func()) {
	t.Helper()
	server.StopClean(t, j.running)
	do()
	j.running = server.Start(t, j.program, server.Options{Volume: j.volume})
}

// post a request about collections. The client of the tests cannot send or receive NaN.
func (j *judge) post(t *testing.T, path string, body map[string]any, answer any) {
	t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	address := j.running.URL + "/api/v2/tenants/default_tenant/databases/default_database/collections" + path
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, address, bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if text, err = io.ReadAll(response.Body); err != nil || response.StatusCode/100 != 2 {
		t.Fatalf("POST %s: %s: %s: %v", path, response.Status, text, err)
	}
	if err := json.Unmarshal(text, answer); err != nil {
		t.Fatal(err)
	}
}

// create a collection whose index the server writes at once. Its searches are short, because long ones hide bad links in a small index.
func (j *judge) create(t *testing.T, name string, p Parameters, records [][]float32) judged {
	t.Helper()
	folders := func() []string {
		found, _ := filepath.Glob(filepath.Join(j.volume, "*", fileIDs))
		return found
	}
	before, created := folders(), client.Collection{}
	j.post(t, "", map[string]any{"name": name, "configuration": map[string]any{"hnsw": map[string]any{
		"space": p.Space, "max_neighbors": p.M, "ef_construction": p.EFConstruction, "ef_search": 30, "sync_threshold": len(records),
	}}}, &created)
	j.add(t, created.ID, records)
	added := slices.DeleteFunc(folders(), func(file string) bool { return slices.Contains(before, file) })
	if len(added) != 1 {
		t.Fatalf("want one new index for %s, got %v", name, added)
	}
	return judged{id: created.ID, folder: filepath.Dir(added[0])}
}

func (j *judge) add(t *testing.T, collection string, records [][]float32) {
	t.Helper()
	ids, vectors := make([]string, len(records)), make([][]byte, len(records))
	for i, record := range records {
		ids[i], vectors[i] = fmt.Sprint("record ", i), Encode(record)
	}
	j.post(t, "/"+collection+"/add", map[string]any{"ids": ids, "embeddings": vectors}, &struct{}{})
}

// query returns the numbers of the records that the server finds.
func (j *judge) query(t *testing.T, c judged, queries [][]float32) [][]int {
	t.Helper()
	answer := client.Neighbours{}
	j.post(t, "/"+c.id+"/query", map[string]any{"query_embeddings": queries, "n_results": results, "include": []string{}}, &answer)
	found := make([][]int, len(answer.IDs))
	for i, row := range answer.IDs {
		for _, id := range row {
			found[i] = append(found[i], numberOf(t, id))
		}
	}
	return found
}

// vectors by the numbers of their records. The server answers null for a value that is not finite.
func (j *judge) vectors(t *testing.T, c judged) map[int][]float32 {
	t.Helper()
	var answer struct {
		IDs        []string     `json:"ids"`
		Embeddings [][]*float32 `json:"embeddings"`
	}
	j.post(t, "/"+c.id+"/get", map[string]any{"include": []string{"embeddings"}}, &answer)
	all := map[int][]float32{}
	for i, id := range answer.IDs {
		vector := slices.Repeat([]float32{float32(math.NaN())}, len(answer.Embeddings[i]))
		for k, value := range answer.Embeddings[i] {
			if value != nil {
				vector[k] = *value
			}
		}
		all[numberOf(t, id)] = vector
	}
	return all
}

func numberOf(t *testing.T, id string) (number int) {
	t.Helper()
	if _, err := fmt.Sscanf(id, "record %d", &number); err != nil {
		t.Fatal(err)
	}
	return number
}
