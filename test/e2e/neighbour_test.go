//go:build e2e && linux

package e2e

import (
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestNeighbourFillsDisk of a Chroma with the shortest manifest. The proxy often sees a full disk before the server
// does, so the server then gets errors that only a restart ends.
func TestNeighbourFillsDisk(t *testing.T) {
	overlap(t)
	s := newScene(t, 0)
	if s.node == nil {
		skip.CannotRunf(t, "the test fills a disk, which it does only on its own node")
	}
	s.makeClass(s.namespace, "10Gi", 0)
	s.provideDisks()
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["storage"] = map[string]any{"size": "200Mi", "storageClass": s.namespace}
	}))
	s.waitReady("demo", "1.5.9")
	server, folder := s.server("demo"), s.folderOf("demo")
	collection, err := server.CreateCollection(t.Context(), client.Collection{Name: "books"})
	s.must(err)
	var acknowledged []string
	next := 0
	writeUntil := func(what, answer string) {
		t.Helper()
		s.wait(what, 3*time.Minute, func() (string, bool) {
			batch := client.Records{}
			for range 50 {
				next++
				batch.IDs, batch.Embeddings = append(batch.IDs, fmt.Sprint("id-", next)), append(batch.Embeddings, embedding(next))
			}
			err := server.Upsert(t.Context(), collection.ID, batch)
			if err == nil {
				acknowledged = append(acknowledged, batch.IDs...)
			}
			return fmt.Sprintf("%.150v", err), strings.Contains(fmt.Sprint(err), answer)
		})
	}
	const success = "<nil>"
	writeUntil("a first write", success)

	// The neighbour also takes the space that the agent frees.
	free := s.start("sh", "-c", `while :; do cat /dev/zero >>"$0/neighbour" 2>/dev/null; sleep 0.1; done`, folder)
	writeUntil("a refusal", "is full")
	s.waitCondition("demo", string(finding.DataIntact), "False", string(finding.WritesRefused))
	s.says(s.shown(fine, "status", "demo"), "Failed", "The disk is full") // The server still answers reads.
	s.says(s.shown(unhealthy, "check", "demo"), "The disk is full")
	free()
	s.inside("", "rm", folder+"/neighbour")
	writeUntil("a write after the disk has room", success)

	broken := s.pod("demo").UID
	// Root can lack the capability to change the limits of another user.
	user := s.ownerOfProcess(s.processWith(string(broken), "run"))
	limit := func(bytes string) {
		for _, argument := range []string{"run", objects.Watch} {
			for _, process := range s.processesWith(string(broken), argument) {
				command := exec.CommandContext(t.Context(), "prlimit", fmt.Sprint("--pid=", process.PID), "--fsize="+bytes+":")
				command.SysProcAttr = &syscall.SysProcAttr{Credential: user}
				s.must(command.Run())
			}
		}
	}
	limit("0")
	writeUntil("a refusal after an error", "has failed to write")
	time.Sleep(time.Second)
	limit("unlimited")
	writeUntil("a write after the restart", success)
	if s.pod("demo").UID == broken {
		t.Error("want a new Pod")
	}
	s.waitReady("demo", "1.5.9")
	got, err := server.Get(t.Context(), collection.ID, client.Selection{IDs: acknowledged})
	if diff := cmp.Diff(acknowledged, got.IDs, cmpopts.SortSlices(strings.Compare)); err != nil || diff != "" {
		t.Errorf("acknowledged records: %v, -want, +got:\n%s", err, diff)
	}
}
