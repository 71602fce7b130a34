//go:build e2e && linux

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// What docs/reference/figures.md promises after a Node is NotReady, and after its taint.
const untilNodeLost, untilBack = 15 * time.Second, 30 * time.Second

// evictedSoon lets Kubernetes evict the Pods of a lost Node after 25 s, instead of five minutes.
func evictedSoon(spec map[string]any) {
	spec["tolerations"] = []any{map[string]any{
		"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 25,
	}}
}

// A nodeScene has the Chroma demo, with tokens and a gateway, and fails if two of its Pods ever run at once.
type nodeScene struct {
	*application

	version string
	changes []func(spec map[string]any)
}

func newNodeScene(s *scene, changes ...func(spec map[string]any)) *nodeScene {
	s.Helper()
	const token = "T0ken.s3cret~5b2e"
	_, err := s.pluginProgram(s.Context()) // The build would compete with the clients.
	s.must(err)
	s.kubectl("create", "secret", "generic", "demo-tokens", "--from-literal=app="+token)
	n := &nodeScene{version: "1.5.9", changes: changes}
	s.apply(n.manifest())
	s.waitReady("demo", n.version)
	s.waitGateway("demo")
	n.application = s.newApplication("demo", token, nil)
	n.watchVolume()
	return n
}

func (n *nodeScene) manifest() map[string]any {
	object := manifest("demo", n.version, func(spec map[string]any) {
		spec["access"] = map[string]any{"tokensSecret": map[string]any{"name": "demo-tokens"}}
		spec["gateway"] = map[string]any{}
		for _, change := range n.changes {
			change(spec)
		}
	})
	allowed := map[string]any{chroma.AnnotationAllowDowngrade: chroma.AnnotationTrue}
	object["metadata"] = map[string]any{"name": "demo", "annotations": allowed}
	return object
}

// watchVolume counts Pods, and not servers: on one machine, the agent's lock would hold back a second server.
func (n *nodeScene) watchVolume() {
	volume, watching := filepath.Base(n.folderOf("demo")), &sync.WaitGroup{}
	if pods := podsThatMount(volume); len(pods) != 1 {
		n.Fatalf("want one Pod with processes on the volume, got %v", pods)
	}
	n.Cleanup(watching.Wait)
	watching.Go(func() {
		for ; n.Context().Err() == nil; time.Sleep(time.Second / 2) {
			if pods := podsThatMount(volume); len(pods) > 1 {
				n.Errorf("two Pods run on the volume: %v", sets.List(pods))
				return
			}
		}
	})
}

var podInCgroup = regexp.MustCompile(`/pod[0-9a-f-]{36}`)

func podsThatMount(volume string) sets.Set[string] {
	pods := sets.New[string]()
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, process := range processes {
		groups, _ := os.ReadFile(process + "/cgroup")
		if pod := podInCgroup.Find(groups); pod != nil {
			if mounts, _ := os.ReadFile(process + "/mountinfo"); bytes.Contains(mounts, []byte(volume+" /data ")) {
				pods.Insert(string(pod))
			}
		}
	}
	return pods
}

func (n *nodeScene) serverNode() string { return n.pod("demo").Spec.NodeName }

// moveServer lets a server from before addWorkers start on a worker.
func (n *nodeScene) moveServer() {
	n.Helper()
	old := n.pod("demo")
	n.evict(old.Name)
	n.waitNewServer("demo", old.UID, n.version)
}

// drainUnderLoad drains a Node, and uncordons it afterwards. No request may fail.
func (n *nodeScene) drainUnderLoad(node string) {
	n.Helper()
	n.underLoad("the drain of "+node, func() {
		n.drain(node)
		n.waitReady("demo", n.version)
	})
	n.kubectl("uncordon", node)
}

