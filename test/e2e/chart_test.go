//go:build e2e && linux

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// newChartScene is a scene for a test that removes the chart. Its end installs the chart with the usual values.
func newChartScene(t *testing.T, volumes int) *scene {
	t.Helper()
	if world.node == nil || chosenInstaller() != chartBesideProvider {
		skip.CannotRunf(t, "the test needs the chart beside another team's provider, on its own node")
	}
	s := newScene(t, volumes)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
		defer cancel()
		if err := s.installChart(ctx, cluster.Registry, "--reset-values"); err != nil {
			t.Error(err)
		}
	})
	return s
}

// uninstallChart and return the log of its Job, as docs/start/install.md says. Not every tool prints that log.
func (s *scene) uninstallChart() string {
	s.Helper()
	if _, err := s.run(s.Context(), nil, "helm", "uninstall", "function-chroma", "--namespace", crossplaneNamespace); err != nil {
		s.Fatal(err)
	}
	return s.kubectl("logs", "-n", crossplaneNamespace, "job/function-chroma-delete")
}

// removeChart from a cluster without Chromas.
func (s *scene) removeChart() {
	s.Helper()
	s.waitState("the objects of earlier tests gone", 3*time.Minute, func() (string, bool) {
		seen := s.kubectl("get", "chromas,valdoperatorreleases", "-A", "-o", "name")
		return seen, seen == ""
	})
	s.says(s.uninstallChart(), "function-chroma was removed")
	s.waitState("everything removed", patience, func() (string, bool) {
		seen := s.installedObjects() + s.kubectl("get", "functions.pkg.crossplane.io,xrd", "-o", "name")
		return seen, seen == ""
	})
}

// installedObjects with their UIDs.
func (s *scene) installedObjects() string {
	s.Helper()
	// Kubernetes 1.30 sends an empty list of policies without items, and kubectl takes it for an object.
	return s.kubectl("get", "-A", "-l", "app.kubernetes.io/name=function-chroma", "-o",
		`jsonpath={range .items[?(@.metadata.uid)]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp}{"\n"}{end}`,
		"functions.pkg.crossplane.io,configurations,deploymentruntimeconfigs,imageconfigs,managedresourceactivationpolicies,clusterproviderconfigs,"+
			"validatingadmissionpolicies,validatingadmissionpolicybindings,clusterroles,clusterrolebindings,"+
			"serviceaccounts,secrets,networkpolicies,poddisruptionbudgets")
}

// checkNeighbour has its settings, and its Object still writes. The first releases overwrite these settings, so the tests of this file
// have to run before TestUpgradeFromRelease.
func (s *scene) checkNeighbour() {
	s.Helper()
	got := s.kubectl("get", "clusterproviderconfig/default", "deploymentruntimeconfig/provider-kubernetes", "provider/neighbour", "-o",
		`jsonpath={range .items[*]}{.metadata.generation}{.metadata.labels}{.metadata.deletionTimestamp} {end}`)
	got += s.kubectl("get", "serviceaccount/provider-kubernetes", "-n", crossplaneNamespace, "-o", "jsonpath={.metadata.annotations.team}")
	got += s.kubectl("get", "pods", "-n", crossplaneNamespace, "-l", providerPods, "-o", "jsonpath= {.items[*].spec.serviceAccountName}")
	if diff := cmp.Diff("1 1 1 neighbour provider-kubernetes", got); diff != "" {
		s.Errorf("the other team's settings: -want, +got:\n%s", diff)
	}
	s.kubectl("patch", "objects.kubernetes.m.crossplane.io/neighbour", "-n", "default", "--type=merge",
		"-p", `{"spec":{"forProvider":{"manifest":{"data":{"written":"`+s.unique+`"}}}}}`)
	s.waitState("the other team's ConfigMap", patience, func() (string, bool) {
		seen, _ := s.tryKubectl("get", "configmap/neighbour", "-n", "default", "-o", "jsonpath={.data.written}")
		return seen, seen == s.unique
	})
}

