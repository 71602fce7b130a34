//go:build e2e && linux

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

func requireRealVald(t *testing.T) {
	t.Helper()
	if !hasRealVald() {
		t.Skip("E2E_VALD_IMAGES names no images of Vald") //nolint:forbidigo // Only the scheduled workflow has them.
	}
}

func newRealValdScene(t *testing.T) *valdScene {
	t.Helper()
	requireRealVald(t)
	return newValdSceneWithBackups(t)
}

func newValdSceneWithBackups(t *testing.T) *valdScene {
	t.Helper()
	s := newValdScene(t)
	s.startStore()
	s.createBackupSecret()
	s.spec = s.spec.With(atDimension, backupDimension).With("backup", yearlyBackup())
	return s
}

// TestValdLostIndex damages an index before the first backup, and empties a volume after it.
func TestValdLostIndex(t *testing.T) {
	overlap(t, &nodePorts)
	s := newRealValdScene(t)
	s.change(s.spec.With("vald.gateway.indexReplica", 2))
	s.statusNames("vor/small", "")
	saved := s.spread("saved", 50)
	lose := func(files string, harm func(string) error) string {
		s.harmSecondAgent(files, harm)
		s.statusNames("vor/small", "AgentLostIndex")
		s.says(s.shown(unhealthy, "check", "vor/small", "--write=false"), "An agent has lost its index: vald-agent-1")
		return s.shown(fine, "status", "vor/small")
	}

	s.runPrinted(lose("*/ngt-meta.kvsdb", func(path string) error { return os.Truncate(path, 9) }), "kubectl annotate")
	s.statusNames("vor/small", "")
	s.waitRestartsInCronJob(false)
	s.says(s.shown(fine, "backup", "create", "vor/small", "--wait"), "With too few replicas: 50.")
	s.shown(fine, "restore", "latest", "--into", "vor/small", "--overwrite", "--yes")
	s.hasExactly(saved)
	s.shown(fine, "backup", "create", "vor/small", "--wait")
	s.pollState("a backup without a warning", func() (string, bool) {
		last := s.vor().Status.Backup
		return fmt.Sprint(last), last != nil && last.Message == ""
	})

	s.runPrinted(lose("*", os.RemoveAll), "kubectl chroma restore")
	s.hasExactly(saved)
	s.statusNames("vor/small", "")
	s.works("check vor/small")
}

// harmSecondAgent changes files of its saved index, and kills it.
func (s *valdScene) harmSecondAgent(files string, harm func(string) error) {
	s.Helper()
	s.waitSaved()
	volume := read[corev1.PersistentVolumeClaim](s.scene, kindPVC, "vald-agent-pvc-vald-agent-1").Spec.VolumeName
	agent := s.valdAgents()[1]
	s.signal(agent, syscall.SIGSTOP) // Otherwise its next save could undo the harm.
	paths, err := filepath.Glob(filepath.Join(s.node.Folder(), "volumes", volume, "index", files))
	s.must(err)
	for _, path := range paths {
		s.must(harm(path))
	}
	// After a kill, the kubelet could start the container once more, and that agent would save its empty index.
	s.deletePods([]corev1.Pod{agent}, "--grace-period=1")
}

func (s *valdScene) waitRestartsInCronJob(want bool) {
	s.Helper()
	s.poll(fmt.Sprint("restarts in the CronJob: ", want), func() (string, bool) {
		flags := s.kubectl("get", "cronjobs", "-o", "jsonpath={..args[*]}")
		return flags, strings.Contains(flags, "--vald-restarts=") == want
	})
}

