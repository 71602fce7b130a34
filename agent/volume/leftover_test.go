package volume_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/leftover"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func TestLeftoversAreIndexesWithoutCollection(t *testing.T) {
	id := func(last string) string { return "0a1b2c3d-0000-4000-8000-00000000000" + last }
	living, deleted, inDeletedDatabase, ofUser := id("1"), id("2"), id("3"), id("4")
	folder := makeVolume(t, nil, tables, `INSERT INTO collections VALUES ('c')`,
		`INSERT INTO segments VALUES ('`+living+`', 'c'), ('`+inDeletedDatabase+`', 'gone')`)
	for _, name := range []string{living, deleted, inDeletedDatabase, ofUser, deleted + ".damaged", "lost-" + deleted} {
		file := filepath.Join(folder, name, "header.bin")
		must(t, errors.Join(os.Mkdir(filepath.Dir(file), 0o700), os.WriteFile(file, []byte("torn"), 0o600)))
	}
	must(t, os.WriteFile(filepath.Join(folder, ofUser, "contract.pdf"), nil, 0o600))
	v, err := chromadb.OpenAny(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	got, err := leftover.Read(t.Context(), v)
	must(t, errors.Join(err, v.Close()))
	if diff := cmp.Diff(leftover.Indexes{Memory: sizing.IndexMemory(2, 0, 0), Size: 8}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestMemoryOfDeletedCollectionCountsUntilNextPod(t *testing.T) {
	const small = report.MostCollections + 1
	folder := t.TempDir()
	running := server.Start(t, server.Require(t, testVersion), server.Options{Volume: folder})
	chroma := client.New(running.URL)
	create := func(name string, count int) {
		collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: name})
		must(t, err)
		records := client.Records{}
		for i := range count {
			records.IDs = append(records.IDs, fmt.Sprint(i))
			records.Embeddings = append(records.Embeddings, []float32{float32(i), 1})
		}
		must(t, chroma.Add(t.Context(), collection.ID, records))
	}
	describe := func() report.Volume {
		found, err := keeper.Describe(t.Context(), folder)
		must(t, err)
		return found
	}
	for i := range small {
		create(fmt.Sprintf("small-%02d", i), i+1)
	}
	create("written", 1000) // The server writes an index after 1,000 records.
	before := describe()
	first, last := before.Largest[0], before.Largest[len(before.Largest)-1]
	wantFirst := report.Collection{
		Tenant: "default_tenant", Database: "default_database", Name: "written", Records: 1000,
		Memory: sizing.IndexMemory(1, 1000, 1000*8),
	}
	if diff := cmp.Diff([]any{report.MostCollections, wantFirst, "small-02"}, []any{len(before.Largest), first, last.Name}); diff != "" {
		t.Errorf("the largest collections: -want, +got:\n%s", diff)
	}

	must(t, errors.Join(chroma.DeleteCollection(t.Context(), "written"), chroma.DeleteCollection(t.Context(), "small-00")))
	after := describe()
	server.StopClean(t, running)
	_, err := prepare.Run(t.Context(), folder, options())
	must(t, err)
	held, unwritten := first.Memory+sizing.IndexMemory(1, 0, 0), sizing.IndexMemory(0, 1, 8)
	want := []int64{0, held, before.IndexMemory - unwritten, 0}
	got := []int64{before.DeletedIndexMemory, after.DeletedIndexMemory, after.IndexMemory, describe().DeletedIndexMemory}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