// TestChart leaves another team's provider alone, and removes nothing while a Chroma exists that is newer than the release.
func TestChart(t *testing.T) {
	s := newChartScene(t, 1)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.checkNeighbour()

	t.Log("The Objects of Chromas cannot delete a PVC")
	output, _ := s.tryKubectl("delete", "pvc", chroma.PVCName("demo"), "--dry-run=server",
		"--as=system:serviceaccount:"+crossplaneNamespace+":function-chroma-objects")
	s.says(output, "cannot delete PVCs")

	t.Log("Only the objects of an earlier release are protected from pruning")
	s.kubectl("delete", "clusterproviderconfig", "default", "--dry-run=server")
	const role = "function-chroma:provider-kubernetes"
	s.kubectl("create", "clusterrole", role, "--verb=get", "--resource=persistentvolumeclaims")
	s.kubectl("label", "clusterrole", role, "app.kubernetes.io/name=function-chroma")
	output, _ = s.tryKubectl("delete", "clusterrole", role)
	s.says(output, "--keep-default")
	_, fix, _ := strings.Cut(output, "first run: kubectl ")
	s.kubectl(strings.Fields(fix)...)
	s.kubectl("delete", "clusterrole", role)

	t.Log("Uninstalling")
	before := s.installedObjects()
	s.says(s.uninstallChart(), "Nothing was removed, because Chroma")
	if diff := cmp.Diff(before, s.installedObjects()); diff != "" {
		t.Errorf("helm uninstall: -before, +after:\n%s", diff)
	}
}

// TestChartRemoval removes everything without a Chroma. A new installation with other settings uses the retained PVC.
func TestChartRemoval(t *testing.T) {
	s := newChartScene(t, 1)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	s.kubectl("delete", "chroma", "demo")
	s.removeChart()
	s.checkNeighbour()
	s.kubectl("get", "crd", "memberlists.chroma.cluster")

	s.apply(map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "packages", "namespace": crossplaneNamespace},
		"type": "kubernetes.io/dockerconfigjson", "stringData": map[string]any{".dockerconfigjson": `{"auths": {}}`},
	})
	if err := s.installChart(t.Context(), cluster.Registry, "--set", "input.agent.pullSecrets={agent},pullSecrets={packages}"); err != nil {
		t.Fatal(err)
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.verify("demo")
	got := s.kubectl("get", "pod", chroma.PodName("demo"), "-o", "jsonpath={.spec.imagePullSecrets[*].name}") +
		s.kubectl("get", "deployments", "-n", crossplaneNamespace, "-o", "jsonpath= {.items[*].spec.template.spec.imagePullSecrets[*].name}")
	if diff := cmp.Diff("agent packages", got); diff != "" {
		t.Errorf("pull secrets: -want, +got:\n%s", diff)
	}
}

// TestPluginUninstalls leaves an installation by Helm alone. It removes its own installation, but only after the last Chroma.
func TestPluginUninstalls(t *testing.T) {
	s := newChartScene(t, 1)
	s.says(s.chromaCommand(fine, "check"), "function-chroma:"+release)
	s.says(s.chromaCommand(refused, "uninstall", "--yes"), "helm uninstall function-chroma -n "+crossplaneNamespace)
	s.removeChart()
	s.says(s.chromaCommand(unhealthy, "check"), "function-chroma is not installed", "kubectl chroma install")

	s.chromaCommand(fine, "install", "--registry", cluster.Registry, "--version", release, "--crossplane-namespace", crossplaneNamespace, "--apply", "--yes")
	s.chromaCommand(fine, "check")
	s.says(s.chromaCommand(fine, "create", "demo", "--tokens", "--size", "1Gi", "--memory", "512Mi", "--image", "1.5.9", "--apply"), "token create")
	s.waitCondition("demo", "ServerReady", "False", "AccessNeedsSecrets")
	s.says(s.chromaCommand(unhealthy, "status", "demo"), "kubectl chroma token create demo")
	s.chromaCommand(fine, "token", "create", "demo", "admin")
	s.chromaCommand(fine, "status", "demo", "--watch", "--timeout", "3m")
	s.chromaCommand(fine, "check", "demo")
	s.says(s.chromaCommand(fine, "logs", "demo", "--all-containers"), "chroma  ", "watch  ", "admin")
	s.says(s.chromaCommand(refused, "uninstall", "--yes"), "chroma "+s.namespace+"/demo")

	s.chromaCommand(fine, "delete", "demo", "--keep-data", "--wait", "--yes")
	s.says(s.chromaCommand(fine, "uninstall", "--yes"), "function-chroma was removed")
	s.wait("everything removed", patience, func() (string, bool) {
		seen := s.installedObjects() + s.kubectl("get", "functions.pkg.crossplane.io,xrd", "-o", "name")
		return seen, seen == ""
	})
	s.checkNeighbour()
	s.kubectl("get", "crd/memberlists.chroma.cluster", "pvc/"+chroma.PVCName("demo"))
}
