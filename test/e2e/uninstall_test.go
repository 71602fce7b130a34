//go:build e2e && linux

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// TestConfigurationRemoved deletes the Configuration before the Chroma. The server keeps running, and the Chroma can be deleted. After a new
// installation, a Chroma with the same name has the data.
func TestConfigurationRemoved(t *testing.T) {
	const name = "configuration-chroma"
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	pod := s.pod("demo").UID
	configuration := s.removeConfiguration(t.Context(), name)
	installed := false
	t.Cleanup(func() {
		if installed {
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
		defer cancel()
		if _, err := s.run(ctx, nil, "kubectl", "delete", "chroma", "demo", "-n", s.namespace, "--ignore-not-found", "--timeout=1m"); err != nil {
			t.Error(err)
		}
		s.waitNoDefinitions(ctx, name)
		s.installConfiguration(ctx, name, configuration)
	})

	s.waitCondition("demo", "Synced", "False", "ReconcileError")
	s.says(s.chromaCommand(unhealthy, "status", "demo"), "Crossplane has no Composition for", "kubectl chroma install")
	// Crossplane has reconciled the remaining definition several times by now.
	time.Sleep(20 * time.Second)
	if now := s.chroma("demo"); now == nil || now.DeletionTimestamp != nil {
		t.Error("the Chroma was deleted with the Configuration")
	}
	if now := s.pod("demo"); now == nil || now.UID != pod || now.DeletionTimestamp != nil {
		t.Error("the server stopped")
	}
	s.verify("demo")

	pvc := s.pvc("demo").UID
	s.says(s.chromaCommand(fine, "delete", "demo", "--keep-data", "--wait", "--yes"), "PVC "+chroma.PVCName("demo")+" was kept")
	s.waitNoDefinitions(t.Context(), name)
	s.installConfiguration(t.Context(), name, configuration)
	installed = true
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.verify("demo")
	if s.pvc("demo").UID != pvc {
		t.Error("the PVC was replaced")
	}
}

// removeConfiguration and return its manifest. Without its labels and annotations, Helm would not know it again in later tests.
func (s *scene) removeConfiguration(ctx context.Context, name string) string {
	s.Helper()
	object, err := s.get(ctx, kindConfiguration, "", name)
	if err != nil || object == nil {
		s.Fatalf("cannot find Configuration %s: %v", name, err)
	}
	if _, err := s.run(ctx, nil, "kubectl", "delete", "configuration", name, "--timeout=2m"); err != nil {
		s.Fatal(err)
	}
	object.Object["metadata"] = map[string]any{"name": name, "labels": object.GetLabels(), "annotations": object.GetAnnotations()}
	delete(object.Object, "status")
	text, err := object.MarshalJSON()
	if err != nil {
		s.Fatal(err)
	}
	return string(text)
}

// waitNoDefinitions until Kubernetes has deleted the definitions of a removed Configuration. Crossplane first waits until no object of these
// kinds exists.
func (s *scene) waitNoDefinitions(ctx context.Context, of string) {
	s.Helper()
	err := s.until(ctx, "definitions of "+of+" gone", 2*time.Minute, func(ctx context.Context) (string, bool) {
		// A CRD can still be terminating after its XRD is gone.
		output, err := s.run(ctx, nil, "kubectl", "get", "xrd,crd", "-o", "name")
		return output, err == nil && !strings.Contains(output, chroma.Group) && !strings.Contains(output, "valdoperatorreleases."+valdv1.Group)
	})
	if err != nil {
		s.Fatal(err)
	}
}

// installConfiguration and wait until the API server serves Chromas.
func (s *scene) installConfiguration(ctx context.Context, name, configuration string) {
	s.Helper()
	if err := s.applyText(ctx, []byte(configuration)); err != nil {
		s.Fatal(err)
	}
	if err := s.untilHealthy(ctx, kindConfiguration); err != nil {
		s.Fatal(err)
	}
	err := s.until(ctx, "kind Chroma served by "+name, 2*time.Minute, func(ctx context.Context) (string, bool) {
		output, err := s.run(ctx, nil, "kubectl", "get", "chromas", "-A")
		return output, err == nil
	})
	if err != nil {
		s.Fatal(err)
	}
}

// waitNoComposites of earlier tests, whose namespaces are still being deleted. For some seconds after Crossplane has
// started, a definition has no finalizer. If it is deleted then, Crossplane loses its permission to finish them.
func (s *scene) waitNoComposites() {
	s.Helper()
	s.waitState("composites of earlier tests gone", 2*time.Minute, func() (string, bool) {
		left := s.kubectl("get", "chromas,valdoperatorreleases", "-A", "-o", "name")
		return left, strings.TrimSpace(left) == ""
	})
}

// replaceConfiguration removes a Configuration and installs another one.
func (s *scene) replaceConfiguration(before, after string) {
	s.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.Context()), 5*time.Minute)
	defer cancel()
	configuration := s.removeConfiguration(ctx, before)
	s.waitNoDefinitions(ctx, before)
	s.installConfiguration(ctx, after, strings.ReplaceAll(configuration, before, after))
}
