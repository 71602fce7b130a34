package volume_test

import (
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// quickCases gives the other cases of a table the level merge.
func quickCases(t *testing.T, names ...string) {
	t.Helper()
	if !slices.Contains(names, path.Base(t.Name())) {
		skip.Below(t, level.Merge)
	}
}

// scaled returns a number of records or rounds, or a tenth of it below the level all.
func scaled(count int) int {
	if !level.Includes(level.All) {
		return count / 10
	}
	return count
}

// createScaled creates a collection whose index the server writes during each fill. Chroma's own threshold is 1,000.
func createScaled(t *testing.T, chroma *client.Client, name, space string) {
	t.Helper()
	settings := fmt.Appendf(nil, `{"hnsw":{"space":%q,"sync_threshold":%d}}`, space, scaled(1000))
	_, err := chroma.CreateCollection(t.Context(), client.Collection{Name: name, Configuration: settings})
	must(t, err)
}

// written has the volumes that many tests need, and the content of their one collection. A copy costs far less than a server.
var written = struct {
	sync.Mutex
	folder  string
	content map[string]content
}{content: map[string]content{}}

// writeOnce returns a copy of the volume with a name. Only the first caller writes the volume.
func writeOnce(t *testing.T, name string, write func() (folder string, records content)) (string, content) {
	t.Helper()
	written.Lock()
	defer written.Unlock()
	original := filepath.Join(written.folder, name)
	if _, exists := written.content[name]; !exists {
		folder, records := write()
		copyVolume(t, folder, original)
		written.content[name] = records
	}
	return copyOf(t, original), maps.Clone(written.content[name])
}

// documents copies a volume with the collection "documents", which no agent has prepared.
func documents(t *testing.T, program server.Program, keepLog bool) (folder string, want map[string]content) {
	t.Helper()
	folder, records := writeOnce(t, fmt.Sprint(program, " ", keepLog), func() (string, content) {
		folder, _, want := writeData(t, program, keepLog, []string{"documents"})
		return folder, want["documents"]
	})
	return folder, map[string]content{"documents": records}
}

// afterNights copies the volume of a nightly whose server has stopped, and returns its records too.
func afterNights(t *testing.T, nights int) (*nightly, content) {
	t.Helper()
	const dimension = 2
	folder, records := writeOnce(t, fmt.Sprint("nights ", nights), func() (string, content) {
		n := startNightly(t, t.TempDir(), dimension)
		defer server.StopClean(t, n.running)
		n.write(nights)
		return n.folder, contentOf(t, n.chroma, "documents")
	})
	collection := texts(t, folder, `SELECT id FROM collections`)[0]
	return &nightly{t: t, folder: folder, collection: collection, dimension: dimension, nights: nights}, records
}

// onlyTables copies a volume on which a server has started once, without the agent.
func onlyTables(t *testing.T) string {
	t.Helper()
	folder, _ := writeOnce(t, "only tables", func() (string, content) {
		folder := t.TempDir()
		server.StopClean(t, server.Start(t, server.Require(t, testVersion), server.Options{Volume: folder}))
		return folder, nil
	})
	return folder
}

func copyOf(t *testing.T, data string) string {
	t.Helper()
	folder := t.TempDir()
	copyVolume(t, data, folder)
	return folder
}

// copyVolume keeps the times of the index files. The agent compares them, so a slow copy would look like an unfinished index.
func copyVolume(t *testing.T, from, to string) {
	t.Helper()
	must(t, os.CopyFS(to, os.DirFS(from)))
	files, err := fs.Glob(os.DirFS(from), "*/*")
	must(t, err)
	for _, file := range files {
		info, err := os.Stat(filepath.Join(from, file))
		must(t, err)
		must(t, os.Chtimes(filepath.Join(to, file), time.Time{}, info.ModTime()))
	}
}

// patientClient is for requests with thousands of records, which outlast the usual timeout on a busy machine.
func patientClient(running *server.Server) *client.Client {
	return client.NewVia(running.URL, &http.Client{Timeout: 10 * time.Minute})
}
