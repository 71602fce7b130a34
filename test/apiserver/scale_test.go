//go:build tools

package apiserver

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// fill the server with Chromas that have this status, which can be nil.
func (s *server) fill(t testing.TB, count int, status any) {
	t.Helper()
	var group sync.WaitGroup
	const workers = 16
	for worker := range workers {
		group.Go(func() {
			for i := worker; i < count; i += workers {
				one := chroma(fmt.Sprintf("chroma-%05d", i), nil)
				s.create(t, one)
				if status != nil {
					s.status(t, one, status)
				}
			}
		})
	}
	group.Wait()
}

// TestTableIsPaged lists more than two pages, each once.
func TestTableIsPaged(t *testing.T) {
	t.Parallel()
	const count = 1100
	s := start(t)
	s.fill(t, count, nil)
	var list v1.StatusList
	got := s.run(t, "status", "-A", "-o", "json")
	if err := json.Unmarshal([]byte(got.Out), &list); err != nil {
		t.Fatal(err, got.Err)
	}
	names := map[string]bool{}
	for _, item := range list.Items {
		names[item.Name] = true
	}
	if len(list.Items) != count || len(names) != count {
		t.Errorf("want %d names, each once, got %d items with %d names", count, len(list.Items), len(names))
	}
}

// BenchmarkScale measures the commands with 5,000 Chromas, or with PLUGIN_SCALE: make bench BENCH=plugin.
func BenchmarkScale(b *testing.B) {
	count, err := strconv.Atoi(cmp.Or(os.Getenv("PLUGIN_SCALE"), "5000"))
	if err != nil {
		b.Fatalf("PLUGIN_SCALE must be a number of Chromas: %v", err)
	}
	plugin := filepath.Join(b.TempDir(), "kubectl-chroma")
	build := exec.CommandContext(b.Context(), "go", "build", "-o", plugin, "../../plugin")
	if out, err := build.CombinedOutput(); err != nil {
		b.Fatalf("cannot build the plugin: %v: %s", err, out)
	}
	s := start(b)
	s.fill(b, count, status(b))
	for _, args := range [][]string{{"status", "-A"}, {"status", "-A", "-o", "json"}, {"status", "chroma-00000", "-n", namespace}, {"version", "--client"}} {
		b.Run(strings.Join(args, " "), func(b *testing.B) {
			for b.Loop() {
				command := exec.CommandContext(b.Context(), plugin, append(args, "--kubeconfig", s.kubeconfig)...)
				took, memory, lines := measure(b, command)
				b.Logf("%s, %s of CPU, %s resident, %d lines", took.Round(time.Millisecond),
					(command.ProcessState.UserTime() + command.ProcessState.SystemTime()).Round(time.Millisecond), memory, lines)
			}
		})
	}
}

// measure a command. What wait4 says of its memory is that of this process, from which it was forked, so the kernel is
// asked while it runs.
func measure(t testing.TB, command *exec.Cmd) (took time.Duration, memory string, lines int) {
	t.Helper()
	var out bytes.Buffer
	command.Stdout = &out
	begun := time.Now()
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	for {
		select {
		case err := <-ended:
			if command.ProcessState.ExitCode() == int(exit.Error) {
				t.Fatalf("cannot run %v: %v", command.Args, err)
			}
			return time.Since(begun), memory, strings.Count(out.String(), "\n")
		case <-time.After(time.Millisecond):
			state, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", command.Process.Pid))
			if _, peak, found := strings.Cut(string(state), "VmHWM:"); found {
				peak, _, _ = strings.Cut(peak, "\n")
				memory = strings.TrimSpace(peak)
			}
		}
	}
}
