package agent

import (
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// folderWithEachSpace is from Chroma 0.6.3. The names of its collections end with their distances.
func folderWithEachSpace(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	must(t, exec.CommandContext(t.Context(), "tar", "-xzf", "../../internal/transfer/testdata/0.6.3.tar.gz", "-C", folder).Run())
	// The server that converts the folder can fail requests.
	server.StopClean(t, server.Start(t, server.Require(t, version), server.Options{Volume: folder}))
	return folder
}

func spaceIn(name string) string { return name[strings.LastIndex(name, "-")+1:] }

// addFar adds the record that wantSpaces searches for.
func addFar(t *testing.T, chroma *client.Client, all []client.Collection) {
	t.Helper()
	for _, c := range all {
		must(t, chroma.Add(t.Context(), c.ID, client.Records{IDs: []string{"far"}, Embeddings: [][]float32{{100, 0, 0, 0}}}))
	}
}

func wantSpaces(t *testing.T, chroma *client.Client, all []client.Collection, spaceOf func(name string) string) {
	t.Helper()
	want, got := map[string]string{}, map[string]string{}
	for _, c := range all {
		found, err := chroma.Query(t.Context(), c.ID, client.Query{Embeddings: [][]float32{{98, 0, 0, 0}}, Results: 1, Include: []string{"distances"}})
		must(t, err)
		want[c.Name], got[c.Name] = spaceOf(c.Name), map[int]string{4: "l2", 0: "cosine", -9799: "ip"}[int(*found.Distances[0][0])]
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("distances after a restart: -want, +got:\n%s", diff)
	}
}

// TestRepairBringsDistanceBack follows the changelog's step for a setting that was changed without the proxy.
func TestRepairBringsDistanceBack(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	folder := folderWithEachSpace(t)
	var all []client.Collection
	serve := func(use func(url string)) {
		prepare(t, folder, version)
		running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
		use(running.URL)
		server.StopClean(t, running)
	}
	setWidth := func(url string, width int) {
		for _, c := range all {
			body := map[string]any{"new_configuration": map[string]any{"hnsw": map[string]any{"ef_search": width}}}
			must(t, client.New(url).Call(t.Context(), http.MethodPut, strings.TrimSuffix(routeOf(c, ""), "/"), body, nil))
		}
	}
	serve(func(url string) {
		var err error
		all, err = client.New(url).Collections(t.Context())
		must(t, err)
		setWidth(url, 200)
	})
	serve(func(url string) {
		addFar(t, client.New(url), all)
		wantSpaces(t, client.New(url), all, func(string) string { return "l2" })
		for _, c := range all {
			// With so many records, the server saves the index with l2. An approximate search may find any of them instead of the far one.
			records := client.Records{}
			for i := range 1100 {
				records.IDs = append(records.IDs, fmt.Sprint("later-", i))
				records.Embeddings = append(records.Embeddings, []float32{100, 0, 0, float32(i) / 10_000})
			}
			must(t, client.New(url).Add(t.Context(), c.ID, records))
		}
		setWidth(url, 100)
	})
	folder = copyOfFolder(t, folder) // A moved volume gets the same check as after kubectl chroma repair.
	serve(func(url string) { wantSpaces(t, client.New(url), all, spaceIn) })
}

func TestChangedSettingKeepsDistance(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	folder, program := folderWithEachSpace(t), server.Require(t, version)
	prepare(t, folder, version)
	running, proxy := server.Start(t, program, server.Options{Volume: folder}), server.FreeAddress(t)
	_, stop := watch(t, folder, "--server="+running.URL, "--proxy="+proxy)
	awaitListener(t, proxy)
	chroma := client.New("http://" + proxy)
	_, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "new-cosine", Configuration: []byte(`{"hnsw":{"space":"cosine"}}`)})
	must(t, err)
	all, err := chroma.Collections(t.Context())
	if must(t, err); len(all) != 9 {
		t.Fatalf("want 9 collections, got %d", len(all))
	}
	for _, c := range all {
		change := func(body string) (status int, answer string) {
			return searching{T: t}.send(http.MethodPut, "http://"+proxy+"/api/v2"+strings.TrimSuffix(routeOf(c, ""), "/"), "", body)
		}
		harmless := `{"new_metadata":{"ef_search":7},"new_configuration":{"hnsw":{"ef_search":100,"max_neighbors":16,"resize_factor":1.2,` +
			`"sync_threshold":1000,"num_threads":7,"batch_size":7}}}`
		if status, answer := change(harmless); status != http.StatusOK {
			t.Errorf("%s: want a harmless change to succeed, got %d: %s", c.Name, status, answer)
		}
		wantStatus, wantAnswer := http.StatusBadRequest, "with l2 instead of "+spaceIn(c.Name)
		if spaceIn(c.Name) == "l2" || c.Name == "new-cosine" {
			wantStatus, wantAnswer = http.StatusOK, "{}"
		}
		for _, setting := range []string{`"ef_search":200`, `"max_neighbors":32`, `"resize_factor":1.5`, `"sync_threshold":2`} {
			status, answer := change(`{"new_configuration":{"hnsw":{` + setting + `}}}`)
			if status != wantStatus || !strings.Contains(answer, wantAnswer) {
				t.Errorf("%s with %s: want %d with %q, got %d: %s", c.Name, setting, wantStatus, wantAnswer, status, answer)
			}
		}
	}
	server.StopClean(t, running)
	stop()

	chroma = client.New(server.Start(t, program, server.Options{Volume: folder}).URL)
	addFar(t, chroma, all)
	wantSpaces(t, chroma, all, spaceIn)
}
