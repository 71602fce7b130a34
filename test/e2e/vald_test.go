//go:build e2e && linux

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

var (
	kindValdOperatorRelease = kindOf(valdv1.Group, "v1", "valdoperatorreleases", valdv1.Kind)
	kindValdRelease         = kindOf(valdv1.Group, "v1", "valdreleases", valdv1.KindValdRelease)
)

// TestVald generates a ValdRelease for each cluster, with the schema of Vald's definition. The function restores deleted and edited ValdReleases,
// deletes those of removed clusters, and never changes those of other owners.
func TestVald(t *testing.T) {
	overlap(t)
	s := newScene(t, 0)
	s.installValdRelease(s.config.Host, s.sharedChart())
	search := s.valdManifest()
	release := func(cluster string) string { return s.namespace + "-" + cluster }

	s.apply(search)
	s.waitVald("search", valdv1.PhaseCompleted, release("tokyo"), release("osaka"), release("taiwan"))
	first, err := s.get(t.Context(), kindValdRelease, s.namespace, release("tokyo"))
	if err != nil {
		t.Fatal(err)
	}
	if got, _, _ := unstructured.NestedFieldNoCopy(first.Object, "spec", "agent", "ngt", "dimension"); fmt.Sprint(got) != "768" {
		t.Errorf("the ValdRelease has dimension %v, want 768", got)
	}
	generation := s.kubectl("get", "valdoperatorrelease", "search", "-o", "jsonpath={.status.managedGeneration}")
	if got := first.GetLabels()[valdv1.LabelManagedGeneration]; got == "" || got != generation {
		t.Errorf("label %s: want %s, got %q", valdv1.LabelManagedGeneration, generation, got)
	}

	s.kubectl("delete", "valdrelease", release("tokyo"), "--wait=false")
	took := s.waitState("deleted ValdRelease created again", patience, func() (string, bool) {
		now, err := s.get(t.Context(), kindValdRelease, s.namespace, release("tokyo"))
		return fmt.Sprint(err), err == nil && now != nil && now.GetUID() != first.GetUID()
	})
	s.logf("TestVald: a manually deleted ValdRelease is back after %.2f s", took.Seconds())
	s.waitVald("search", valdv1.PhaseCompleted, release("tokyo"), release("osaka"), release("taiwan"))

	s.kubectl("patch", "valdrelease", release("osaka"), "--type=merge", "-p", `{"spec":{"agent":{"ngt":{"dimension":3}}}}`)
	s.waitState("edited ValdRelease restored", patience, func() (string, bool) {
		now, err := s.get(t.Context(), kindValdRelease, s.namespace, release("osaka"))
		if err != nil || now == nil {
			return fmt.Sprint(err), false
		}
		got, _, _ := unstructured.NestedFieldNoCopy(now.Object, "spec", "agent", "ngt", "dimension")
		return fmt.Sprint(got), fmt.Sprint(got) == "768"
	})

	// Crossplane's own writes to the spec do not raise the generation label.
	if now := s.kubectl("get", "valdoperatorrelease", "search", "-o", "jsonpath={.status.managedGeneration}"); now != generation {
		t.Errorf("the managed generation changed from %s to %s without a change of the spec", generation, now)
	}
	// While a new cluster has no id, all ValdReleases stay.
	taiwan := valdv1.Cluster{Name: "taiwan", ID: "gke-taiwan-1"}
	setStandby(search, true, taiwan, valdv1.Cluster{Name: "seoul"})
	s.apply(search)
	s.waitConditionOf(kindValdOperatorRelease, "search", "WaitingClusterCreate", "Unknown", "Pending")
	s.waitVald("search", valdv1.PhaseWaitingClusterCreate, release("tokyo"), release("osaka"), release("taiwan"))

	// If the id of a cluster disappears, its ValdRelease stays unchanged.
	before, err := s.get(t.Context(), kindValdRelease, s.namespace, release("taiwan"))
	if err != nil || before == nil {
		t.Fatalf("cannot find the ValdRelease of taiwan: %v", err)
	}
	setStandby(search, true, valdv1.Cluster{Name: "taiwan"})
	s.apply(search)
	s.waitVald("search", valdv1.PhaseCompleted, release("tokyo"), release("osaka"), release("taiwan"))
	if message := s.waitConditionOf(kindValdOperatorRelease, "search", "WaitingClusterCreate", "True",
		"Succeeded"); !strings.Contains(message, "taiwan (gke-taiwan-1)") {
		t.Errorf("the condition does not name the cluster without an id: %s", message)
	}
	after, err := s.get(t.Context(), kindValdRelease, s.namespace, release("taiwan"))
	if err != nil || after == nil || after.GetUID() != before.GetUID() || after.GetGeneration() != before.GetGeneration() {
		t.Errorf("the ValdRelease of taiwan changed with the missing id: %v, before %v, after %v", err, before, after)
	}

	// When its entry is no longer active, the function deletes its ValdRelease. Without volumes, that needs a permission.
	s.waitConditionOf(kindValdOperatorRelease, "search", "ServerReady", "True", "ValdServing")
	setStandby(search, false, valdv1.Cluster{Name: "taiwan"})
	s.apply(search)
	s.waitConditionOf(kindValdOperatorRelease, "search", "UpgradeBlocked", "True", "RemovalLosesVectors")
	s.chromaCommand(fine, "allow", "change", "vor/search", "--yes")
	s.waitVald("search", valdv1.PhaseCompleted, release("tokyo"), release("osaka"))
	setStandby(search, true, taiwan)

	// The function does not take over the ValdRelease of another owner.
	s.kubectl("delete", "valdoperatorrelease", "search")
	s.waitNoValdReleases()
	s.apply(foreignRelease(release("taiwan")))
	s.apply(search)
	s.waitState("name conflict", patience, func() (string, bool) {
		seen := s.kubectl("get", "valdoperatorrelease", "search", "-o", "jsonpath={.status.conditions[?(@.status=='False')].message}")
		return seen, strings.Contains(seen, release("taiwan"))
	})
	foreign, err := s.get(t.Context(), kindValdRelease, s.namespace, release("taiwan"))
	if err != nil || foreign == nil {
		t.Fatalf("the ValdRelease of another user is gone: %v", err)
	}
	if got, _, _ := unstructured.NestedFieldNoCopy(foreign.Object, "spec", "agent", "ngt", "dimension"); fmt.Sprint(got) != "4" ||
		len(foreign.GetOwnerReferences()) > 0 {
		t.Errorf("the ValdRelease of another user was taken over: dimension %v, owners %v", got, foreign.GetOwnerReferences())
	}
	s.deleteValds()
}

