package releases

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Each version of the backups through the API has a recorded repository. UPDATE=1 records a missing one, and replaces none.
func TestRecordsRestoreWhole(t *testing.T) {
	skip.Below(t, level.Merge)
	for version := 1; version <= archive.Version; version++ {
		file := filepath.Join("testdata", "records-"+strconv.Itoa(version)+".tar.gz")
		if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) && version == archive.Version && golden.Updating() {
			recordRecords(t, file)
		}
		stored, then := data(t.TempDir()), answers{}
		must(t, stored.unpack(t.Context(), file))
		must(t, readJSON(stored.answers(), &then))
		running := server.Start(t, server.Require(t, then.Version), repeatable(t.TempDir()))
		_, err := agentOf(t, current(t), program.Restic(t)).withRepository(t.Context(), stored.repository(),
			"import", "--server="+running.URL, "--folder="+t.TempDir(), "--of=apps/demo")
		must(t, err)
		got, err := read(t.Context(), client.New(running.URL))
		must(t, err)
		for name, collection := range then.Volume {
			collection.Definition.ID = got[name].Definition.ID // The server chooses it.
			then.Volume[name] = collection
		}
		wantContents(t, client.New(running.URL), then.Volume)
	}
}

func recordRecords(t *testing.T, file string) {
	t.Helper()
	running := server.Start(t, server.Require(t, ChromaVersion), repeatable(t.TempDir()))
	chroma, stored, folder := client.New(running.URL), data(t.TempDir()), t.TempDir()
	must(t, errors.Join(create(t.Context(), chroma), write(t.Context(), chroma, 0)))
	then, err := read(t.Context(), chroma)
	must(t, errors.Join(err, writeJSON(stored.answers(), answers{Version: ChromaVersion, Volume: then})))
	saved, err := archive.Save(t.Context(), chromaapi.New(chromaapi.Config{URL: running.URL}), folder, nil)
	must(t, err)
	t.Setenv("RESTIC_REPOSITORY", stored.repository())
	t.Setenv("RESTIC_PASSWORD", password)
	must(t, exec.CommandContext(t.Context(), program.Restic(t), "init", "--insecure-kdf", "--no-cache").Run())
	draft := catalog.Catalog{}.Draft(catalog.Request{Of: catalog.Source{UID: "demo-uid", Namespace: "apps", Name: "demo"}},
		catalog.Contents{Format: catalog.FormatOfRecords(), Collections: len(then), Records: saved.Report.Total().Written}, time.Now())
	_, err = repository.Flags{Restic: program.Restic(t)}.Open(t.TempDir()).Save(t.Context(), folder, &draft)
	must(t, errors.Join(err, stored.pack(t.Context(), file)))
}
