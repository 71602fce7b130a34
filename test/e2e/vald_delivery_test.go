//go:build e2e && linux

package e2e

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestValdDelivery moves Vald to a second cluster and back. The old Vald stays until the new one is ready and the command in the status
// has confirmed the switch. While the old cluster cannot be reached, the status names it.
func TestValdDelivery(t *testing.T) {
	s := newScene(t, 0)
	if s.node == nil {
		skip.CannotRunf(t, "your own cluster has no second API server")
	}
	s.installValdRelease(s.config.Host, s.standInChart())
	s.kubectl("create", "role", "vald", "--verb=get,create,patch,update,delete", "--resource=valdreleases.vald.vdaas.org")
	s.kubectl("create", "rolebinding", "vald", "--role=vald", "--serviceaccount=crossplane-system:provider-kubernetes")
	s.connect("here", false)
	s.connect("there", true)
	tokyo, osaka := s.namespace+"-tokyo", s.namespace+"-osaka"
	search := s.valdManifest()
	composition := s.copyComposition("valdoperatorreleases."+valdv1.Group, "delivery", map[string]any{"vald": map[string]any{"delivery": "Objects"}})
	search["spec"].(map[string]any)["crossplane"] = map[string]any{"compositionRef": map[string]any{"name": composition}}
	setClusters := func(entry int, active bool, clusters ...valdv1.Cluster) {
		infrastructure := search["spec"].(map[string]any)["infrastructure"].([]any)[entry].(map[string]any)
		infrastructure["active"], infrastructure["clusters"] = active, clusters
	}
	setClusters(0, true, valdv1.Cluster{Name: "tokyo", ID: "here"})
	setClusters(1, false, valdv1.Cluster{Name: "osaka", ID: "here"})
	s.apply(search)
	s.waitVald("search", valdv1.PhaseCompleted, tokyo)

	t.Log("Observed without a permission, and with only get")
	s.waitObserved("Unknown", "ValdNotObservable", "True")
	s.kubectl("create", "role", "observe", "--verb=get", "--resource=statefulsets,deployments")
	s.kubectl("create", "rolebinding", "observe", "--role=observe", "--serviceaccount=crossplane-system:provider-kubernetes")
	s.waitObserved("True", "ValdServing", "True")
	s.kubectl("cordon", cluster.NodeName)
	s.Cleanup(func() { s.Log(s.run(contextOf(t), nil, "kubectl", "uncordon", cluster.NodeName)) })
	s.kubectl("delete", "pod", "vald-agent-0")
	s.waitObserved("False", "ValdNotReady", "False")
	s.kubectl("uncordon", cluster.NodeName)

	t.Log("Another id for the same cluster, with another dimension")
	s.connect("alias", false)
	ngt := untyped.At[map[string]any](&unstructured.Unstructured{Object: search}, "spec", "vectorEngine", "vald", "agent", "ngt")
	dimension := ngt["dimension"]
	ngt["dimension"] = 5
	setClusters(0, true, valdv1.Cluster{Name: "tokyo", ID: "alias"})
	s.apply(search)
	s.waitConditionOf(kindValdOperatorRelease, "search", "UpgradeBlocked", "True", "IndexSettingsChange")
	s.kubectl("wait", "objects.kubernetes.m.crossplane.io/"+tokyo+".here", "--for=delete", "--timeout="+patience.String())
	if got := s.kubectl("get", "valdrelease", tokyo, "-o", "jsonpath={.spec.agent.ngt.dimension}"); got != fmt.Sprint(dimension) {
		t.Fatalf("the ValdRelease has the dimension %s, want %v", got, dimension)
	}
	ngt["dimension"] = dimension

	t.Log("Another id")
	setClusters(0, true, valdv1.Cluster{Name: "tokyo", ID: "there"})
	s.apply(search)
	s.waitConditionOf(kindObject, "lookup-"+tokyo+".there", "Synced", "False", "ReconcileError")
	s.waitVald("search", valdv1.PhaseWaitingCreateVrs, tokyo)
	s.startOtherCluster()
	s.kubectl("--server="+cluster.OtherAddress, "create", "namespace", s.namespace)
	s.installValdRelease(cluster.OtherAddress, s.standInChart())
	// Otherwise provider-kubernetes waits up to a minute before it tries again.
	s.kubectl("annotate", "objects.kubernetes.m.crossplane.io", "--all", "test=served")
	s.waitVald("search", valdv1.PhaseCompleted, tokyo)
	s.says(s.kubectl("--server="+cluster.OtherAddress, "get", "networkpolicies,clusterroles", "-o", "name"), "/access-"+tokyo, "/"+valdv1.DiscovererRole)
	// The other cluster has no Nodes and no controllers, so its Vald is not ready until the test says so.
	s.waitObserved("False", "ValdNotReady", "False")
	s.waitConditionOf(kindValdOperatorRelease, "search", "SwitchPending", "True", "SuccessorNotDeployed")
	s.kubectl("--server="+cluster.OtherAddress, "patch", "statefulset/vald-agent", "deployment/vald-lb-gateway", "--subresource=status",
		"-p", `{"status":{"replicas":1,"readyReplicas":1}}`)
	s.waitObserved("True", "ValdServing", "True")
	s.confirmSwitch("tokyo (alias)")
	s.waitVald("search", valdv1.PhaseCompleted)
	if got := s.otherReleases(); got != tokyo {
		t.Fatalf("the other cluster has the ValdReleases %q, want %s", got, tokyo)
	}

	t.Log("Blue and green, while the old cluster cannot be reached")
	setClusters(0, false, valdv1.Cluster{Name: "tokyo", ID: "there"})
	setClusters(1, true, valdv1.Cluster{Name: "osaka", ID: "here"})
	s.apply(search)
	s.waitVald("search", valdv1.PhaseCompleted, osaka)
	s.waitObserved("True", "ValdServing", "True")
	s.do("stop", cluster.OtherAPIServer)
	s.kubectl("annotate", "objects.kubernetes.m.crossplane.io", tokyo+".there", "test=stopped", "--overwrite")
	s.waitConditionOf(kindObject, tokyo+".there", "Synced", "False", "ReconcileError")
	s.confirmSwitch("tokyo (there)")
	if message := s.waitConditionOf(kindValdOperatorRelease, "search", "SwitchPending", "True",
		"OldClusterUnreachable"); !strings.Contains(message, "tokyo (there)") {
		t.Errorf("the condition does not name the old cluster: %s", message)
	}
	s.startOtherCluster()
	s.waitConditionOf(kindValdOperatorRelease, "search", "SwitchPending", "False", "SwitchComplete")
	s.wait("the old ValdRelease deleted", patience, func() (string, bool) {
		seen := s.otherReleases()
		return seen, seen == ""
	})

	// In this order, the deletion of the namespace does not hang.
	s.kubectl("delete", "valdoperatorrelease", "search", "--cascade=foreground", "--timeout="+patience.String())
	s.kubectl("delete", "namespace", s.namespace, "--timeout="+patience.String())
}

// waitObserved waits for the conditions ServerReady and Ready. The function and the provider each look once a minute.
func (s *scene) waitObserved(status, reason, ready string) {
	s.Helper()
	s.wait("ServerReady="+status+" "+reason, 2*patience, func() (string, bool) {
		search, err := s.get(s.Context(), kindValdOperatorRelease, s.namespace, "search")
		if err != nil || search == nil {
			return fmt.Sprint(err), false
		}
		gotStatus, gotReason, message := conditionOf(search, "ServerReady")
		gotReady, _, _ := conditionOf(search, "Ready")
		return "Ready=" + gotReady + " " + message, gotStatus == status && gotReason == reason && gotReady == ready
	})
}

// confirmSwitch with the command in the status, which names the old Vald.
func (s *scene) confirmSwitch(old string) {
	s.Helper()
	message := s.waitConditionOf(kindValdOperatorRelease, "search", "SwitchPending", "True", "SwitchUnconfirmed")
	_, command, found := strings.Cut(message, ": kubectl ")
	if !found || !strings.Contains(message, " "+old+".") {
		s.Fatalf("the condition does not name %s and a command: %s", old, message)
	}
	s.kubectl(strings.Fields(command)...)
}
