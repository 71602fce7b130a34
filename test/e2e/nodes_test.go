//go:build e2e && linux

package e2e

import (
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func TestDrainAndLostNode(t *testing.T) {
	s := newScene(t, 1)
	s.addWorkers()
	n := newNodeScene(s)
	n.drainUnderLoad(n.serverNode())
	n.hasEachWriteOnce()
	n.spreadGateway()

	node := n.serverNode()
	n.duringOutage("a power cut", func() {
		s.must(s.node.CutPower(t.Context(), node))
		s.waitNodeLost(kindChroma, "demo", node, untilNodeLost)
		s.says(s.shown(unhealthy, "status", "demo"), taintCommand(node))
		s.taint(node)
		n.waitBack(untilBack)
	})
}

// spreadGateway follows the advice of check after a drain.
func (n *nodeScene) spreadGateway() {
	n.Helper()
	advice := regexp.MustCompile(`kubectl\s+(delete\s+pod\s+-n\s+\S+\s+demo-gateway-\S+)`)
	n.kubectl("rollout", "status", "deployment/demo-gateway", "--timeout=2m")
	command := advice.FindStringSubmatch(n.shown(fine, "check", "demo"))
	if command == nil {
		n.Fatal("check does not say that both Pods of the gateway share a Node")
	}
	n.kubectl(append(strings.Fields(command[1]), "--wait=false")...)
	n.waitState("a gateway on each worker", patience, func() (string, bool) {
		nodes := n.kubectl("get", "pods", "-l", gatewayPods, "-o", "jsonpath={.items[*].spec.nodeName}")
		return nodes, sets.New(strings.Fields(nodes)...).HasAll(cluster.Workers()...)
	})
}

const gatewayPods = "app.kubernetes.io/component=gateway"

func TestGatewaySpreadsOverZones(t *testing.T) {
	s := newScene(t, 1)
	s.addWorkers()
	s.kubectl("uncordon", cluster.NodeName)
	// The first Node has the most Pods, so only its zone speaks for it.
	s.kubectl("label", "nodes", "--all", "--overwrite", corev1.LabelTopologyZone+"=b")
	s.kubectl("label", "node", cluster.NodeName, "--overwrite", corev1.LabelTopologyZone+"=a")
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["gateway"] = map[string]any{} }))
	for range 3 {
		s.waitGateway("demo")
		s.kubectl("rollout", "status", "deployment/demo-gateway", "--timeout=2m")
		nodes := s.kubectl("get", "pods", "-l", gatewayPods, "-o", "jsonpath={.items[*].spec.nodeName}")
		if strings.Count(nodes, cluster.NodeName) != 1 {
			t.Errorf("want one Pod in each zone, got the Nodes %s", nodes)
		}
		s.kubectl("delete", "pods", "-l", gatewayPods, "--force")
	}
}

// Kubernetes looks for the Pods of a deleted Node every 20 s, and then waits 40 s. That wait can end just after a look,
// so it removes them up to a minute later than those of a tainted Node.
func TestDeletedNode(t *testing.T) {
	s := newScene(t, 1)
	s.addWorkers()
	n := newNodeScene(s)
	old := s.pod("demo")
	n.duringOutage("a deleted Node", func() {
		s.must(s.node.CutPower(t.Context(), old.Spec.NodeName))
		s.waitNodeLost(kindChroma, "demo", old.Spec.NodeName, untilNodeLost)
		s.kubectl("delete", "node", old.Spec.NodeName)
		deleted := time.Now()
		s.statusNames("demo", "Evicted")
		n.waitBack(untilBack + time.Minute - time.Since(deleted))
	})
}

