//go:build e2e && linux

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// newShortestVald has only the required fields. Its overlay changes nothing about the data, and only fits the Pods on one Node.
func newShortestVald(t *testing.T) *valdScene {
	t.Helper()
	s := newValdScene(t)
	s.makeVolumes(4)
	s.spec = valdSpec{"entry": s.spec["entry"]}.With(atDimension, backupDimension).With("vald.gateway.indexReplica", 1).
		With(atOverlay, s.spec.At(atOverlay)).With(atOverlay+".gateway.lb.hpa.enabled", false)
	return s
}

// TestValdDefaults compares the real servers with a model, and kills all agents.
func TestValdDefaults(t *testing.T) {
	requireRealVald(t)
	overlap(t, &nodePorts)
	s := newShortestVald(t)
	s.startStore()
	s.createBackupSecret()
	s.change(s.spec.With("backup", yearlyBackup()))
	s.waitNarrowDiscoverer()
	if types := s.kubectl("get", "services", "-o", "jsonpath={..spec.type}"); strings.Trim(types, "ClusterIP ") != "" {
		t.Errorf("want only Services of the type ClusterIP, got %s", types)
	}
	outside := newScene(t, 0)
	outside.startCaller("stranger", "app=api")
	outside.wantPort("stranger", s.gateway().Status.PodIP, "8081", "closed")
	outside.wantPort("stranger", s.valdAgents()[0].Status.PodIP, "8081", "closed")

	s.insertViaGateway("first", 10_000)
	last := s.insertViaGateway("last", 1)
	inserted := time.Now()
	s.findsNearest(last)
	s.logf("TestValdDefaults: the last of 10,001 vectors was found after %.0f s", time.Since(inserted).Seconds())
	if time.Since(inserted) > time.Minute {
		t.Error("want to find it within a minute")
	}
	time.Sleep(time.Until(inserted.Add(2 * time.Minute)))
	s.kill(s.valdAgents()...)
	s.wantNoLoss("two minutes after the last insert")
	s.findsNearest(last)
	if recall := s.recall(); recall < 0.95 {
		t.Errorf("want a recall of 0.95, got %.3f", recall)
	}

	s.insertViaGateway("backed up", 200)
	s.shown(fine, "backup", "create", "vor/small", "--wait")
	s.kill(s.valdAgents()...)
	s.wantNoLoss("right after a backup")
	s.keepsAlarmInRestore()
}

func (s *valdScene) wantNoLoss(when string) {
	s.Helper()
	if lost := s.lost(); len(lost) > 0 {
		s.Fatalf("a crash %s has lost %d of %d vectors", when, len(lost), len(s.vectors))
	}
}

// keepsAlarmInRestore backs up a Vald that has lost its volumes, and creates it again from that backup.
func (s *valdScene) keepsAlarmInRestore() {
	for volume := range strings.FieldsSeq(s.kubectl("get", "pvc", "-o", "jsonpath={..volumeName}")) {
		s.must(os.RemoveAll(s.node.Folder() + "/volumes/" + volume + "/index"))
	}
	s.kill(s.valdAgents()...)
	s.insertViaGateway("after the loss", 20)
	s.shown(fine, "backup", "create", "vor/small", "--wait")
	s.waitFor("BackupReady", "False", "BackupShrank")
	s.deleteVald()
	s.kubectl("delete", "pvc", "--all")
	s.change(s.spec)
	s.waitFor("BackupReady", "False", "BackupShrank", "kubectl chroma restore")
}

// insertViaGateway returns the last vector.
func (s *valdScene) insertViaGateway(name string, count int) (last valdclient.Vector) {
	s.Helper()
	gateway := s.gateway()
	s.poll("the agents in the gateway", func() (string, bool) {
		err := s.call(gateway, func(ctx context.Context, via *valdclient.Client) error {
			layout, err := via.Layout(ctx)
			if err == nil && len(layout.Answering) < 2 {
				err = fmt.Errorf("it has %+v", layout)
			}
			return err
		})
		return fmt.Sprint(err), err == nil
	})
	const part = 200 // A call has a time limit.
	for from := 0; from < count; from += part {
		s.mustCall(gateway, func(ctx context.Context, via *valdclient.Client) (err error) {
			for i := from; i < min(count, from+part) && err == nil; i++ {
				last = randomVector(fmt.Sprint(name, i))
				s.vectors[last.ID] = last.Values
				_, err = via.Insert(ctx, last)
			}
			return err
		})
	}
	return last
}

// recall of the ten nearest vectors, for uniformly random ones.
func (s *valdScene) recall() float64 {
	const searches, neighbors = 50, 10
	hits, ids := 0, slices.Collect(maps.Keys(s.vectors))
	for range searches {
		query, distances := randomVector("").Values, map[string]float32{}
		for id, vector := range s.vectors {
			var sum float32
			for i, number := range vector {
				sum += (number - query[i]) * (number - query[i])
			}
			distances[id] = sum
		}
		slices.SortFunc(ids, func(a, b string) int { return cmp.Compare(distances[a], distances[b]) })
		s.mustCall(s.gateway(), func(ctx context.Context, via *valdclient.Client) error {
			found, err := via.Search(ctx, query, neighbors)
			hits += len(slices.DeleteFunc(found, func(one valdclient.Neighbor) bool { return !slices.Contains(ids[:neighbors], one.ID) }))
			return err
		})
	}
	s.logf("TestValdDefaults: %d of %d nearest vectors were found", hits, searches*neighbors)
	return float64(hits) / (searches * neighbors)
}

// waitNarrowDiscoverer waits until it can list Pods, but create no Job.
func (s *scene) waitNarrowDiscoverer() {
	s.Helper()
	s.wait("a discoverer that only reads", patience, eachSecond(func() (string, bool) {
		can := func(verb, resource string) bool {
			_, err := s.tryKubectl("auth", "can-i", verb, resource, "--all-namespaces", "--as=system:serviceaccount:"+s.namespace+":vald")
			return err == nil
		}
		reads, writes := can("list", "pods"), can("create", "jobs")
		return fmt.Sprintf("it lists Pods: %t, it creates Jobs: %t", reads, writes), reads && !writes
	}))
}
