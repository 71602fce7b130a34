package portable

import (
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestDownStopsOnlyItsSupervisor: a copy of a checkout has the number of the original's supervisor.
func TestDownStopsOnlyItsSupervisor(t *testing.T) {
	for stopped, want := range map[string]string{"Original": "signal: terminated", "Copy": "exit status 0"} {
		t.Run(stopped, func(t *testing.T) {
			checkouts := map[string]string{"Original": newCheckout(t), "Copy": newCheckout(t)}
			program := filepath.Join(checkouts["Original"], ".cache/up/cluster")
			write(t, program, read(t, "/bin/bash"))
			supervisor := exec.CommandContext(t.Context(), program) // It runs until its input ends.
			input, err := supervisor.StdinPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := supervisor.Start(); err != nil {
				t.Fatal(err)
			}
			write(t, filepath.Join(checkouts["Original"], ".cache/cluster/supervisor.pid"), strconv.Itoa(supervisor.Process.Pid))
			run(t, checkouts["Original"], nil, "cp", "-R", ".cache", checkouts["Copy"])

			run(t, checkouts[stopped], []string{"BIN=" + t.TempDir()}, "test/support/up.sh", "down")
			input.Close()
			_ = supervisor.Wait() // The state has the result.
			if diff := cmp.Diff(want, supervisor.ProcessState.String()); diff != "" {
				t.Errorf("the end of the supervisor: -want, +got:\n%s", diff)
			}
		})
	}
}