func TestCutNetwork(t *testing.T) {
	s := newScene(t, 1)
	n := newNodeScene(s, evictedSoon) // The gateway stays on the first Node.
	s.addWorkers()
	n.moveServer()
	for _, evicted := range []bool{false, true} {
		old := s.pod("demo")
		node := old.Spec.NodeName
		n.duringOutage("a cut network", func() {
			n.cutDuringWrite(node)
			s.waitNodeLost(kindChroma, "demo", node, untilNodeLost)
			if evicted {
				n.waitEvicted()
			}
			s.statusNames("demo", "NodeLost")
			s.must(s.node.RestoreNetwork(t.Context(), node))
			n.waitBack(patience)
		})
		if replaced := s.pod("demo").UID != old.UID; replaced != evicted {
			t.Errorf("the Pod was evicted: %t, and replaced: %t", evicted, replaced)
		}
	}
}

// cutDuringWrite cuts the network while the server works on a write. The limits of GatewayAvailable promise 502 within 20 s.
func (n *nodeScene) cutDuringWrite(node string) {
	n.Helper()
	path := filepath.Join(n.folderOf("demo"), "chroma.sqlite3")
	database, err := sql.Open("sqlite", "file:"+path+"?_txlock=immediate&_pragma=busy_timeout(10000)")
	n.must(err)
	defer database.Close()
	lock, err := database.BeginTx(n.Context(), nil)
	n.must(err)
	answered := make(chan error, 1)
	go func() { answered <- n.addRecord(n.Context(), client.NewVia(n.address, n.connect(n.token, false))) }()
	time.Sleep(2 * time.Second)
	n.must(errors.Join(n.node.CutNetwork(n.Context(), node), lock.Rollback()))
	n.wait("an answer to the write", 20*time.Second, func() (string, bool) { return "none", len(answered) > 0 })
	n.says(fmt.Sprint(<-answered), "502")
}

// moveCrossplane starts the selected Pods of Crossplane's namespace again, on a Node that is not cordoned.
func (s *scene) moveCrossplane(selection ...string) {
	s.Helper()
	s.Cleanup(func() { // Without power, the leader would keep its lease for a minute.
		for _, command := range []string{
			"cordon " + strings.Join(cluster.Workers(), " "),
			"scale deployment crossplane --replicas=1 -n " + crossplaneNamespace,
			"delete pods -l release=crossplane -n " + crossplaneNamespace,
		} {
			_, err := s.run(contextOf(s.T), nil, "kubectl", strings.Fields(command)...)
			s.must(err)
		}
	})
	s.kubectl(append([]string{"-n", crossplaneNamespace, "delete", "pods"}, selection...)...)
	s.kubectl("-n", crossplaneNamespace, "rollout", "status", "deployments")
}

func TestDrainWithCrossplane(t *testing.T) {
	s := newScene(t, 1)
	s.addWorkers()
	s.kubectl("cordon", cluster.Workers()[1])
	s.moveCrossplane("--all")
	n := newNodeScene(s)
	s.kubectl("uncordon", cluster.Workers()[1])
	for range 2 { // Only the first drain pulls images.
		n.drainUnderLoad(n.serverNode())
	}
	s.logf("%s: a second Pod of Crossplane waits on the other Node", t.Name())
	s.kubectl("cordon", n.serverNode())
	s.kubectl("-n", crossplaneNamespace, "scale", "deployment", "crossplane", "--replicas=2")
	s.kubectl("-n", crossplaneNamespace, "rollout", "status", "deployments")
	n.drainUnderLoad(n.serverNode())
	n.hasEachWriteOnce()
}

// Crossplane has a connection to each Pod of the function, and waits two minutes for an answer.
func TestLostNodeWithFunction(t *testing.T) {
	s := newScene(t, 1)
	s.addWorkers()
	node, other := cluster.Workers()[0], cluster.Workers()[1]
	s.kubectl("cordon", other)
	pods := s.kubectl("-n", crossplaneNamespace, "get", "pods", "-l", functionPods, "-o", "jsonpath={..metadata.name}")
	s.moveCrossplane(strings.Fields(pods)[0])
	s.kubectl("cordon", node)
	s.kubectl("uncordon", other)
	s.moveCrossplane("-l", crossplanePods)
	s.kubectl("cordon", other)
	s.kubectl("uncordon", node)
	n := newNodeScene(s)
	s.kubectl("uncordon", other)
	n.duringOutage("a power cut", func() {
		s.must(s.node.CutPower(t.Context(), node))
		s.waitNode(node, "Unknown")
		time.Sleep(time.Second) // Kubernetes then marks the Pods.
		s.statusNames("demo", "NodeLost")
		s.waitNodeLost(kindChroma, "demo", node, 3*time.Minute)
		s.taint(node)
		n.waitBack(untilBack)
	})
}

