package agent

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestServerGetsHardLimitOfOpenFiles(t *testing.T) {
	skip.Below(t, level.All)
	const collections, soft, hard = 270, 1024, 4096
	// Node raises its own limit, which the program in Chroma's image does not. So the test lowers it after the start.
	start := func(folder string) *server.Server {
		running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
		must(t, unix.Prlimit(running.PID(), unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: soft, Max: hard}, nil))
		return running
	}
	limitOf := func(running *server.Server) uint64 {
		limit := unix.Rlimit{}
		must(t, unix.Prlimit(running.PID(), unix.RLIMIT_NOFILE, nil, &limit))
		return limit.Cur
	}
	awaitLimit := func(running *server.Server) {
		t.Helper()
		for deadline := time.Now().Add(20 * time.Second); limitOf(running) != hard; time.Sleep(20 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Errorf("want a limit of %d, got %d", hard, limitOf(running))
				return
			}
		}
	}
	folder, message := t.TempDir(), filepath.Join(t.TempDir(), "message")
	must(t, os.WriteFile(message, nil, 0o600))
	prepare(t, folder, version)
	other, running := start(t.TempDir()), start(folder)
	url, stop := watch(t, folder, "--server="+running.URL, "--termination-log="+message, "--relayed="+message+".last")
	awaitLimit(running)
	must(t, running.Kill())
	running = start(folder) // The kubelet restarts only the container of the server.
	awaitLimit(running)

	chroma := client.New(running.URL)
	for i := range collections {
		collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: fmt.Sprint("user-", i)})
		if err == nil {
			err = chroma.Add(t.Context(), collection.ID, documents("text", 0, 1))
		}
		if err != nil {
			t.Fatalf("collection %d: %v", i, err)
		}
	}
	probe := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 10 * time.Second}
	must(t, client.NewVia(running.URL, probe).Heartbeat(t.Context()))
	open, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", running.PID()))
	if most := int(sizing.OpenFiles(collections)); err != nil || len(open) <= soft || len(open) > most {
		t.Errorf("want %d to %d open files, got %d: %v", soft, most, len(open), err)
	}
	if got := describe(t, url).OpenFilesLimit; got != hard {
		t.Errorf("want a report of the limit %d, got %d", hard, got)
	}
	if got := limitOf(other); got != soft {
		t.Errorf("the server of another volume: want an unchanged limit, got %d", got)
	}
	server.StopClean(t, running)
	stop()
}
