package prepare

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const (
	testVersion = "1.5.9"
	current     = "chroma=" + testVersion
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func optionsFor(t *testing.T, wanted string) Options {
	t.Helper()
	options := Options{KeepLog: true, Host: state.Host{Boot: "a", PVC: "1"}}
	must(t, options.Wanted.UnmarshalText([]byte(wanted)))
	return options
}

// writeVolume with a real server: ten records and their index. Without the agent, the server deletes their log.
func writeVolume(t *testing.T, withAgent bool) (folder string) {
	t.Helper()
	folder = t.TempDir()
	if withAgent {
		_, err := Run(t.Context(), folder, optionsFor(t, current))
		must(t, err)
	}
	running := server.Start(t, server.Require(t, testVersion), server.Options{Volume: folder})
	if withAgent {
		must(t, keeper.Keep(t.Context(), folder))
	}
	chroma, records := client.New(running.URL), client.Records{}
	collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents", Configuration: []byte(`{"hnsw":{"sync_threshold":10}}`)})
	must(t, err)
	for i := range 10 {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, []float32{float32(i), 1})
	}
	must(t, chroma.Add(t.Context(), collection.ID, records))
	server.StopClean(t, running)
	return folder
}

// openCopy of a volume, until the test ends.
func openCopy(t *testing.T, original string) *sqlite.Stopped {
	t.Helper()
	folder := t.TempDir()
	must(t, os.CopyFS(folder, os.DirFS(original)))
	dateIDs(t, folder, time.Now().Add(time.Minute))
	db, err := sqlite.OpenStopped(t.Context(), folder)
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	return db
}

// dateIDs of the only index. The server writes this file last, so an earlier time shows an unfinished index.
func dateIDs(t *testing.T, folder string, written time.Time) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*", "index_metadata.pickle"))
	must(t, err)
	must(t, os.Chtimes(files[0], time.Time{}, written))
}

func stateOf(t *testing.T, folder string) state.State {
	t.Helper()
	s, err := state.Read(folder)
	must(t, err)
	return s
}