// duringOutage sends requests that may fail. Afterwards, the server must have each write that it has acknowledged.
func (n *nodeScene) duringOutage(what string, outage func()) {
	n.Helper()
	ctx, cancel := context.WithCancel(n.Context())
	defer cancel()
	before := len(n.acknowledged)
	n.sendDuring(ctx, func() {
		defer cancel() // A request to a gateway on the lost Node would wait for its timeout.
		time.Sleep(time.Second)
		outage()
	}, func([]tally) {})
	n.forgetConnections()
	if len(n.acknowledged) == before {
		n.Errorf("%s: no write was acknowledged", what)
	}
	n.hasAcknowledgedWrites()
}

// forgetConnections ends an outage for the clients' Node. Linux tracks their connections to a lost gateway for minutes,
// and would send a later one from the same port to its old address.
func (n *nodeScene) forgetConnections() {
	service := read[corev1.Service](n.scene, kindService, chroma.ServiceName("demo")).Spec.ClusterIP
	deleted, _ := n.run(n.Context(), nil, "conntrack", "--delete", "--orig-dst", service) // It fails without an entry.
	n.logf("%s: %d connections were never answered", n.Name(), strings.Count(deleted, "UNREPLIED"))
}

func (n *nodeScene) hasAcknowledgedWrites() {
	n.Helper()
	found, err := client.NewVia(n.address, n.connect(n.token, false)).Get(n.Context(), n.collection, client.Selection{})
	n.must(err)
	if lost := sets.New(n.acknowledged...).Delete(found.IDs...); len(lost) > 0 {
		n.Errorf("%d acknowledged writes are lost: %.500v", len(lost), fmt.Sprint(sets.List(lost)))
	}
	n.logf("%s: %d writes acknowledged, %d stored", n.Name(), len(n.acknowledged), len(found.IDs))
}

// waitBack waits until the Chroma is Ready again.
func (n *nodeScene) waitBack(limit time.Duration) {
	n.Helper()
	n.waitState("the server back", limit, func() (string, bool) { return n.settled("demo", image(n.version)) })
}

// waitEvicted waits until Kubernetes has evicted the server from its lost Node, and the grace period is over.
func (n *nodeScene) waitEvicted() {
	n.Helper()
	n.waitState("the eviction", 2*patience, func() (string, bool) {
		end := n.pod("demo").DeletionTimestamp
		return fmt.Sprint(end), end != nil && time.Now().After(end.Time)
	})
}

// waitNodeLost waits until a Node is NotReady, and then for the condition that names it.
func (s *scene) waitNodeLost(of kind, name, node string, limit time.Duration) {
	s.Helper()
	s.waitNode(node, "Unknown")
	s.waitState("NodeLost on "+name, limit, func() (string, bool) {
		object, err := s.get(s.Context(), of, s.namespace, name)
		s.must(err)
		_, reason, message := conditionOf(object, "ServerReady")
		return reason + " " + message, reason == "NodeLost" && strings.Contains(message, taintCommand(node))
	})
}

func taintCommand(node string) string { return "kubectl taint node " + node + " " + outOfService }

func (s *scene) taint(node string) { s.kubectl(strings.Fields(taintCommand(node))[1:]...) }

// statusNames checks the most important problem in kubectl chroma status. Empty: there is none, once the status is current.
// A problem of the server must show at once, even while Crossplane is behind.
func (s *scene) statusNames(target, reason string) {
	s.Helper()
	s.wantAttention(target, reason, reason != "")
}

// wantAttention of kubectl chroma status, at once or when the status is current.
func (s *scene) wantAttention(target, reason string, atOnce bool) {
	s.Helper()
	program, err := s.pluginProgram(s.Context())
	s.must(err)
	var status v1.Status
	s.wait("a reconciled status", patience, eachSecond(func() (string, bool) {
		output, _ := s.command(s.Context(), program, "status", target, "-n", s.namespace, "-o", "json").Output()
		status = v1.Status{}
		s.must(json.Unmarshal(output, &status))
		return status.Headline, atOnce || status.Attention != "NotReconciled"
	}))
	if status.Attention != reason {
		s.Errorf("status %s: want %q, got %q: %s", target, reason, status.Attention, status.Headline)
	}
}
