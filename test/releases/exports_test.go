package releases

import (
	"cmp"
	"context"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/valdagent"
)

func TestReleasesHaveExports(t *testing.T) {
	want := slices.DeleteFunc(recorded(t, fileCommit), func(release string) bool {
		return release == A || release == B || release == C // Their agents could not export.
	})
	if diff := gocmp.Diff(want, recorded(t, fileExports)); diff != "" {
		t.Errorf("record %s as CONTRIBUTING.md says: -releases that export, +recorded:\n%s", fileExports, diff)
	}
}

func TestChromaExportRestoresWhole(t *testing.T) {
	skip.Below(t, level.Merge)
	eachWithExports(t, func(t *testing.T, stored data, then exported) {
		running := server.Start(t, server.Require(t, ChromaVersion), repeatable(t.TempDir()))
		importFrom(t, stored, "--of=apps/demo", "--server="+running.URL)
		got, err := read(t.Context(), client.New(running.URL))
		must(t, err)
		// A single node has another kind of index, so only the distance of the configuration stays.
		distance := gocmp.Transformer("distance", func(configuration json.RawMessage) string {
			var indexes struct{ HNSW, SPANN struct{ Space string } }
			_ = json.Unmarshal(configuration, &indexes) // Without a distance, the whole text counts.
			return cmp.Or(indexes.HNSW.Space, indexes.SPANN.Space, string(configuration))
		})
		newIDs, rounding := cmpopts.IgnoreFields(client.Collection{}, "ID"), cmpopts.EquateApprox(0, 1e-6)
		emptyLists := gocmp.FilterPath(func(p gocmp.Path) bool {
			return !strings.HasPrefix(p.String(), "Definition")
		}, cmpopts.EquateEmpty())
		if diff := gocmp.Diff(then.Chroma, got, distance, newIDs, rounding, emptyLists); diff != "" {
			t.Errorf("what the server returns: -then, +now:\n%s", diff)
		}
	})
}

func TestValdExportRestoresWhole(t *testing.T) {
	skip.Below(t, level.Merge)
	eachWithExports(t, func(t *testing.T, stored data, then exported) {
		config := standin.Config{Dimension: dimension, DistanceType: "l2", ObjectType: "float", IndexPath: t.TempDir()}
		startAgent := func() string {
			started, err := standin.NewAgent("agent-0", config)
			must(t, err)
			return serveVald(t, started.Answer)
		}
		agents := []string{startAgent()}
		gateway := standin.Gateway{Replicas: 1, Discover: func(context.Context) ([]string, error) { return agents, nil }}
		importFrom(t, stored, "--of=apps/vald:demo", "--vald-gateway="+serveVald(t, gateway.Answer),
			"--vald-agent="+agents[0])

		restarted, err := valdclient.New(startAgent()) // It has only what the restore has saved.
		must(t, err)
		defer restarted.Close()
		got, err := valdagent.Vectors(t.Context(), restarted)
		must(t, err)
		byID := cmpopts.SortSlices(func(a, b valdclient.Vector) bool { return a.ID < b.ID })
		if diff := gocmp.Diff(then.Vald, got, byID); diff != "" {
			t.Errorf("the vectors: -then, +now:\n%s", diff)
		}
	})
}

// eachWithExports runs a test for each release that backs up through the API, on a copy of its repository.
func eachWithExports(t *testing.T, test func(t *testing.T, stored data, then exported)) {
	t.Helper()
	for _, release := range recorded(t, fileExports) {
		t.Run(release, func(t *testing.T) {
			stored, then, archive := data(t.TempDir()), exported{}, filepath.Join("testdata", release, fileExports)
			_, err := os.Stat(archive) // The cache of go test does not see what tar reads.
			must(t, err)
			must(t, stored.unpack(t.Context(), archive))
			must(t, readJSON(stored.answers(), &then))
			test(t, stored, then)
		})
	}
}

// importFrom restores a backup with the current agent.
func importFrom(t *testing.T, stored data, flags ...string) {
	t.Helper()
	arguments := append([]string{"import", "--folder=" + t.TempDir()}, flags...)
	message, err := agentOf(t, current(t), program.Restic(t)).withRepository(t.Context(), stored.repository(), arguments...)
	must(t, err)
	t.Logf("%s", message)
}

func serveVald(t *testing.T, answer standin.Answer) (address string) {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	go standin.Serve(t.Context(), listener, answer)
	return listener.Addr().String()
}
