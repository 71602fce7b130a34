//go:build e2e && linux && bench

package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/test/support/bulk"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestMeasureBackup prints how long a backup of 1 GB and its restore take in Pods with the default limits. It sets no limit for the times.
func TestMeasureBackup(t *testing.T) {
	if world.node == nil {
		skip.CannotRunf(t, "make bench-backup runs this measurement on its own node")
	}
	s := newScene(t, 2)
	s.startStore()
	s.createBackupSecret()
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["storage"] = map[string]any{"size": "10Gi"}
		spec["backup"] = map[string]any{"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"}}
	}))
	s.waitReady("demo", "1.5.9")
	s.wait("Service", patience, func() (string, bool) {
		_, err := s.server("demo").Collections(t.Context())
		return fmt.Sprint(err), err == nil
	})
	collection, err := bulk.Collection(t.Context(), s.server("demo"), s.folderOf("demo"), "bulk", bulk.Gigabyte)
	if err != nil {
		t.Fatal(err)
	}
	s.chromaCommand(0, "backup", "list") // The first command builds the plugin.
	s.inside("", "sync")                 // The disk must not write the setup during the backup.
	s.waitCondition("demo", "BackupReady", "Unknown", "BackupPending")

	for _, backup := range []string{"first backup, which creates the repository", "second backup, of the same data"} {
		began := time.Now()
		output := s.chromaCommand(0, "backup", "create", "demo", "--wait", "--timeout=10m")
		s.logf("RESULT %s: %.1f s\n%s", backup, time.Since(began).Seconds(), output)
	}
	s.waitCondition("demo", "BackupReady", "True", "BackupSucceeded")
	if saved := s.chroma("demo").Status.Backup; saved.Size < 1e9 || saved.Records != bulk.Gigabyte {
		t.Fatalf("want a backup of 1 GB with %d records, got %+v", bulk.Gigabyte, saved)
	}

	began := time.Now()
	s.chromaCommand(0, "restore", "latest", "--of=demo", "--as=copy")
	s.wait("first search", 30*time.Minute, func() (string, bool) {
		time.Sleep(time.Second) // The restore needs the CPUs.
		found, err := s.server("copy").Query(t.Context(), collection, client.Query{Embeddings: [][]float32{bulk.Vector(0)}, Results: 1})
		return fmt.Sprint(found.IDs, err), err == nil && len(found.IDs) == 1 && len(found.IDs[0]) == 1
	})
	s.logf("RESULT restore, until the first search answers: %.1f s", time.Since(began).Seconds())
	for _, container := range s.pod("copy").Status.InitContainerStatuses {
		if ended := container.State.Terminated; ended != nil && slices.Contains([]string{objects.Restore, objects.Prepare}, container.Name) {
			s.logf("RESULT of it in the container %s: %s", container.Name, ended.FinishedAt.Sub(ended.StartedAt.Time))
		}
	}
}
