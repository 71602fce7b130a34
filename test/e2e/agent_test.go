//go:build e2e && linux

package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// newIndexed is a scene with the Chroma "demo" and 1,500 records. Chroma writes an index to its files after 1,000 records.
func newIndexed(t *testing.T, volumes int) *scene {
	t.Helper()
	s := newScene(t, volumes)
	if s.node == nil {
		skip.CannotRunf(t, "the test changes volumes, which it does only on its own node")
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	s.add("demo", records, 1500)
	return s
}

// TestDamagedIndexIsRebuilt before the next server starts. A server on a copy of the volume also starts automatically.
func TestDamagedIndexIsRebuilt(t *testing.T) {
	s := newIndexed(t, 2)
	volume := s.folderOf("demo")
	copied := s.folderOf("")
	s.whileStopped("demo", func() {
		if err := os.CopyFS(copied, os.DirFS(volume)); err != nil {
			t.Fatal(err)
		}
		indexes, err := filepath.Glob(filepath.Join(volume, "*", "data_level0.bin"))
		if err != nil || len(indexes) != 1 {
			t.Fatalf("want one index, got %v, %v", indexes, err)
		}
		if err := os.Truncate(indexes[0], 1000); err != nil {
			t.Fatal(err)
		}
	})
	s.waitReady("demo", "1.5.9")
	s.waitCondition("demo", "DataIntact", "True", "IndexRebuilt")
	s.finds("demo", 1500)
	s.raisesOpenFiles("demo")

	s.apply(manifest("copy", "1.5.9", nil))
	s.waitReady("copy", "1.5.9")
	s.waitCondition("copy", "DataIntact", "True", "Intact")
	s.finds("copy", 1500)
	if got := s.chroma("copy").Status.DataVersion; got != "1.5.9" {
		t.Errorf("status.dataVersion of the copy: want 1.5.9, got %q", got)
	}
}

// TestServerStartsWithoutAgent when the image of the agent cannot be pulled.
func TestServerStartsWithoutAgent(t *testing.T) {
	s := newScene(t, 1)
	composition := s.copyComposition("chromas."+chroma.Group, "agent", map[string]any{"agent": map[string]any{"image": "docker.io/chromadb/no-such-agent:1"}})
	began := time.Now()
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["crossplane"] = map[string]any{"compositionRef": map[string]any{"name": composition}}
	}))
	s.waitReady("demo", "1.5.9")
	if took := time.Since(began); took > time.Minute+30*time.Second {
		t.Errorf("the server started after %s, not within about a minute", took)
	}
	s.waitCondition("demo", "DataIntact", "Unknown", "NotChecked")
	began = time.Now()
	s.losePod("demo")
	s.waitReady("demo", "1.5.9")
	if took := time.Since(began); took > 40*time.Second {
		t.Errorf("the next server waited %s for the same image", took)
	}
}

// TestCrashingAgentStopsNoServer, until the kubelet lets the proxy wait. A new Pod then ends the wait.
func TestCrashingAgentStopsNoServer(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "the test kills processes, which it does only on its own node")
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	pod := s.pod("demo").UID
	answers := func() (string, bool) { return "no answer", s.server("demo").Heartbeat(t.Context()) == nil }
	s.wait("agent killed", patience, func() (string, bool) { return "the agent does not run", killAgent(string(pod)) })
	s.wait("the next proxy", patience, answers)
	s.verify("demo")
	if s.pod("demo").UID != pod {
		t.Fatal("one crash of the proxy has replaced the Pod")
	}
	s.wait("a new Pod", 3*time.Minute, func() (string, bool) {
		killAgent(string(pod))
		now := s.pod("demo")
		if now == nil || now.UID != pod {
			return "no Pod", now != nil
		}
		if slices.ContainsFunc(now.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Name == objects.Container && c.RestartCount > 0 }) {
			t.Fatal("the kubelet has restarted the server")
		}
		return "the first Pod", false
	})
	s.waitReady("demo", "1.5.9")
	s.waitCondition("demo", "DataIntact", "True", "Intact")
	s.verify("demo")
}

