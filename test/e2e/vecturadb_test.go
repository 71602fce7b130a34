//go:build e2e && linux

package e2e

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const vectura = "ghcr.io/vecturadb/vecturadb:" + server.VecturaDB

// TestProductChange goes from Chroma to VecturaDB and back. The data is protected all the way.
func TestProductChange(t *testing.T) {
	s := newScene(t, 2)
	if s.node == nil {
		skip.CannotRunf(t, "the store for the backups runs on the node")
	}
	s.startStore()
	s.createBackupSecret()
	use := func(image string) {
		s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
			spec["image"] = image
			spec["backup"] = map[string]any{"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"}}
		}))
	}
	use(image("1.5.0"))
	s.waitReady("demo", "1.5.0")
	s.write("demo")
	s.add("demo", records, 1500)
	use(vectura)
	s.waitCondition("demo", "UpgradeBlocked", "True", "ProductChangeNotKnown")
	use(image("1.5.9"))
	s.waitReady("demo", "1.5.9")

	use(vectura)
	s.waitVecturaDB("demo")
	s.waitCondition("demo", "DataIntact", "True", "Intact")
	s.finds("demo", 1500)
	if now := s.chroma("demo").Status; now.DataProduct != chroma.ProductVecturaDB || now.DataVersions[chroma.ProductChroma] != "1.5.9" {
		t.Errorf("the record has product %s and versions %v", now.DataProduct, now.DataVersions)
	}
	s.writeSparse("demo")
	s.chromaCommand(0, "check", "demo", "--deep")
	s.cutIndexes("demo")
	s.waitVecturaDB("demo")
	s.waitCondition("demo", "DataIntact", "True", "IndexRebuilt")
	s.finds("demo", 1500)
	s.chromaCommand(0, "backup", "create", "demo", "--wait")
	s.chromaCommand(0, "restore", "latest", "--of=demo", "--name=copy")
	s.waitVecturaDB("copy")
	s.finds("copy", 1500)
	s.findsSparse("copy")

	use(image("1.5.9"))
	s.waitCondition("demo", "UpgradeBlocked", "True", "ProductChange")
	if pod := s.pod("demo"); pod == nil || pod.Spec.Containers[0].Image != vectura {
		t.Fatal("the running server was replaced")
	}
	s.kubectl("annotate", "chroma", "demo", chroma.AnnotationAllowProductChange+"=true")
	s.waitReady("demo", "1.5.9")
	s.waitCondition("demo", "UpgradeBlocked", "False", "ProductChangeAllowed")
	s.waitCondition("demo", "DataIntact", "True", "Intact")
	s.finds("demo", 1500)
	s.chromaCommand(0, "compact", "demo", "--yes")
	s.waitCondition("demo", "Compacted", "True", "CompactErased")
	s.waitReady("demo", "1.5.9")

	use(vectura)
	s.waitVecturaDB("demo")
	s.findsSparse("demo")
}

func (s *scene) waitVecturaDB(name string) {
	s.Helper()
	s.wait(name+" Ready with "+vectura, 2*time.Minute, func() (string, bool) { return s.settled(name, vectura) })
}

// cutIndexes as a power failure can.
func (s *scene) cutIndexes(name string) {
	s.Helper()
	volume := s.folderOf(name)
	s.whileStopped(name, func() {
		written, err := filepath.Glob(filepath.Join(volume, "*", "index_metadata.pickle"))
		if err != nil || len(written) == 0 {
			s.Fatalf("want an index, got %v, %v", written, err)
		}
		for _, file := range written {
			if err := os.Truncate(filepath.Join(filepath.Dir(file), "data_level0.bin"), 1000); err != nil {
				s.Fatal(err)
			}
		}
	})
}

const usualCollections = "/tenants/default_tenant/databases/default_database/collections"

// writeSparse vectors into a collection, and fork it.
func (s *scene) writeSparse(name string) {
	s.Helper()
	server, created := s.server(name), client.Collection{}
	call := func(path, body string, answer any) {
		if err := server.Call(s.Context(), http.MethodPost, usualCollections+path, json.RawMessage(body), answer); err != nil {
			s.Fatal(err)
		}
	}
	call("", `{"name":"words","schema":{"defaults":{},"keys":{"words":{"sparse_vector":{"sparse_vector_index":{"enabled":true,"config":{}}}}}}}`, &created)
	call("/"+created.ID+"/add", `{"ids":["a","b"],"embeddings":[[1,0],[0,1]],"metadatas":[
		{"words":{"#type":"sparse_vector","indices":[1],"values":[1]}},{"words":{"#type":"sparse_vector","indices":[2],"values":[1]}}]}`, nil)
	call("/"+created.ID+"/fork", `{"new_name":"fork"}`, nil)
}

// findsSparse in the collections of writeSparse. It retries, because the API server's proxy notices a new Pod late.
func (s *scene) findsSparse(name string) {
	s.Helper()
	for _, collection := range []string{"words", "fork"} {
		s.wait("sparse vectors of "+name, 20*time.Second, func() (string, bool) {
			var found struct{ IDs [][]string }
			stored, err := s.server(name).Collection(s.Context(), collection)
			if err == nil {
				err = s.server(name).Call(s.Context(), http.MethodPost, usualCollections+"/"+stored.ID+"/search", json.RawMessage(`{"searches":[{"limit":{"limit":1},
					"rank":{"$knn":{"key":"words","limit":1,"query":{"#type":"sparse_vector","indices":[2],"values":[1]}}}}]}`), &found)
			}
			if err != nil {
				return err.Error(), false
			}
			diff := cmp.Diff([][]string{{"b"}}, found.IDs)
			return diff, diff == ""
		})
	}
}
