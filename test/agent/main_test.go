// Package agent tests the built agent as Kubernetes runs it, with real servers and the real restic.
package agent

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// variableAgent passes the built agent to a test that runs again in a network of its own.
const variableAgent = "TEST_AGENT"

// built is the folder of the agent.
var built string

func TestMain(m *testing.M) {
	var err error
	built, err = os.MkdirTemp("", "agent-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(built)
	m.Run()
}

var buildAgent = sync.OnceValues(func() (string, error) {
	if path := os.Getenv(variableAgent); path != "" {
		return path, nil
	}
	info, _ := debug.ReadBuildInfo()
	race := slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
	path := filepath.Join(built, "agent")
	build := exec.CommandContext(context.Background(), "go", "build", "-race="+strconv.FormatBool(race),
		"-buildvcs=false", "-ldflags=-s -w", "-o", path, "../../agent")
	if output, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build the agent: %w: %s", err, output)
	}
	return path, program.DependOn("../..", "agent", "apis", "internal", "go.mod")
})

func agent(t testing.TB, arguments ...string) *exec.Cmd {
	t.Helper()
	skip.Below(t, level.Quick)
	path, err := buildAgent()
	if err != nil {
		t.Fatal(err)
	}
	// The defaults are for a container of its own. Other users can have files there, and the tests can run in a Pod.
	temporary := t.TempDir()
	if name := arguments[0]; name == "watch" || name == "prepare" {
		own := []string{name, "--termination-log=" + filepath.Join(temporary, "none"), "--relayed=" + filepath.Join(temporary, "relayed")}
		if name == "watch" {
			own = append(own, "--proxy=127.0.0.1:0", "--socket="+socketOf(temporary))
		}
		arguments = slices.Concat(own, arguments[1:])
	}
	command := exec.CommandContext(t.Context(), path, arguments...)
	// With -race, the agent has the race detector too. Its exit code would not show a race, because tests kill it or expect a failure.
	races := filepath.Join(temporary, "race")
	command.Env = append(os.Environ(), "TMPDIR="+temporary, `GORACE=atexit_sleep_ms=0 log_path="`+races+`"`)
	t.Cleanup(func() {
		if command.Process == nil {
			return
		}
		if text, err := os.ReadFile(races + "." + strconv.Itoa(command.Process.Pid)); err == nil {
			t.Errorf("the agent has a data race:\n%s", text)
		}
	})
	return command
}

// socketOf the agent whose files are in a folder. An abstract socket has no file, and its name must be short.
func socketOf(folder string) string { return fmt.Sprintf("@%x", sha256.Sum256([]byte(folder))) }
