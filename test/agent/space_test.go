package agent

import (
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

// TestChangedSettingKeepsDistance changes the collections of a folder of Chroma 0.6.3, whose names end with their distances.
func TestChangedSettingKeepsDistance(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	folder, program := t.TempDir(), server.Require(t, version)
	must(t, exec.CommandContext(t.Context(), "tar", "-xzf", "../../internal/transfer/testdata/0.6.3.tar.gz", "-C", folder).Run())
	server.StopClean(t, server.Start(t, program, server.Options{Volume: folder})) // The server that converts the folder can fail requests.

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
	spaceIn := func(name string) string { return name[strings.LastIndex(name, "-")+1:] }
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
	want, got := map[string]string{}, map[string]string{}
	for _, c := range all {
		must(t, chroma.Add(t.Context(), c.ID, client.Records{IDs: []string{"far"}, Embeddings: [][]float32{{100, 0, 0, 0}}}))
		found, err := chroma.Query(t.Context(), c.ID, client.Query{Embeddings: [][]float32{{98, 0, 0, 0}}, Results: 1, Include: []string{"distances"}})
		must(t, err)
		want[c.Name], got[c.Name] = spaceIn(c.Name), map[int]string{4: "l2", 0: "cosine", -9799: "ip"}[int(*found.Distances[0][0])]
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("distances after a restart: -want, +got:\n%s", diff)
	}
}
