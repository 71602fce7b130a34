//go:build e2e && linux

package e2e

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// pastProxy reaches the server as a program in its Pod does, so that no proxy refuses a harmful request.
func (s *scene) pastProxy(name string) *client.Client {
	pid := s.processWith(string(s.pod(name).UID), "watch").PID
	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		return cluster.DialBeside(ctx, pid, address)
	}
	return client.NewVia("http://127.0.0.1:8002", &http.Client{Transport: &http.Transport{DialContext: dial}})
}

// TestStalledServerRecovers after an entry that Chroma cannot apply.
func TestStalledServerRecovers(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "the test enters the network of a Pod, which it does only on its own node")
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	server, stalled := s.server("demo"), s.pod("demo").UID
	collection, err := server.Collection(s.Context(), "books")
	if err != nil {
		t.Fatal(err)
	}
	var acknowledged []string
	for i := range records {
		acknowledged = append(acknowledged, fmt.Sprintf("id-%d", i))
	}
	bad := client.Records{IDs: []string{"id-0"}, Metadatas: []map[string]any{{"chroma:document": 7}}}
	t.Logf("the answer to the update: %v", s.pastProxy("demo").Update(s.Context(), collection.ID, bad))

	next := records
	took := s.wait("a write to the next server", 5*time.Minute, func() (string, bool) {
		pod, one := s.pod("demo"), client.Records{IDs: []string{fmt.Sprintf("id-%d", next)}, Embeddings: [][]float32{embedding(next)}}
		next++
		if err := server.Add(s.Context(), collection.ID, one); err != nil {
			return "writes fail", false
		}
		acknowledged = append(acknowledged, one.IDs...)
		return "the first Pod", pod != nil && pod.UID != stalled
	})
	t.Logf("writes work again after %s", took)

	repaired := s.pod("demo").UID
	message := s.waitCondition("demo", "DataIntact", "True", "Intact")
	if volume := s.chroma("demo").Status.Volume; volume.Message == "" || !strings.Contains(message, volume.Message) {
		t.Errorf("want a condition that says what the agent repaired, got %q for %+v", message, volume)
	}
	// A write that failed can be in the log all the same, so the server can have more records.
	got, err := server.Get(s.Context(), collection.ID, client.Selection{IDs: acknowledged})
	if diff := cmp.Diff(acknowledged, got.IDs, cmpopts.SortSlices(strings.Compare)); err != nil || diff != "" {
		t.Errorf("acknowledged records: %v, -want, +got:\n%s", err, diff)
	}
	if pod := s.pod("demo"); pod == nil || pod.UID != repaired || pod.DeletionTimestamp != nil {
		t.Error("the server was restarted a second time")
	}
}

// TestKilledServerRecovers from an index that it has not finished. The kubelet alone would restart the server on that index for ever.
func TestKilledServerRecovers(t *testing.T) {
	overlap(t)
	s := newIndexed(t, 1)
	server, killed := s.server("demo"), s.pod("demo").UID
	collection, err := server.Collection(s.Context(), "books")
	if err != nil {
		t.Fatal(err)
	}
	links, err := filepath.Glob(filepath.Join(s.folderOf("demo"), "*", "link_lists.bin"))
	if err != nil || len(links) != 1 {
		t.Fatalf("want one index, got %v, %v", links, err)
	}
	if err := os.Truncate(links[0], 0); err != nil {
		t.Fatal(err)
	}
	if !killInPod(string(killed), "dumb-init\x00") {
		t.Fatal("the server does not run")
	}
	took := s.wait("a search in the next Pod", 3*time.Minute, func() (string, bool) {
		pod := s.pod("demo")
		if _, err := server.Query(s.Context(), collection.ID, client.Query{Embeddings: [][]float32{embedding(0)}, Results: 1}); err != nil {
			return "searches fail", false
		}
		return "the first Pod", pod != nil && pod.UID != killed
	})
	t.Logf("searches work again after %s", took)
	s.waitCondition("demo", "DataIntact", "True", "IndexRebuilt")
	s.finds("demo", 1500)
}