func TestLostNodeOfDistributed(t *testing.T) {
	s := newScene(t, 0)
	s.addWorkers()
	s.startStore()
	s.applyDistributed("demo")
	s.waitRuns(distributed.Versions()[0].Commit, 5*time.Minute, func() {})
	node := s.kubectl("get", "pod", "rust-log-service-0", "-o", "jsonpath={.spec.nodeName}")
	s.must(s.node.CutPower(t.Context(), node))
	s.waitNodeLost(kindChroma, "demo", node, untilNodeLost)
	s.says(s.shown(unhealthy, "status", "demo"), taintCommand(node))
	s.says(s.shown(fine, "explain", "demo"), taintCommand(node))
	s.taint(node)
	s.waitRuns(distributed.Versions()[0].Commit, 5*time.Minute, func() {})
}

// The frontends stay on the first Node, with their connections to the lost sysdb.
func TestDistributedServersLoseSysDB(t *testing.T) {
	requireChromaImages(t)
	s := newScene(t, 0)
	in := &installation{scene: s, owner: s, stopPostgres: s.startPostgres(), stopStore: s.startStore()}
	in.install(nil)
	books := in.collection("books")
	s.addWorkers()
	s.kubectl("delete", "pods", "-l", "app=sysdb")
	s.kubectl("rollout", "status", "deployment/sysdb", "--timeout=2m")
	s.wait("a write through the moved sysdb", patience, func() (string, bool) {
		_, err := in.admin().CreateCollection(t.Context(), client.Collection{Name: "moved"})
		return fmt.Sprint(err), err == nil
	})
	s.must(in.add(in.admin(), books, ""))
	node := s.kubectl("get", "pods", "-l", "app=sysdb", "-o", "jsonpath={.items[0].spec.nodeName}")
	s.must(s.node.CutPower(t.Context(), node))
	s.waitNodeLost(kindChroma, "demo", node, untilNodeLost)
	s.taint(node)
	s.waitCondition("demo", "Repaired", "True", "CompactorRestarted") // They follow the frontends.
	in.waitSettled(3 * time.Minute)
	s.must(in.add(in.admin(), books, ""))
	if count, err := in.admin().Count(t.Context(), books); err != nil || count != 20 {
		t.Errorf("want 20 records, got %d: %v", count, err)
	}
}

func TestValdLostNode(t *testing.T) {
	s := newValdScene(t)
	s.addWorkers()
	s.kubectl("label", "nodes", "--all", "namespace=vald", "type=general")
	s.kubectl("label", "node", cluster.NodeName, "type-") // Vald's strict spread counts cordoned and lost Nodes too.
	s.change(s.spec)
	s.admit("all", "ingress: [{}]") // The test connects from another Node, and its policy replaces the default one.
	s.waitAdmitted()
	s.fill()
	s.waitSaved()
	node := s.valdAgents()[0].Spec.NodeName
	s.must(s.node.CutPower(t.Context(), node))
	s.waitNodeLost(kindValdOperatorRelease, "small", node, untilNodeLost)
	s.says(s.shown(unhealthy, "status", "vor/small"), taintCommand(node), "vald-agent-0")
	s.kubectl("delete", "node", node)
	s.change(s.spec)
	s.hasAllVectors()
}

