//go:build e2e && linux

package e2e

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// TestPluginVald runs every command that supports ValdOperatorReleases.
func TestPluginVald(t *testing.T) {
	overlap(t)
	s := newScene(t, 0)
	s.installValdRelease(s.config.Host, s.sharedChart())
	search := s.valdManifest()
	s.apply(search)

	t.Log("Looking")
	s.says(s.chromaCommand(fine, "status", "vor/search", "-w", "--timeout", "2m"), "search  Completed")
	release := func(cluster string) string { return s.namespace + "-" + cluster }
	s.matches(s.chromaCommand(fine, "status", "vor/search"), `tokyo +hot +active +gke-tokyo-1 +ValdRelease `+release("tokyo"),
		`osaka +hot +active +gke-osaka-1 +ValdRelease `+release("osaka"), `taiwan +standby +active +gke-taiwan-1 +ValdRelease `+release("taiwan"))
	s.matches(s.chromaCommand(fine, "status", "-A"), s.namespace+` +vor/search +Completed`)
	s.says(s.chromaCommand(fine, "explain", "vor/search"), "Succeeded", "Completed")
	archive := filepath.Join(t.TempDir(), "report.zip")
	s.chromaCommand(fine, "report", "vor/search", "-f", archive)
	s.checkReport(archive, "valdoperatorrelease-search", "valdrelease-"+release("tokyo"), "function-function-chroma")
	s.chromaCommand(fine, "check", "vor/search")

	t.Log("Rendering")
	s.checkRendered(search, release("tokyo"), release("osaka"), release("taiwan"))

	t.Log("Waiting for a cluster")
	taiwan := valdv1.Cluster{Name: "taiwan", ID: "gke-taiwan-1"}
	setStandby(search, true, taiwan, valdv1.Cluster{Name: "seoul"})
	s.apply(search)
	s.waitConditionOf(kindValdOperatorRelease, "search", "WaitingClusterCreate", "Unknown", "Pending")
	s.says(s.chromaCommand(unhealthy, "status", "vor/search"), "waiting for cluster", "seoul",
		"no id yet", "kubectl edit valdoperatorrelease search -n "+s.namespace)
	s.says(s.chromaCommand(fine, "explain", "vor/search"), "Pending")

	t.Log("A missing id")
	setStandby(search, true, valdv1.Cluster{Name: "taiwan"})
	s.apply(search)
	s.waitVald("search", valdv1.PhaseCompleted, release("tokyo"), release("osaka"), release("taiwan"))
	s.matches(s.chromaCommand(fine, "status", "vor/search"), `taiwan +standby +active +gke-taiwan-1 +ValdRelease `+release("taiwan"))

	t.Log("A ValdRelease of another owner")
	s.kubectl("delete", "valdoperatorrelease", "search")
	s.waitNoValdReleases()
	s.apply(foreignRelease(release("taiwan")))
	setStandby(search, true, taiwan)
	s.apply(search)
	s.waitConditionOf(kindValdOperatorRelease, "search", "WaitingCreateVrs", "False", "Failed")
	s.says(s.chromaCommand(unhealthy, "status", "vor/search"), release("taiwan"), "already exists",
		"kubectl get valdrelease/"+release("taiwan")+" -n "+s.namespace+" -o yaml")
	s.deleteValds()
}

// rendered returns the specs of the ValdReleases that kubectl chroma render prints, by name.
func (s *scene) rendered(search map[string]any) map[string]any {
	s.Helper()
	text, err := json.Marshal(search)
	if err != nil {
		s.Fatal(err)
	}
	file := filepath.Join(s.TempDir(), "search.json")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		s.Fatal(err)
	}
	rendered := map[string]any{}
	decoder := yaml.NewYAMLOrJSONDecoder(strings.NewReader(s.chromaCommand(fine, "render", "-f", file)), 4096)
	for {
		object := &unstructured.Unstructured{}
		if err := decoder.Decode(object); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			s.Fatalf("cannot read what was rendered: %v", err)
		}
		if object.GetKind() == valdv1.KindValdRelease {
			rendered[object.GetName()] = object.Object["spec"]
		}
	}
	return rendered
}

// checkRendered compares the output of kubectl chroma render with the ValdReleases in the cluster.
func (s *scene) checkRendered(search map[string]any, names ...string) {
	s.Helper()
	rendered, live := s.rendered(search), map[string]any{}
	for _, name := range names {
		object, err := s.get(s.Context(), kindValdRelease, s.namespace, name)
		if err != nil || object == nil {
			s.Fatalf("cannot find ValdRelease %s: %v", name, err)
		}
		live[name] = object.Object["spec"]
	}
	if diff := cmp.Diff(live, rendered); diff != "" {
		s.Errorf("ValdReleases: -in the cluster, +rendered:\n%s", diff)
	}
}
