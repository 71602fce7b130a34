//go:build e2e && linux

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestNodeDiskFills has the shortest manifest on a folder of a Node's small disk, as with local-path. The kubelet has its default threshold.
func TestNodeDiskFills(t *testing.T) {
	s := newScene(t, 0)
	if s.node == nil {
		skip.CannotRunf(t, "the test adds a Node, which it does only to its own cluster")
	}
	worker := cluster.Workers()[0]
	disk := filepath.Join(s.node.Folder(), worker, "kubelet")
	s.inside("", "sh", "-ec", sizeDisk+`; mkdir -m 777 "$0/folder"; `+leaveFree(45), disk, fmt.Sprint(1<<30))
	s.Cleanup(func() {
		_ = s.node.Inside(context.Background(), "sh", "-c", `umount -l "$0"; rm "$0.xfs"`, disk).Run() // The next worker gets the large disk again.
	})
	s.addWorkers()
	s.makeClass(s.namespace, "10Gi", 0)
	s.createVolume(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "PersistentVolume", "metadata": map[string]any{"name": s.unique},
		"spec": map[string]any{
			"capacity": map[string]any{"storage": "10Gi"}, "accessModes": []any{"ReadWriteOnce"}, "storageClassName": s.namespace,
			"hostPath": map[string]any{"path": filepath.Join(disk, "folder")},
		},
	}})
	s.kubectl("cordon", cluster.Workers()[1])
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["storage"] = map[string]any{"size": "10Gi", "storageClass": s.namespace}
	}))
	s.waitReady("demo", "1.5.9")
	first, server := s.pod("demo").UID, s.server("demo")
	collection, err := server.CreateCollection(t.Context(), client.Collection{
		Name: "books", Configuration: []byte(`{"hnsw": {"max_neighbors": 4, "ef_construction": 8}}`),
	})
	s.must(err)
	batches, plan := 0, importPlan{records: 60, dimension: 3072}
	s.wait("a full volume", 5*time.Minute, func() (string, bool) {
		err := server.Add(t.Context(), collection.ID, plan.batch(batches))
		if err == nil {
			batches++
		}
		return fmt.Sprintf("%.100v", err), err != nil && strings.Contains(s.kubectl("get", "chroma/demo", "-o=jsonpath={..reason}"), string(finding.VolumeFull))
	})
	s.logf("after %d batches: %s", batches, s.inside("", "df", "-h", disk))
	s.says(s.shown(fine, "status", "demo"), "the Node's own disk", "Make room on the disk")
	time.Sleep(25 * time.Second) // The kubelet looks every ten seconds.
	if pressure := s.kubectl("get", "node", worker, "-o", `jsonpath={.status.conditions[?(@.type=="DiskPressure")].status}`); pressure != "False" {
		t.Errorf("want no DiskPressure, got %q", pressure)
	}
	s.must(server.Delete(t.Context(), collection.ID, client.Selection{IDs: plan.batch(0).IDs[:10]}))
	s.inside("", "rm", filepath.Join(disk, "filler"))
	s.waitCondition("demo", string(finding.CapacityAvailable), "True", string(finding.EnoughCapacity))
	s.must(server.Add(t.Context(), collection.ID, plan.batch(batches)))
	if count, err := server.Count(t.Context(), collection.ID); count != (batches+1)*plan.records-10 || s.pod("demo").UID != first {
		t.Errorf("want the first Pod, with %d batches less ten records, got %d records: %v", batches+1, count, err)
	}
}
