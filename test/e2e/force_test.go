//go:build e2e && linux

package e2e

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestForceDeletedPod keeps the old server running until the new Pod waits for it.
func TestForceDeletedPod(t *testing.T) {
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "the test pauses a process, which it does only on its own node")
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	old, server := s.pod("demo"), s.server("demo")
	books, err := server.CreateCollection(t.Context(), client.Collection{Name: "late"})
	if err != nil {
		t.Fatal(err)
	}

	resume := s.pauseShim(old) // Otherwise the kubelet kills the old server after about two seconds.
	defer resume()
	s.kubectl("delete", "pod", old.Name, "--force", "--grace-period=0", "--wait=false")
	s.wait("the new Pod waits for the old server", patience, func() (string, bool) {
		log, _ := s.tryKubectl("logs", chroma.PodName("demo"), "-c", "prepare") // At first, there is no such container.
		return log, strings.Contains(log, "Waiting until no other program uses the volume")
	})
	address := "http://" + net.JoinHostPort(old.Status.PodIP, "8000")
	oldServer := client.NewVia(address, &http.Client{Transport: s.node.Transport(), Timeout: patience})
	s.must(oldServer.Add(t.Context(), books.ID, client.Records{IDs: []string{"last"}, Embeddings: [][]float32{{1, 2, 3}}}))
	if phase := s.pod("demo").Status.Phase; phase != corev1.PodPending {
		t.Errorf("want a pending Pod beside the old server, got the phase %s", phase)
	}

	resume()
	s.waitReady("demo", "1.5.9")
	s.verify("demo")
	if count, err := server.Count(t.Context(), books.ID); err != nil || count != 1 {
		t.Errorf("want the last write of the old server, got %d records: %v", count, err)
	}
}

// pauseShim pauses the process through which containerd controls the containers of a Pod. They keep running, and get
// no signal from the kubelet.
func (s *scene) pauseShim(pod *corev1.Pod) (resume func()) {
	s.Helper()
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, process := range processes {
		groups, _ := os.ReadFile(process + "/cgroup")
		status, _ := os.ReadFile(process + "/status")
		_, rest, _ := strings.Cut(string(status), "\nPPid:")
		var parent int
		if _, err := fmt.Sscan(rest, &parent); err != nil || !strings.Contains(string(groups), string(pod.UID)) {
			continue
		}
		name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", parent))
		if strings.HasPrefix(string(name), "containerd-shim") {
			s.must(syscall.Kill(parent, syscall.SIGSTOP))
			return sync.OnceFunc(func() { s.must(syscall.Kill(parent, syscall.SIGCONT)) })
		}
	}
	s.Fatalf("cannot find the shim of the Pod %s", pod.Name)
	return nil
}
