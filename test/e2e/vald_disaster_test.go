//go:build e2e && linux

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

// TestValdDisaster loses the namespace with the volumes of both agents.
func TestValdDisaster(t *testing.T) {
	d := newValdDisaster(t, "7077", 1)
	d.firstDay()
	d.worstDay()
	d.worstDay(d.waitForRepository, d.killAll)
}

// TestValdLostVectors goes from four agents to two with a backup. Then it repairs the Vald while it is in use.
func TestValdLostVectors(t *testing.T) {
	overlap(t)
	d := newValdDisaster(t, "7078", 2)
	v := d.victim.(*valdVictim)
	d.applyFiles()
	d.waitRestored("StartedEmpty")
	v.writeData()
	// Only the agents that go get this update, so the others have an outdated replica.
	v.put("saved-0", v.valdAgents()[2:]...)
	d.backUp("BackupSucceeded")

	fewer := v.spec.With(atMachines, 1)
	v.hold(fewer, "FewerAgents")
	advice := d.showStatus(fine)
	d.obey(fine, advice, "allow change", "--yes")
	v.waitFor("UpgradeBlocked", "False", "NotBlocked")
	v.spec = fewer
	v.waitServing()
	if seen, is := v.isHalfFilled(); !is {
		t.Fatalf("want a loss with fewer agents, got %s", seen)
	}
	d.says(d.obey(fine, advice, "restore", "--yes"), "Records overwritten: 1.")
	v.overwritten = []string{"saved-0"}
	v.hasData()
	d.files[len(d.files)-1] = v.manifestOf(fewer)
	d.backUp("BackupSucceeded")

	d.repairRecords()
	v.remove("saved-1")
	delete(v.saved, "saved-1")
	d.keepsData()
}

// A valdVictim has two replicas of each vector.
type valdVictim struct {
	*valdScene

	saved       map[string]valdclient.Vector
	overwritten []string
}

func newValdDisaster(t *testing.T, port string, machines int) *disaster {
	t.Helper()
	s := newValdScene(t)
	s.makeVolumesOf(s.namespace, "2Gi", 2, cluster.NodeName)
	s.spec = s.spec.With(atMachines, machines).With(atDimension, backupDimension).
		With("vald.gateway.indexReplica", 2).With("backup", restoringBackup())
	d := newDisaster(s.scene, kindValdOperatorRelease, "vor/small", port)
	d.victim, d.files = &valdVictim{valdScene: s}, append(d.files, s.manifestOf(s.spec))
	return d
}

func (v *valdVictim) writeData() { v.saved = v.spread("saved", 600) }

func (v *valdVictim) hasData() {
	v.Helper()
	v.hasExactly(v.saved, v.overwritten...)
	v.findsNearest(v.saved["saved-7"])
}

// watchClients has nothing to watch: the clients of a Vald can see a part of the vectors.
func (*valdVictim) watchClients() (stop func()) { return func() {} }

func (v *valdVictim) isHalfFilled() (string, bool) {
	count := len(v.stored(v.valdAgents()[0]))
	return fmt.Sprintf("%d of %d vectors", count, len(v.saved)), count > 0 && count < len(v.saved)
}

func (v *valdVictim) killServer() {
	v.signal(v.valdAgents()[0], syscall.SIGKILL)
}

func (v *valdVictim) loseRecords() (undo func()) {
	before := v.saved["saved-0"]
	v.remove(slices.Sorted(maps.Keys(v.saved))[:400]...)
	v.put("saved-0", v.valdAgents()...)
	v.put("later", v.valdAgents()...)
	v.overwritten = nil
	return func() { v.saved[before.ID], v.overwritten = before, []string{before.ID} }
}

func (v *valdVictim) remove(ids ...string) {
	v.eachAgent(func(ctx context.Context, agent *valdclient.Client) (err error) {
		for _, id := range ids {
			err = errors.Join(err, agent.Remove(ctx, id))
		}
		return err
	})
}

// put gives a random vector to agents that lack its ID.
func (v *valdVictim) put(id string, agents ...corev1.Pod) {
	v.saved[id] = randomVector(id)
	for _, pod := range agents {
		v.mustCall(pod, func(ctx context.Context, agent *valdclient.Client) error {
			_, err := agent.Insert(ctx, v.saved[id])
			return err
		})
	}
}
