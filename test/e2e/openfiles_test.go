//go:build e2e && linux

package e2e

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"syscall"

	"github.com/prometheus/procfs"
)

// raisesOpenFiles checks that the agent raises the server's limit, and that Linux hides the agent from the server.
// The server of the tests runs in Node, which raises its own limit. So the test lowers it.
func (s *scene) raisesOpenFiles(name string) {
	s.Helper()
	const lowered = 512
	pod := string(s.pod(name).UID)
	if owner := s.ownerOfProcess(s.processWith(pod, "watch")); owner.Uid != 0 {
		s.Errorf("want the agent's process hidden from its own user, but its files belong to %d", owner.Uid)
	}
	server := s.processWith(pod, "/usr/local/bin/chroma")
	lower := exec.CommandContext(s.Context(), "prlimit", "-p", strconv.Itoa(server.PID), fmt.Sprintf("-n%d:", lowered))
	lower.SysProcAttr = &syscall.SysProcAttr{Credential: s.ownerOfProcess(server)}
	if output, err := lower.CombinedOutput(); err != nil {
		s.Fatalf("cannot lower the limit: %v: %s", err, output)
	}
	s.wait("limit of open files raised", patience, func() (string, bool) {
		limits, err := server.Limits()
		return fmt.Sprint(limits.OpenFiles, err), limits.OpenFiles > lowered
	})
}

// processWith returns the process in a Pod that has an argument.
func (s *scene) processWith(pod, argument string) procfs.Proc {
	s.Helper()
	return s.processesWith(pod, argument)[0]
}

func (s *scene) processesWith(pod, argument string) []procfs.Proc {
	s.Helper()
	all, err := procfs.AllProcs()
	all = slices.DeleteFunc(all, func(process procfs.Proc) bool {
		words, _ := process.CmdLine()
		groups, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", process.PID))
		return !slices.Contains(words, argument) || !bytes.Contains(groups, []byte(pod))
	})
	if len(all) == 0 {
		s.Fatalf("no process of the Pod has the argument %s: %v", argument, err)
	}
	return all
}

func (s *scene) ownerOfProcess(process procfs.Proc) *syscall.Credential {
	s.Helper()
	file := syscall.Stat_t{}
	if err := syscall.Stat(fmt.Sprintf("/proc/%d/mem", process.PID), &file); err != nil {
		s.Fatal(err)
	}
	return &syscall.Credential{Uid: file.Uid, Gid: file.Gid}
}
