package agent

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestWatchSyncsOnlyUnusedIndexes(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for name, staysOpen := range map[string]bool{"Unused": false, "StillOpen": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder, message := t.TempDir(), filepath.Join(t.TempDir(), "message")
			must(t, os.WriteFile(message, nil, 0o600))
			prepare(t, folder, version)
			running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
			url, stop := watch(t, folder, "--server="+running.URL, "--termination-log="+message, "--relayed="+message+".last")
			chroma := client.New(running.URL)
			collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
			must(t, err, chroma.Add(t.Context(), collection.ID, documents("text", 0, 1)))
			seesServer := func() bool {
				connection, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", strings.TrimPrefix(url, "http://"))
				return err == nil && connection.Close() == nil && describe(t, url).OpenFilesLimit != 0
			}
			for deadline := time.Now().Add(time.Minute); !seesServer(); time.Sleep(50 * time.Millisecond) {
				if time.Now().After(deadline) {
					t.Fatal("the agent does not see the server")
				}
			}
			if staysOpen {
				headers, err := filepath.Glob(filepath.Join(folder, "*", "header.bin"))
				must(t, err)
				file, err := os.Open(headers[0])
				must(t, err)
				defer file.Close()
			}
			server.StopClean(t, running)
			stop()
			noted, err := state.Read(folder)
			must(t, err)
			if diff := cmp.Diff(!staysOpen, noted.Synced != ""); diff != "" {
				t.Errorf("synced: -want, +got:\n%s", diff)
			}
		})
	}
}