// valdManifest is the example with three clusters, each with one small agent and no volume. All are in the cluster of the test.
func (s *scene) valdManifest() map[string]any {
	s.Helper()
	overlay := s.readValues("test/e2e/manifests/vald-overlay.yaml").
		With("agent.minReplicas", 1).With("agent.resources.requests.memory", "20M")
	example := s.readValues("examples/vald-clusters.yaml")
	unstructured.RemoveNestedField(example, "spec", "crossplane")
	return example.With("metadata.namespace", s.namespace).
		With(inEngine+atOverlay, map[string]any(overlay)).With(inEngine+atVolumes, false).With(inEngine+"vald.gateway.indexReplica", 1)
}

// inEngine leads from a manifest to the member vald of a valdSpec.
const inEngine = "spec.vectorEngine."

// setStandby changes the clusters of the second entry.
func setStandby(search map[string]any, active bool, clusters ...valdv1.Cluster) {
	standby := search["spec"].(map[string]any)["infrastructure"].([]any)[1].(map[string]any)
	standby["active"], standby["clusters"] = active, clusters
}

// foreignRelease is a ValdRelease that the function did not create.
func foreignRelease(name string) map[string]any {
	return map[string]any{
		"apiVersion": valdv1.GroupVersion().String(), "kind": valdv1.KindValdRelease,
		"metadata": map[string]any{"name": name}, "spec": map[string]any{"agent": map[string]any{"ngt": map[string]any{"dimension": 4}}},
	}
}

func (s *scene) waitNoValdReleases() {
	s.Helper()
	s.waitState("ValdReleases gone", patience, func() (string, bool) {
		seen := s.kubectl("get", "valdreleases", "-o", "name")
		return seen, strings.TrimSpace(seen) == ""
	})
}

// waitVald until the ValdOperatorRelease is in a phase, and exactly these ValdReleases exist.
func (s *scene) waitVald(name string, phase valdv1.Phase, releases ...string) {
	s.Helper()
	slices.Sort(releases)
	s.waitState(fmt.Sprintf("%s %s with %d ValdReleases", name, phase, len(releases)), 2*patience, func() (string, bool) {
		// The function and the provider each reconcile once a minute.
		vor := read[valdv1.ValdOperatorRelease](s, kindValdOperatorRelease, name)
		list, err := s.client.Resource(kindValdRelease.resource).Namespace(s.namespace).List(s.Context(), listAll)
		if err != nil || vor == nil {
			return fmt.Sprint(err), false
		}
		var got []string
		for _, item := range list.Items {
			got = append(got, item.GetName())
		}
		slices.Sort(got)
		var conditions []string
		for _, condition := range vor.Status.Conditions {
			conditions = append(conditions, fmt.Sprintf("%s=%s %s %s", condition.Type, condition.Status, condition.Reason, condition.Message))
		}
		return fmt.Sprintf("phase %s, %v, %s", vor.Status.Phase, got, strings.Join(conditions, "; ")),
			vor.Status.Phase == phase && vor.Status.ObservedGeneration == vor.Generation && cmp.Equal(releases, got)
	})
}