// TestDeletedLogIsReported while the server runs. `chroma vacuum` lets Chroma delete the log, too.
func TestDeletedLogIsReported(t *testing.T) {
	overlap(t)
	s := newIndexed(t, 1)
	s.waitCondition("demo", "DataIntact", "True", "Intact")
	pod := s.pod("demo").UID
	s.stopKeepingLog("demo")
	s.waitCondition("demo", "DataIntact", "False", "LogIncomplete")
	s.finds("demo", 1500)
	if now := s.pod("demo"); now.UID != pod || now.Status.ContainerStatuses[0].RestartCount > 0 {
		t.Error("the server was restarted")
	}
}

// TestDeletedLogIsReportedBesideProxy, which must not end for it.
func TestDeletedLogIsReportedBesideProxy(t *testing.T) {
	overlap(t)
	s := newIndexed(t, 1)
	open := s.pod("demo").UID
	s.kubectl("create", "secret", "generic", "demo-tokens", "--from-literal=app=T0ken.s3cret~5b2e")
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["access"] = map[string]any{"tokensSecret": map[string]any{"name": "demo-tokens"}}
	}))
	s.wait("a Pod with the proxy", patience, func() (string, bool) {
		pod := s.pod("demo")
		return "the old Pod", pod != nil && pod.UID != open
	})
	s.waitReady("demo", "1.5.9")
	s.waitCondition("demo", "DataIntact", "True", "Intact")
	s.stopKeepingLog("demo")
	s.waitCondition("demo", "DataIntact", "False", "LogIncomplete")
	s.wait("a ready Pod", patience, func() (string, bool) { return "not ready", podReady(s.pod("demo")) })
	restarts := map[string]int32{}
	for _, container := range s.pod("demo").Status.ContainerStatuses {
		restarts[container.Name] = container.RestartCount
	}
	if diff := cmp.Diff(map[string]int32{objects.Container: 0, objects.Watch: 0, objects.Report: 1}, restarts); diff != "" {
		t.Errorf("restarts: -want, +got:\n%s", diff)
	}
}

// TestNewVolumeWithoutLogIsNotProtected from its first start on.
func TestNewVolumeWithoutLogIsNotProtected(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["storage"] = map[string]any{"size": "1Gi", "keepLog": false} }))
	s.waitReady("demo", "1.5.9")
	s.waitCondition("demo", "DataIntact", "False", "LogIncomplete")
}

// stopKeepingLog of a running server, as `chroma vacuum` does.
func (s *scene) stopKeepingLog(name string) {
	s.Helper()
	data, err := chromadb.Open(s.Context(), s.folderOf(name), sqlite.OpenStopped)
	if err != nil {
		s.Fatal(err)
	}
	if err := errors.Join(chromadb.KeepLog(s.Context(), data, false), data.Close()); err != nil {
		s.Fatal(err)
	}
}

// TestAgentDelay compares the start of a server with and without the agent. The kubelet checks the state of init containers once a second.
func TestAgentDelay(t *testing.T) {
	s := newScene(t, 2)
	without := s.copyComposition("chromas."+chroma.Group, "no-agent", map[string]any{"agent": map[string]any{"mode": "Disabled"}})
	s.apply(manifest("with", "1.5.9", nil))
	s.apply(manifest("without", "1.5.9", func(spec map[string]any) {
		spec["crossplane"] = map[string]any{"compositionRef": map[string]any{"name": without}}
	}))
	names, took := []string{"with", "without"}, map[string]time.Duration{}
	for _, name := range names {
		s.waitReady(name, "1.5.9")
	}
	const rounds = 3
	for range rounds {
		for _, name := range names {
			s.losePod(name)
			s.wait(name+" created", patience, func() (string, bool) { return "", s.pod(name) != nil })
			took[name] += s.wait(name+" ready", patience, func() (string, bool) {
				pod := s.pod(name)
				return "", pod != nil && podReady(pod)
			}) / rounds
			s.waitReady(name, "1.5.9")
		}
	}
	t.Logf("ready after %s with the agent, and after %s without it", took["with"], took["without"])
	if delay := took["with"] - took["without"]; delay > 3*time.Second {
		t.Errorf("the server starts %s later with the agent, not at most 3 s", delay)
	}
}

// killAgent of a Pod. It returns false if none runs.
func killAgent(pod string) bool { return killInPod(pod, "/agent\x00watch\x00") }