// TestNodeEvents plays 30 events in a seeded order, while clients write without retries.
func TestNodeEvents(t *testing.T) {
	s := newScene(t, 1)
	s.addWorkers()
	s.startStore()
	s.createBackupSecret()
	n := newNodeScene(s, evictedSoon, backedUp("0 3 1 1 *"))
	random := rand.New(rand.NewPCG(s.firstSeed(), 0))
	anyNode := func() string { return append(cluster.Workers(), n.serverNode())[random.IntN(3)] }
	events := []func(){
		func() { n.drainUnderLoad(anyNode()) },
		func() { n.cutPower(anyNode(), random.IntN(2) == 0) },
		func() { n.cutNetwork(anyNode(), random.IntN(2) == 0) },
		n.changeVersion,
		func() {
			n.underLoad("a backup", func() { s.chromaCommand(fine, "backup", "create", "demo", "--wait") })
		},
	}
	for i, event := range random.Perm(30) {
		s.logf("%s: event %d with E2E_SEED=%d", t.Name(), i+1, s.firstSeed())
		events[event%len(events)]()
		s.kubectl("rollout", "status", "deployment/demo-gateway", "--timeout=2m")
		s.waitGateway("demo")
		s.statusNames("demo", "")
		n.hasAcknowledgedWrites()
	}
}

func backedUp(schedule string) func(map[string]any) {
	return func(spec map[string]any) {
		spec["backup"] = map[string]any{"schedule": schedule, "repositorySecret": map[string]any{"name": "demo-backup"}}
	}
}

func (n *nodeScene) changeVersion() {
	n.version = map[string]string{"1.5.0": "1.5.9", "1.5.9": "1.5.0"}[n.version]
	n.underLoad("a change to "+n.version, func() {
		n.apply(n.manifest())
		n.waitReady("demo", n.version)
	})
}

// cutPower of a Node, which returns after its taint, or without one.
func (n *nodeScene) cutPower(node string, tainted bool) {
	n.logf("%s: %s loses power, tainted: %t", n.Name(), node, tainted)
	n.duringOutage("a power cut", func() {
		n.must(n.node.CutPower(n.Context(), node))
		n.namesLostNode(node)
		if tainted {
			n.taint(node)
			n.waitBack(untilBack)
		}
		n.powerOn(node)
		if tainted {
			n.kubectl("taint", "node", node, outOfService+"-")
		}
		n.waitBack(patience)
	})
}

// cutNetwork of a Node, which returns after the eviction of the server, or before it.
func (n *nodeScene) cutNetwork(node string, evicted bool) {
	n.logf("%s: %s loses its network, until the eviction: %t", n.Name(), node, evicted)
	n.duringOutage("a cut network", func() {
		n.must(n.node.CutNetwork(n.Context(), node))
		n.namesLostNode(node)
		if evicted && node == n.serverNode() {
			n.waitEvicted()
			n.statusNames("demo", "NodeLost")
		}
		n.must(n.node.RestoreNetwork(n.Context(), node))
		n.waitNode(node, "True")
		n.waitBack(patience)
	})
}

// namesLostNode checks that the status names a lost Node if it has a Pod of the Chroma, and otherwise nothing.
func (n *nodeScene) namesLostNode(node string) {
	n.Helper()
	if node == n.serverNode() {
		n.waitNodeLost(kindChroma, "demo", node, untilNodeLost)
		n.statusNames("demo", "NodeLost")
		return
	}
	n.waitNode(node, "Unknown")
	time.Sleep(3 * time.Second) // Kubernetes then marks the Pods, and counts them.
	want := ""
	// A Pod that an earlier event has evicted can still be there. Another one has replaced it.
	const notEvicted = "go-template={{range .items}}{{if not .metadata.deletionTimestamp}}{{.metadata.name}} {{end}}{{end}}"
	if strings.Contains(n.kubectl("get", "pods", "-o", notEvicted, "--field-selector=spec.nodeName="+node), "demo-gateway") {
		want = "NodeLost"
	}
	n.wantAttention("demo", want, false) // While another gateway Pod serves, NotReconciled comes first.
}