// TestValdLossUnderWrites empties a volume before the first backup, after it, and after a restore.
func TestValdLossUnderWrites(t *testing.T) {
	overlap(t, &nodePorts)
	s := newValdSceneWithBackups(t)
	s.change(s.spec.With("vald.gateway.indexReplica", 2).With("backup.keep.last", 1))
	saved := s.spread("saved", 50)
	loseAndAdd := func(name string, count int) {
		s.harmSecondAgent("*", os.RemoveAll)
		maps.Copy(saved, s.spread(name, count))
		s.waitRestartsInCronJob(true)
	}
	backUp := func() string { return s.shown(fine, "backup", "create", "vor/small", "--wait") }

	loseAndAdd("first", 50)
	s.says(s.shown(fine, "check", "vor/small", "--write=false"), "vald-agent-1 started empty")
	s.says(backUp(), "The backup is suspect")
	s.says(s.shown(fine, "status", "vor/small"), "AgentStartedEmpty", "kubectl annotate")
	s.waitFor("BackupReady", "True", "BackupSucceeded", "The backup is suspect")
	s.runPrinted(s.condition("BackupReady").Message, "kubectl annotate")
	s.waitRestartsInCronJob(false)
	backUp()

	loseAndAdd("second", 200)
	backUp()
	backUp()
	s.waitFor("BackupReady", "False", "BackupShrank", "vald-agent-1")
	s.says(s.shown(unhealthy, "check", "vor/small", "--write=false"), "An agent has lost its index: vald-agent-1")
	s.runPrinted(s.shown(fine, "status", "vor/small"), "kubectl chroma restore")
	s.hasExactly(saved)
	s.works("check vor/small")

	loseAndAdd("third", 400)
	s.says(s.shown(unhealthy, "check", "vor/small", "--write=false"), "had 300 vectors after the restore")
}

// TestValdAnswersWithoutNode cuts the power of each worker in turn. Nobody taints or deletes the Node.
func TestValdAnswersWithoutNode(t *testing.T) {
	s := newRealValdScene(t)
	s.addWorkers()
	s.kubectl("label", "nodes", "--all", "namespace=vald", "type=general")
	s.kubectl("label", "node", cluster.NodeName, "type-")
	s.denyByDefault()
	s.admitTest()
	guide := s.readValues("examples/vald-single.yaml")
	// An agent answers no search while it indexes, so only the test lets it index.
	spec := s.spec.With(atMachines, 2).With("vald.indexer.indexDuration", "1h").With(atSaves, "1h")
	for _, path := range []string{"vald.gateway.indexReplica", "vald.discoverer", "vald.overlay"} {
		spec = spec.With(path, guide.At("spec.vectorEngine."+path))
	}
	s.change(spec.With(atOverlay+".gateway.lb.minReplicas", 2)) // The function's own number for two machines.
	s.waitGatewaysReachAgents()
	gateways := s.gateways()
	for i := range 200 {
		vector := randomVector(fmt.Sprint("saved-", i))
		s.mustCall(gateways[i%2], func(ctx context.Context, gateway *valdclient.Client) error {
			_, err := gateway.Insert(ctx, vector)
			return err
		})
		s.vectors[vector.ID] = vector.Values
	}
	s.eachAgent(func(ctx context.Context, agent *valdclient.Client) error {
		return errors.Join(agent.CreateIndex(ctx), agent.SaveIndex(ctx))
	})
	s.waitSaved()

	for _, worker := range cluster.Workers() {
		s.answersWithout(worker)
		s.powerOn(worker)
		s.waitServing()
		s.waitGatewaysReachAgents()
		for _, pod := range s.gateways() {
			s.mustCall(pod, s.findsAll)
		}
	}
	s.statusNames("vor/small", "")
	s.shown(fine, "backup", "create", "vor/small", "--wait")
}

func (s *valdScene) gateways() []corev1.Pod {
	return listed[corev1.Pod](s.scene, kindPod, "app=vald-lb-gateway")
}

func (s *valdScene) waitGatewaysReachAgents() {
	s.Helper()
	s.poll("gateways that reach all agents", func() (string, bool) {
		for _, pod := range s.gateways() {
			var layout valdclient.Layout
			if err := s.call(pod, func(ctx context.Context, gateway *valdclient.Client) (err error) {
				layout, err = gateway.Layout(ctx)
				return err
			}); err != nil || len(layout.Answering) != len(s.valdAgents()) {
				return fmt.Sprint(pod.Name, layout, err), false
			}
		}
		return "", true
	})
}

