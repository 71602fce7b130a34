package agent

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestWatchReportsStall runs the two programs, of which the second ends to report a changed status.
func TestWatchReportsStall(t *testing.T) {
	skip.Below(t, level.All)
	withEachProduct(t, level.All, func(t *testing.T, version string) {
		folder, message := t.TempDir(), filepath.Join(t.TempDir(), "message")
		must(t, os.WriteFile(message, nil, 0o600)) // The kubelet creates it.
		prepare(t, folder, version)
		running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
		chroma := client.New(running.URL)
		docs, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "docs"})
		must(t, err)
		add(t, chroma, docs.ID, 0, 1)
		if chroma.Update(t.Context(), docs.ID, client.Records{IDs: []string{"0"}, Metadatas: []map[string]any{{"chroma:document": 7}}}) == nil {
			t.Fatal("want a write that the server cannot apply")
		}
		pod := []string{"--socket=" + socketOf(folder), "--termination-log=" + message, "--relayed=" + message + ".json"}
		background(t, append([]string{"watch", "--folder=" + folder, "--server=" + running.URL, "--address=127.0.0.1:0", "--backups=127.0.0.1:0"}, pod...)...)
		command := agent(t, append([]string{"report"}, pod...)...)
		defer time.AfterFunc(2*time.Minute, func() { command.Process.Kill() }).Stop()
		output, _ := command.CombinedOutput()
		got := v1alpha1.VolumeStatus{}
		if text, err := os.ReadFile(message); err != nil || json.Unmarshal(text, &got) != nil {
			t.Fatalf("cannot read the status %s: %v:\n%s", text, err, output)
		}
		if diff := cmp.Diff([]any{v1alpha1.VolumeServerStalled, []string{"docs"}, true}, []any{got.State, got.Collections, got.Restart}); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}