// killInPod a process whose arguments have these words, and say whether there was one.
func killInPod(pod, words string) bool {
	commands, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range commands {
		command, _ := os.ReadFile(file)
		groups, _ := os.ReadFile(filepath.Join(filepath.Dir(file), "cgroup"))
		if bytes.Contains(command, []byte(words)) && bytes.Contains(groups, []byte(pod)) {
			process, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			return err == nil && syscall.Kill(process, syscall.SIGKILL) == nil
		}
	}
	return false
}

// whileStopped does something to the volume of a Chroma while Crossplane ignores the Chroma and no server runs.
func (s *scene) whileStopped(name string, do func()) {
	s.Helper()
	s.kubectl("annotate", "chroma", name, "crossplane.io/paused=true")
	s.waitCondition(name, "Synced", "False", "ReconcilePaused")
	s.losePod(name)
	do()
	s.resume(name)
}

// resume a paused Chroma. While its circuit breaker is open, Crossplane drops that event, so this repeats what status advises then.
func (s *scene) resume(name string) {
	s.Helper()
	s.kubectl("annotate", "chroma", name, "crossplane.io/paused-")
	asked := time.Now()
	s.waitState("the end of the pause", patience, func() (string, bool) {
		reason := s.kubectl("get", "chroma", name, "-o", `jsonpath={.status.conditions[?(@.type=="Synced")].reason}`)
		if reason == "ReconcilePaused" && time.Since(asked) > 30*time.Second {
			asked = time.Now()
			s.kubectl("annotate", "chroma", name, "--overwrite", "crossplane.io/reconcile-requested-at="+asked.UTC().Format(time.RFC3339))
		}
		return reason, reason != "ReconcilePaused"
	})
}

// folderOf a Chroma's volume, or, without a name, of a volume that no PVC uses.
func (s *scene) folderOf(name string) string {
	s.Helper()
	volumes := strings.Fields(s.kubectl("get", "pv", "-o",
		`jsonpath={range .items[?(@.status.phase!="Released")]}{.metadata.name}={.spec.claimRef.namespace}/{.spec.claimRef.name}{"\n"}{end}`))
	for _, line := range volumes {
		volume, pvc, _ := strings.Cut(line, "=")
		if name == "" && pvc == "/" && strings.HasPrefix(volume, s.unique) || name != "" && pvc == s.namespace+"/"+chroma.PVCName(name) {
			return filepath.Join(s.node.Folder(), "volumes", volume)
		}
	}
	s.Fatalf("cannot find the volume of %q: %v", name, volumes)
	return ""
}

// add records to the collection that write creates.
func (s *scene) add(name string, first, last int) {
	s.Helper()
	server := s.server(name)
	collection, err := server.Collection(s.Context(), "books")
	if err != nil {
		s.Fatalf("cannot write data: %v", err)
	}
	for ; first < last; first += 100 {
		batch := client.Records{}
		for i := first; i < min(first+100, last); i++ {
			batch.IDs, batch.Embeddings = append(batch.IDs, fmt.Sprintf("id-%d", i)), append(batch.Embeddings, embedding(i))
		}
		if err := server.Add(s.Context(), collection.ID, batch); err != nil {
			s.Fatalf("cannot write data: %v", err)
		}
	}
}

// finds tells whether the server has this many records, and finds each by its vector.
func (s *scene) finds(name string, count int) {
	s.Helper()
	s.searches(name, s.server(name), count)
}

func (s *scene) searches(name string, server *client.Client, count int) {
	s.Helper()
	s.wait(fmt.Sprintf("%d records of %s", count, name), patience, func() (string, bool) {
		collection, err := server.Collection(s.Context(), "books")
		if err != nil {
			return err.Error(), false
		}
		if got, err := server.Count(s.Context(), collection.ID); err != nil || got != count {
			return fmt.Sprintf("%d records, %v", got, err), false
		}
		for i := 0; i < count; i += 50 {
			found, err := server.Query(s.Context(), collection.ID, client.Query{Embeddings: [][]float32{embedding(i)}, Results: 1})
			if err != nil || len(found.IDs) != 1 || len(found.IDs[0]) != 1 || found.IDs[0][0] != fmt.Sprintf("id-%d", i) {
				return fmt.Sprintf("the nearest record to id-%d is %v, %v", i, found.IDs, err), false
			}
		}
		return "", true
	})
}