// answersWithout measures when each kind of request has failed for the last time at the other gateway.
func (s *valdScene) answersWithout(worker string) {
	const outage, patient, quick = 110 * time.Second, 10 * time.Second, 3 * time.Second
	other := slices.DeleteFunc(s.gateways(), func(pod corev1.Pod) bool { return pod.Spec.NodeName == worker })[0]
	insert := func(ctx context.Context, gateway *valdclient.Client) error {
		_, err := gateway.Insert(ctx, randomVector(fmt.Sprint("later-", time.Now().UnixNano())))
		return err
	}
	s.must(s.node.CutPower(s.Context(), worker))
	cut := time.Now()
	var clients sync.WaitGroup
	defer clients.Wait()
	for name, client := range map[string]struct {
		request        func(context.Context, *valdclient.Client) error
		timeout, limit time.Duration
	}{
		"patient searches": {s.findsAll, patient, 0},
		"quick searches":   {s.findsAll, quick, 50 * time.Second},
		"inserts":          {insert, quick, 90 * time.Second},
	} {
		clients.Go(func() {
			var until time.Duration
			var last error
			for ; time.Since(cut) < outage; time.Sleep(time.Second) {
				if err := s.call(other, func(ctx context.Context, gateway *valdclient.Client) error {
					ctx, cancel := context.WithTimeout(ctx, client.timeout)
					defer cancel()
					return client.request(ctx, gateway)
				}); err != nil {
					until, last = time.Since(cut), err
				}
			}
			s.Logf("without %s, %s failed for %.0f s", worker, name, until.Seconds())
			if until > client.limit {
				s.Errorf("%s may fail only for %s: %v", name, client.limit, last)
			}
		})
	}
	s.wait("a Service without the lost gateway", outage, eachSecond(func() (string, bool) {
		ready := s.kubectl("get", "endpointslices", "-l", "kubernetes.io/service-name=vald-lb-gateway",
			"-o", "jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].addresses[0]}")
		return ready, ready == other.Status.PodIP
	}))
}

// findsAll expects each saved vector in one exact search.
func (s *valdScene) findsAll(ctx context.Context, gateway *valdclient.Client) error {
	found, err := gateway.LinearSearch(ctx, s.vectors["saved-0"], 1000)
	missing := maps.Clone(s.vectors)
	for _, neighbor := range found {
		delete(missing, neighbor.ID)
	}
	if err == nil && len(missing) > 0 {
		return fmt.Errorf("the search lacks %d of %d vectors", len(missing), len(s.vectors))
	}
	return err
}

// TestValdMoreReplicas raises indexReplica, and follows the warning.
func TestValdMoreReplicas(t *testing.T) {
	overlap(t, &nodePorts)
	s := newValdSceneWithBackups(t)
	s.change(s.spec.With("vald.gateway.indexReplica", 1))
	vectors := map[string]valdclient.Vector{}
	for i := range 50 {
		vector := randomVector(fmt.Sprint("once-", i))
		vectors[vector.ID] = vector
		s.mustCall(s.valdAgents()[i%2], func(ctx context.Context, agent *valdclient.Client) error {
			_, err := agent.Insert(ctx, vector)
			return err
		})
	}

	s.change(s.spec.With("vald.gateway.indexReplica", 2))
	warning := s.kubectl("get", "events", "--field-selector=reason=ReplicasNotAdded", "-o", "jsonpath={.items[0].message}")
	s.says(warning, "the existing vectors get no new replica")
	for command := range strings.SplitSeq(s.printed(warning, "kubectl chroma backup create"), " && ") {
		s.shown(fine, strings.Fields(command)[2:]...)
	}
	s.hasExactly(vectors)
}
