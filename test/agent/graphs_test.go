package agent

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/graphs"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/searches"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestRestoreWithAndWithoutGraph(t *testing.T) {
	skip.Below(t, level.All)
	f, corpus := start(t, 0), searches.New("large", 10_500, 256, true)
	must(t, corpus.Load(t.Context(), f.chroma))
	secret := f.store.secret("demo", password)
	saved := f.mustBackup(t, secret)
	for _, isDamaged := range []bool{false, true} {
		if isDamaged {
			damageGraph(t, f.store, secret, saved.Snapshot)
		}
		if proof := listEndingAt(t, append(secret, arguments.VariableReadSnapshot+"="+saved.Snapshot), "apps/demo", ""); !strings.Contains(proof, "provenAt") {
			t.Errorf("with damage: %t. The backup is not proven: %s", isDamaged, proof)
		}
		folder := t.TempDir()
		if message, succeeded := run(t, secret, "restore", "--folder="+folder, "--of=demo"); !succeeded {
			t.Fatal(message)
		}
		if has := len(graphs.Names(folder)) > 0; has == isDamaged {
			t.Errorf("with damage: %t. The volume has a graph: %t", isDamaged, has)
		}
		if status, _ := prepare(t, folder, version); status.State != v1alpha1.VolumeIndexRebuilt || len(graphs.Names(folder)) > 0 {
			t.Errorf("want an index, and no graph beside it, got %+v and %q", status, graphs.Names(folder))
		}
		if kept := shareOfLinks(t, f.folder, folder, 256); kept > 0.9 == isDamaged {
			t.Errorf("with damage: %t. The restored index has %.2f of the server's links", isDamaged, kept)
		}
		restored, err := corpus.Chroma(t.Context(), serveFolder(t, version, folder))
		must(t, err)
		original, err := corpus.Chroma(t.Context(), f.chroma)
		must(t, err)
		results, err := corpus.Unfiltered().Measure(t.Context(), 100, original, restored)
		if must(t, err); results[1].Recall < results[0].Recall-0.01 {
			t.Errorf("with damage: %t. The recall has fallen from %.3f to %.3f", isDamaged, results[0].Recall, results[1].Recall)
		}
	}
}

// shareOfLinks returns how many links of the only index in a volume are also in its copy. A new graph has the near ones by chance.
func shareOfLinks(t *testing.T, volume, copied string, dimension int) float64 {
	t.Helper()
	links := func(volume string) map[[2]uint64]bool {
		files, _ := filepath.Glob(filepath.Join(volume, "*", "header.bin"))
		graph := &bytes.Buffer{}
		must(t, hnsw.SaveGraph(graph, filepath.Dir(files[0]), dimension))
		var keys []uint64
		var lists [][]uint64
		for graph.Len() > 0 {
			keys = append(keys, binary.LittleEndian.Uint64(graph.Next(8)))
			count, err := binary.ReadUvarint(graph)
			list := make([]uint64, count)
			for i := range list {
				list[i], err = binary.ReadUvarint(graph)
			}
			must(t, err)
			lists = append(lists, list)
		}
		all := map[[2]uint64]bool{}
		for from, list := range lists {
			for _, to := range list {
				if to < uint64(len(keys)) {
					all[[2]uint64{keys[from], keys[to]}] = true
				}
			}
		}
		return all
	}
	original, restored, kept := links(volume), links(copied), 0
	for link := range original {
		if restored[link] {
			kept++
		}
	}
	t.Logf("%d of %d links are kept", kept, len(original))
	return float64(kept) / float64(len(original))
}

// damageGraph changes a byte in the store that only the graph of a snapshot needs.
func damageGraph(t *testing.T, in *store, secret []string, snapshot string) {
	t.Helper()
	output := func(arguments ...string) []byte {
		command := exec.CommandContext(t.Context(), restic(t), arguments...)
		command.Env = append(command.Environ(), secret...)
		text, err := command.Output()
		must(t, err)
		return text
	}
	var tree struct{ Nodes []struct{ Content []string } }
	must(t, json.Unmarshal(output("cat", "tree", snapshot+":/"+hnsw.GraphsFolder), &tree))
	type blob struct {
		ID     string
		Offset int
	}
	for file := range strings.FieldsSeq(string(output("list", "index"))) {
		var index struct {
			Packs []struct {
				ID    string
				Blobs []blob
			}
		}
		must(t, json.Unmarshal(output("cat", "index", file), &index))
		for _, pack := range index.Packs {
			if i := slices.IndexFunc(pack.Blobs, func(b blob) bool { return b.ID == tree.Nodes[0].Content[0] }); i >= 0 {
				path := filepath.Join(in.folder, "buckets", "backups", "demo", "data", pack.ID[:2], pack.ID)
				data, err := os.ReadFile(path)
				must(t, err)
				data[pack.Blobs[i].Offset+100] ^= 1
				must(t, os.WriteFile(path, data, 0o600))
				return
			}
		}
	}
	t.Fatal("no pack has the graph")
}
