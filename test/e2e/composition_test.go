//go:build e2e && gitops && linux

package e2e

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

// composedChroma is the name that examples/composition gives the Chroma.
const composedChroma = "shop-vectors"

// TestOwnComposition applies examples/composition, and uses the plugin on its Chroma.
func TestOwnComposition(t *testing.T) {
	s := newScene(t, 0)
	s.must(s.pushTool(t.Context(), "function-patch-and-transform", cluster.Registry))
	platform := filepath.Join(s.root, "examples/composition/platform.yaml")
	s.kubectl("apply", "-f", platform)
	t.Cleanup(func() {
		if _, err := s.run(contextOf(t), nil, "kubectl", "delete", "-f", platform, "--wait=false"); err != nil {
			t.Error(err)
		}
	})
	s.must(s.untilHealthy(t.Context(), kindFunction))
	s.kubectl("wait", "--for=condition=Established", "xrd/vectorstores.platform.example.org")
	t.Run("SingleNode", composeSingleNode)
	t.Run("Distributed", composeDistributed)
}

// applyStore waits until the VectorStore of the example is Ready with the endpoint of its Chroma.
func (s *scene) applyStore(host string) {
	s.Helper()
	s.kubectl("apply", "-f", filepath.Join(s.root, "examples/composition/store.yaml"))
	s.kubectl("wait", "--for=condition=Ready", "vectorstore/shop", "--timeout=5m")
	got := s.kubectl("get", "vectorstore/shop", "-o", "jsonpath={.status.endpoint}")
	if diff := cmp.Diff(s.chroma(composedChroma).Status.Endpoint, got); diff != "" || !strings.Contains(got, host) {
		s.Errorf("want the endpoint of %s: -Chroma, +VectorStore:\n%s", host, diff)
	}
}

// patchComposition replaces a field of the Chroma's resource in the example's Composition.
func (s *scene) patchComposition(field string, value any) {
	s.Helper()
	patch, err := json.Marshal([]any{map[string]any{"op": "add", "path": "/spec/pipeline/0/input/resources/0/" + field, "value": value}})
	s.must(err)
	s.kubectl("patch", "composition", "vectorstore", "--type=json", "-p", string(patch))
}

func composeSingleNode(t *testing.T) {
	s := newScene(t, 3)
	s.applyStore(chroma.ServiceName(composedChroma))
	s.write(composedChroma)

	d := newDisaster(s, kindChroma, composedChroma, "7103")
	s.patchComposition("base/spec/backup", restoringBackup())
	s.waitState("the CronJob", patience, eachSecond(func() (string, bool) {
		found := s.kubectl("get", "cronjobs", "-o", "name")
		return found, found != ""
	}))
	s.shown(fine, "status", composedChroma, "--watch")
	d.backUp("BackupSucceeded")
	for _, line := range []string{
		"check NAME --deep", "explain NAME", "logs NAME", "history NAME", "volume list", "restart NAME --yes --wait", "compact NAME --yes --wait",
		"hibernate NAME --yes", "wake NAME --wait", "restore latest --into NAME --replace --yes", "status NAME",
	} {
		if output := s.shown(fine, strings.Fields(strings.ReplaceAll(line, "NAME", composedChroma))...); strings.Contains(output, "undo this change") {
			t.Errorf("%s warns of the Composition, which does not set its field", line)
		}
	}
	s.verify(composedChroma)
	const parent = "the Composition of VectorStore shop will undo this change"
	s.says(s.shown(refused, "upgrade", "apply", composedChroma, "--image=1.5.10", "--check-registry=false", "--yes"), parent, "set spec.image")
	s.says(s.shown(fine, "delete", composedChroma, "--keep-data", "--dry-run=client"), parent)

	t.Log("A VectorStore with another UID finds the backups")
	d.loseNamespace()
	d.applyFiles()
	s.applyStore(chroma.ServiceName(composedChroma))
	d.waitRestored("Restored")
	s.verify(composedChroma)
	s.kubectl("delete", "vectorstore/shop", "--cascade=foreground")
}

func composeDistributed(t *testing.T) {
	s := newScene(t, 0)
	s.standIns()
	s.makeBucket()
	s.patchComposition("base/spec", s.distributedManifest(distributed.Versions()[0].Commit)["spec"])
	s.kubectl("patch", "composition", "vectorstore", "--type=json", "-p", `[{"op": "remove", "path": "/spec/pipeline/0/input/resources/0/patches/1"}]`)
	s.applyStore("rust-frontend-service")
	s.shown(fine, "status", composedChroma, "--watch")
	status := s.shown(fine, "status", composedChroma, "--verbose")
	if strings.Contains(status, "not seen") || !strings.Contains(status, "StatefulSet") {
		t.Error("want all objects in the status")
	}
	s.shown(fine, "restart", composedChroma, "--yes", "--wait")
	s.kubectl("delete", "vectorstore/shop", "--cascade=foreground")
}
