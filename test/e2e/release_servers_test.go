//go:build e2e && linux

package e2e

import (
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/support/filters"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// The last release before the safe defaults.
const releaseWithOldDefaults = "c138e6c1"

// A survivor starts a system with the old release, and returns its check for the current one.
type survivor func(*testing.T) (check func())

func TestDistributedServersFromRelease(t *testing.T) {
	requireChromaImages(t)
	upgradeUnder(t, oldDistributed)
}

func TestValdFromRelease(t *testing.T) {
	requireRealVald(t)
	upgradeUnder(t, oldVald)
}

func upgradeUnder(t *testing.T, systems ...survivor) {
	t.Helper()
	s := newScene(t, 0)
	current := s.currentBuild()
	t.Cleanup(func() { s.installBuild(current) })
	s.installBuild(s.buildCommit(releaseWithOldDefaults))
	checks := make([]func(), len(systems))
	for i, start := range systems {
		checks[i] = start(t)
	}
	s.installBuild(current)
	for _, check := range checks {
		check()
	}
}

// oldDistributed has only the fields of the operator's example, and sizes for one small Node.
func oldDistributed(t *testing.T) func() {
	t.Helper()
	s := newScene(t, 1)
	in := &installation{scene: s, owner: s, stopPostgres: s.startPostgres(), stopStore: s.startStore()}
	in.apply(values.Values(in.prepare(nil)).With("spec.distributed.queryService.replicas", 1).With("spec.distributed.compactionService.replicas", 1))
	in.kubectl("wait", "chroma/demo", "--for=condition=Ready", "--timeout=8m")
	collection := in.collection("before")
	in.must(in.add(in.admin(), collection, "indexed"))
	in.waitIndexed(collection)
	in.must(in.admin().Delete(t.Context(), collection, client.Selection{IDs: []string{"first"}}))
	records := func() []string {
		return in.collectionAt("rust-frontend-service", collection).IDs("get", `"include":[]`)
	}
	before := [][]string{records(), in.workloads()}
	return func() {
		in.kubectl("annotate", "chroma", "demo", "upgraded=true")
		in.waitCondition("demo", "RestartPending", "True", "SettingsOutdated")
		in.says(in.kubectl("get", "networkpolicies", "-o", "name"), "/chroma-components")
		if diff := cmp.Diff(before, [][]string{records(), in.workloads()}); diff != "" || len(before[0]) != 9 {
			t.Errorf("the upgrade changed the 9 records or what runs: -before, +after:\n%s", diff)
		}
		in.must(in.add(in.admin(), collection, ""))
		in.waitIndexed(collection) // The old Pods work behind the new policy.
		in.chromaCommand(fine, "restart", "demo", "--yes", "--wait", "--timeout=10m")
		in.waitCount(collection, 19)
		in.checkNoSecrets()
		in.compareFilters()
	}
}

func (in *installation) collectionAt(service, id string) filters.Collection {
	return filters.Collection{
		TB: in.T, Client: &http.Client{Transport: in.node.Transport(), Timeout: 2 * time.Minute},
		URL: "http://" + in.addressOf(service) + ":8000/api/v2" + recordsPath(id, ""),
	}
}

// compareFilters with a single node. TestTransferWithDistributedServers does that with more filters.
func (in *installation) compareFilters() {
	in.apply(manifest("single", "1.5.9", func(map[string]any) {}))
	in.waitReady("single", "1.5.9")
	single, err := in.client("single-rw", "").CreateCollection(in.Context(), client.Collection{Name: "filtered"})
	in.must(err)
	filters.Comparison{
		Generator: filters.New(in.T, rand.New(rand.NewPCG(3, 4)), true), Rounds: 10,
		Single: in.collectionAt("single-rw", single.ID), Distributed: in.collectionAt("rust-frontend-service", in.collection("filtered")),
	}.Run()
}

// oldVald has only the required fields, so each restart of an agent would empty it.
func oldVald(t *testing.T) func() {
	t.Helper()
	s := newShortestVald(t)
	s.apply(s.manifestOf(s.spec))
	s.pollState("all Pods current and ready", s.rolledOut)
	s.spread("before", 50)
	stored := func() []any { return []any{s.agentProcesses(), len(s.stored(s.valdAgents()[0]))} }
	before := stored()
	return func() {
		s.reconcile()
		s.waitNarrowDiscoverer()
		s.waitServing()
		s.works("check vor/small")
		if diff := cmp.Diff(before, stored()); diff != "" || before[1] != 50 {
			t.Errorf("the upgrade changed the agents or their 50 vectors: -before, +after:\n%s", diff)
		}
	}
}
