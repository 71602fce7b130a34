package agent

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestWarningSurvivesSignalsAndErrors(t *testing.T) {
	skip.Below(t, level.All)
	data := t.TempDir()
	running := server.Start(t, server.Require(t, version), server.Options{Volume: data})
	chroma := client.New(running.URL)
	for _, name := range []string{"first", "second"} {
		collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: name})
		must(t, err)
		add(t, chroma, collection.ID, 0, 1000)
		add(t, chroma, collection.ID, 1000, 10)
	}
	server.StopClean(t, running)
	damaged := func(index int) string {
		folder := t.TempDir()
		must(t, os.CopyFS(folder, os.DirFS(data)))
		files, err := filepath.Glob(filepath.Join(folder, "*", "link_lists.bin"))
		must(t, err, os.Truncate(files[index], 100))
		return folder
	}
	wantWarning := func(when, folder string, flags ...string) {
		t.Helper()
		if status, _ := prepare(t, folder, version, flags...); !strings.Contains(status.Message, "can be old or torn") {
			t.Errorf("%s %v: want the warning, got %+v", when, flags, status)
		}
	}
	random := rand.New(rand.NewPCG(1, 1))
	for _, keep := range []string{"--keep-log=true", "--keep-log=false"} {
		folder, began := damaged(0), time.Now()
		wantWarning("undisturbed", folder, keep)
		whole := time.Since(began)
		must(t, os.Mkdir(filepath.Join(folder, state.File+".new"), 0o700))
		wantWarning("after an error", folder, keep)
		for round := range 16 {
			folder, signal := damaged(round/2%2), []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL}[round%2]
			command := agent(t, "prepare", "--folder="+folder, "--pvc=1", "--version=chroma="+version, keep,
				"--termination-log="+os.DevNull)
			delay := time.Duration(random.Int64N(int64(whole)))
			must(t, command.Start())
			time.Sleep(delay)
			must(t, command.Process.Signal(signal))
			_ = command.Wait() // The signal can have ended it.
			wantWarning(fmt.Sprint(signal, " after ", delay), folder, keep)
		}
	}
}
