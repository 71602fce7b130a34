//go:build e2e && linux

package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// TestDistributedServersLoseWorkers runs the guide's manifest with a private authority. Each worker loses its power in
// turn, and nobody helps. First it is the one without the sysdb.
func TestDistributedServersLoseWorkers(t *testing.T) {
	requireChromaImages(t)
	s := newScene(t, 0)
	in := &installation{scene: s, owner: s, stopPostgres: s.startPostgres(), stopStore: s.startStore()}
	s.addWorkers()
	s.createBackupSecret()
	demo := in.prepare(nil)
	backedUp("0 3 1 1 *")(section(demo, "spec"))
	in.followGuide(section(demo, "spec", "distributed"))
	in.requireTLS(section(demo, "spec", "distributed"))
	in.apply(demo)
	in.waitSettled(5 * time.Minute)
	in.wantRouting(map[string]bool{"default": false, "sysdb-serviceaccount": true})

	writers := make([]*collectionWriter, 6) // Each log and each query service gets some collections.
	for i := range writers {
		writers[i] = &collectionWriter{collection: in.collection(fmt.Sprint("books-", i)), acknowledged: sets.New[string]()}
	}
	workers := cluster.Workers()
	if s.kubectl("get", "pods", "-l", "app=sysdb", "-o", "jsonpath={.items[0].spec.nodeName}") == workers[0] {
		slices.Reverse(workers)
	}
	for _, worker := range workers {
		in.loseWorker(worker, writers)
		s.powerOn(worker)
		in.waitRecovered()
	}
	in.wantAcknowledged(writers)

	in.must(in.admin().Call(t.Context(), http.MethodPost, "/tenants", map[string]string{"name": "acme"}, nil))
	in.must(in.admin().Call(t.Context(), http.MethodPost, "/tenants/acme/databases", map[string]any{"name": "shop"}, nil))
	_, err := in.admin().In("acme", "shop").CreateCollection(t.Context(), client.Collection{Name: "own"})
	in.must(err)
	in.chromaCommand(fine, "backup", "create", "demo", "--wait")
	in.says(in.waitCondition("demo", "BackupReady", "True", "BackupSucceeded"), "7 collections")
	for _, writer := range writers {
		in.must(in.add(in.admin(), writer.collection, ""))
	}
	for _, writer := range writers {
		in.waitIndexed(writer.collection)
	}
}

func section(object map[string]any, path ...string) map[string]any {
	for _, key := range path {
		object = object[key].(map[string]any)
	}
	return object
}

// followGuide copies the components from the manifest in docs/guides/distributed.md.
func (in *installation) followGuide(spec map[string]any) {
	page, err := os.ReadFile(filepath.Join(in.root, "docs", "guides", "distributed.md"))
	in.must(err)
	var guide map[string]any
	in.must(yaml.Unmarshal([]byte(strings.TrimPrefix(strings.Split(string(page), "```")[1], "yaml")), &guide))
	guide = section(guide, "spec", "distributed")
	for name := range guide {
		if component, ok := spec[name].(map[string]any); ok && component["resources"] != nil {
			maps.Copy(component, section(guide, name))
		}
	}
}

func (in *installation) waitRecovered() {
	in.waitState("all components", 4*time.Minute, func() (string, bool) {
		object, err := in.get(in.Context(), kindChroma, in.namespace, "demo")
		if err != nil {
			return err.Error(), false
		}
		_, reason, message := conditionOf(object, "ServerReady")
		return message, reason == "ComponentsReady"
	})
}

// A collectionWriter adds records to one collection, and reads it.
type collectionWriter struct {
	collection   string
	acknowledged sets.Set[string]
	// failed is when the last failed request began, and recovered is when the next one succeeded.
	failed, recovered time.Time
	err               error
}

func (w *collectionWriter) run(ctx context.Context, via *client.Client, until time.Time) {
	for ; time.Now().Before(until); time.Sleep(2 * time.Second) {
		id, began := rand.Text(), time.Now()
		record := map[string]any{"ids": []string{id}, "embeddings": [][]float32{embedding(len(w.acknowledged))}}
		err := via.Call(ctx, http.MethodPost, recordsPath(w.collection, "add"), record, nil)
		if err == nil {
			w.acknowledged.Insert(id)
			_, err = via.Count(ctx, w.collection)
		}
		if err != nil {
			w.failed, w.err = began, err
		} else if w.recovered.Before(w.failed) {
			w.recovered = time.Now()
		}
	}
}

// loseWorker cuts the power during writes. After two minutes, no request may fail any more.
func (in *installation) loseWorker(worker string, writers []*collectionWriter) {
	const before, limit, after = 10 * time.Second, 2 * time.Minute, 15 * time.Second
	via := client.NewVia("http://"+in.addressOf("rust-frontend-service")+":8000", &http.Client{
		Transport: &http.Transport{DialContext: in.node.DialContext, DisableKeepAlives: true}, Timeout: 10 * time.Second,
	})
	var group sync.WaitGroup
	cut := time.Now().Add(before)
	for _, writer := range writers {
		writer.failed, writer.recovered, writer.err = cut, cut, nil
		group.Go(func() { writer.run(in.Context(), via, cut.Add(limit+after)) })
	}
	time.Sleep(before)
	in.must(in.node.CutPower(in.Context(), worker))
	group.Wait()
	var longest time.Duration
	for _, writer := range writers {
		longest = max(longest, writer.recovered.Sub(cut))
		if writer.recovered.Before(writer.failed) || writer.recovered.Sub(cut) > limit {
			in.Errorf("without %s, a request fails after %s: %v", worker, writer.failed.Sub(cut), writer.err)
		}
	}
	in.logf("%s: without %s, all requests work after %.0f s", in.Name(), worker, longest.Seconds())
	in.wantAcknowledged(writers)
}

func (in *installation) wantAcknowledged(writers []*collectionWriter) {
	in.Helper()
	for _, writer := range writers {
		stored, err := in.admin().Get(in.Context(), writer.collection, client.Selection{})
		in.must(err)
		if lost := writer.acknowledged.Difference(sets.New(stored.IDs...)); len(lost) > 0 || len(stored.IDs) == 0 {
			in.Errorf("%d of %d acknowledged writes are lost", len(lost), len(writer.acknowledged))
		}
	}
}
