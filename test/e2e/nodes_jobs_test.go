//go:build e2e && linux

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

// TestLostNodeOfJobs cuts the power of a Node with a scheduled backup, a copy and a restore.
func TestLostNodeOfJobs(t *testing.T) {
	s := newScene(t, 3)
	stopStore := s.startStore()
	s.createBackupSecret()
	demo := func(schedule string) map[string]any {
		return manifest("demo", "1.5.9", func(spec map[string]any) { evictedSoon(spec); backedUp(schedule)(spec) })
	}
	s.apply(demo("0 3 1 1 *"))
	s.apply(manifest("copied", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.waitReady("copied", "1.5.9")
	s.write("demo")
	s.chromaCommand(fine, "backup", "create", "demo", "--wait")

	s.addWorkers()
	node, other := cluster.Workers()[0], cluster.Workers()[1]
	s.kubectl("cordon", node, other)
	s.apply(demo("* * * * *"))
	s.apply(manifest("restored", "1.5.9", func(spec map[string]any) {
		source := map[string]any{"of": "demo", "repositorySecret": map[string]any{"name": "demo-backup"}}
		spec["storage"] = map[string]any{"size": "1Gi", "source": map[string]any{"backup": source}}
	}))
	output, copied := s.startChromaCommand("copy", "demo", "copied", "--job", "--yes")
	s.waitPodsThat("wait for a Node", 3, func(pod corev1.Pod) bool { return pod.Spec.NodeName == "" })

	// Without the store and the source, all three are still at work when the Node dies.
	stopStore()
	resume := s.pause("demo", "/usr/local/bin/chroma")
	s.kubectl("uncordon", node)
	s.waitPodsThat("work", 3, func(pod corev1.Pod) bool {
		all := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
		return pod.Spec.NodeName == node && len(all) > 0 && all[0].State.Running != nil
	})
	s.must(s.node.CutPower(t.Context(), node))
	resume()
	s.startStore()
	s.kubectl("uncordon", other)

	s.waitNodeLost(kindChroma, "restored", node, untilNodeLost)
	s.says(s.waitCondition("demo", "BackupReady", "False", "NodeLost"), taintCommand(node))
	s.wait("the command that continues the copy", patience, func() (string, bool) {
		return output(), strings.Contains(output(), taintCommand(node))
	})

	// The lost Pod keeps its Job from ending.
	for _, what := range []string{"the lost backup on another Node", "the next backup"} {
		before := s.chroma("demo").Status.Backup.Snapshot
		s.wait(what, 2*patience, func() (string, bool) {
			return "none", s.chroma("demo").Status.Backup.Snapshot != before
		})
	}
	s.waitCondition("demo", "BackupReady", "True", "BackupSucceeded")
	s.taint(node)
	s.waitReady("restored", "1.5.9")
	s.verify("restored")
	s.must(<-copied)
	s.says(output(), "The copy is verified")
	s.verify("copied")
}

// TestLostServerOfJobs cuts the power of a server from which a backup and a copy read.
func TestLostServerOfJobs(t *testing.T) {
	s := newScene(t, 2)
	s.startStore()
	s.createBackupSecret()
	s.apply(manifest("copied", "1.5.9", nil))
	s.waitReady("copied", "1.5.9")
	s.addWorkers()
	s.apply(manifest("demo", "1.5.9", backedUp("0 3 1 1 *")))
	s.waitReady("demo", "1.5.9")
	s.write("demo")

	node := s.pod("demo").Spec.NodeName
	s.kubectl(append([]string{"cordon"}, cluster.Workers()...)...)
	ofBackup, saved := s.startChromaCommand("backup", "create", "demo", "--wait")
	ofCopy, copied := s.startChromaCommand("copy", "demo", "copied", "--job", "--yes")
	s.waitPodsThat("wait for a Node", 2, func(pod corev1.Pod) bool { return pod.Spec.NodeName == "" })
	s.pause("demo", "/usr/local/bin/chroma")
	s.pause("demo", "watch")
	s.kubectl("uncordon", cluster.NodeName)
	s.waitPodsThat("run", 4, func(pod corev1.Pod) bool { return pod.Status.Phase == corev1.PodRunning })
	time.Sleep(5 * time.Second) // Both have connected, and wait for an answer.
	s.must(s.node.CutPower(t.Context(), node))
	s.waitNodeLost(kindChroma, "demo", node, untilNodeLost)
	s.taint(node)
	s.waitReady("demo", "1.5.9")
	s.wait("the end of both Jobs", 6*time.Minute, func() (string, bool) {
		return fmt.Sprint(len(saved), " and ", len(copied)), len(saved)+len(copied) == 2
	})
	t.Log(ofBackup(), ofCopy())
	s.must(<-saved)
	s.must(<-copied)
	s.says(s.waitCondition("demo", "BackupReady", "True", "BackupSucceeded"), "50 records")
	s.verify("copied")
}

// pause stops the process of a server's Pod that has an argument.
func (s *scene) pause(name, argument string) (resume func()) {
	s.Helper()
	pid := s.processWith(string(s.pod(name).UID), argument).PID
	s.must(syscall.Kill(pid, syscall.SIGSTOP))
	return func() { s.must(syscall.Kill(pid, syscall.SIGCONT)) }
}

func (s *scene) waitPodsThat(what string, count int, holds func(corev1.Pod) bool) {
	s.Helper()
	s.waitState(fmt.Sprint(count, " Pods that ", what), patience, func() (string, bool) {
		var names []string
		for _, pod := range listed[corev1.Pod](s, kindPod, "") {
			if holds(pod) {
				names = append(names, pod.Name)
			}
		}
		return fmt.Sprint(names), len(names) == count
	})
}

// startChromaCommand runs the plugin beside the test, for at most ten minutes.
func (s *scene) startChromaCommand(arguments ...string) (output func() string, ended <-chan error) {
	s.Helper()
	program, err := s.pluginProgram(s.Context())
	s.must(err)
	log, err := os.Create(filepath.Join(s.TempDir(), "output"))
	s.must(err)
	output = func() string {
		text, _ := os.ReadFile(log.Name())
		return string(text)
	}
	ctx, cancel := context.WithTimeout(s.Context(), 10*time.Minute)
	s.Cleanup(cancel)
	cmd := s.command(ctx, program, append(arguments, "-n", s.namespace)...)
	cmd.Stdout, cmd.Stderr = log, log
	result := make(chan error, 1)
	go func() {
		defer log.Close()
		if err := cmd.Run(); err != nil {
			result <- fmt.Errorf("kubectl chroma %s: %w\n%s", arguments[0], err, output())
			return
		}
		result <- nil
	}()
	return output, result
}
