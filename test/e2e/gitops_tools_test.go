//go:build e2e && gitops && linux

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

// A syncState is what a tool says about a commit.
type syncState string

const (
	syncProgressing syncState = "Progressing"
	syncHealthy     syncState = "Healthy"
	syncDegraded    syncState = "Degraded"
)

// A gitTool keeps a namespace equal to a repository. It prunes, and it undoes manual changes every few seconds.
type gitTool interface {
	// manager is the name of its field manager.
	manager() string
	// follow creates or changes the object that names the repository.
	follow(s *scene, url string, active bool)
	// state also returns all that the tool says about the objects.
	state(s *scene, revision string) (state syncState, details string)
}

var (
	kindApplication   = kindOf("argoproj.io", "v1alpha1", "applications", "Application")
	kindKustomization = kindOf("kustomize.toolkit.fluxcd.io", "v1", "kustomizations", "Kustomization")
)

// flux has its objects in a namespace.
type flux struct {
	namespace string
	// healthChecks replace the wait for all objects, unless they are nil.
	healthChecks []any
}

func (s *scene) startFlux() flux {
	s.Helper()
	const storage = "127.0.0.1:9190"
	start := func(tool string, flags ...string) {
		s.installDefinitions(tool, "config/crd/bases")
		s.startController(append([]string{filepath.Join(s.binaries, tool), "--metrics-addr=0", "--health-addr=0", "--log-level=error"}, flags...)...)
	}
	start("source-controller", "--storage-path="+s.TempDir(), "--storage-addr="+storage, "--storage-adv-addr="+storage)
	start("kustomize-controller")
	return flux{namespace: s.namespace}
}

func (flux) manager() string { return "kustomize-controller" }

// follow with the example's Kustomization. Only its interval is shorter.
func (f flux) follow(s *scene, url string, active bool) {
	s.Helper()
	metadata := map[string]any{"name": s.namespace, "namespace": f.namespace}
	s.apply(map[string]any{
		"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "GitRepository", "metadata": metadata,
		"spec": map[string]any{"url": url, "interval": "3s", "ref": map[string]any{"branch": "main"}},
	})
	s.apply(s.readValues("examples/gitops/flux-kustomization.yaml").With("metadata", metadata).With("spec.path", "./").
		With("spec.sourceRef.name", s.namespace).With("spec.interval", "10s").With("spec.suspend", !active).
		With("spec.wait", f.healthChecks == nil).With("spec.healthChecks", append([]any{}, f.healthChecks...)))
}

func (f flux) state(s *scene, revision string) (syncState, string) {
	object, err := s.get(s.Context(), kindKustomization, f.namespace, s.namespace)
	if object == nil {
		return syncProgressing, fmt.Sprint(err)
	}
	attempted, _, _ := unstructured.NestedString(object.Object, "status", "lastAttemptedRevision")
	status, reason, message := conditionOf(object, "Ready")
	switch details := reason + ": " + message; {
	case status == "True" && strings.Contains(message, revision):
		return syncHealthy, details
	case reason == "HealthCheckFailed" && strings.Contains(attempted, revision) && strings.Contains(message, "Failed"):
		return syncDegraded, details
	default:
		return syncProgressing, details
	}
}

// argoCD has its objects in a namespace.
type argoCD struct{ namespace string }

// startArgoCD from the folder in E2E_ARGOCD, with the example's health checks.
func (s *scene) startArgoCD() argoCD {
	s.Helper()
	folder := os.Getenv("E2E_ARGOCD")
	for _, file := range []string{"application-crd.yaml", "appproject-crd.yaml"} {
		s.establish(filepath.Join(folder, file))
	}
	partOf := map[string]any{"app.kubernetes.io/part-of": "argocd"}
	s.apply(map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "argocd-cm", "labels": partOf}})
	s.kubectl("patch", "configmap", "argocd-cm", "--patch-file", filepath.Join(s.root, "examples/gitops/argocd-cm.yaml"))
	s.secret("argocd-secret", map[string]any{"server.secretkey": "unused"})
	s.apply(values.Values{"apiVersion": "argoproj.io/v1alpha1", "kind": "AppProject"}.With("metadata.name", "default").
		With("spec.sourceRepos", []any{"*"}).
		With("spec.destinations", []any{map[string]any{"server": "*", "namespace": "*"}}).
		With("spec.clusterResourceWhitelist", []any{map[string]any{"group": "*", "kind": "*"}}))

	const redis, repositories = "--redis=127.0.0.1:6379", "127.0.0.1:9181"
	program := filepath.Join(folder, "argocd")
	s.start("redis-server", "--bind", "127.0.0.1", "--save", "")
	s.startController("ARGOCD_BINARY_NAME=argocd-repo-server", "ARGOCD_GPG_ENABLED=false", program, redis, "--loglevel=warn", "--disable-tls",
		"--address=127.0.0.1", "--port=9181", "--metrics-address=127.0.0.1", "--metrics-port=9182", "--revision-cache-expiration=2s")
	s.startController("ARGOCD_BINARY_NAME=argocd-application-controller", "ARGOCD_FAKE_IN_CLUSTER=true", program, redis, "--loglevel=warn",
		"--namespace="+s.namespace, "--repo-server="+repositories, "--repo-server-plaintext", "--metrics-port=9183", "--persist-resource-health",
		"--app-resync=10", "--app-resync-jitter=0", "--self-heal-timeout-seconds=5")
	return argoCD{s.namespace}
}

func (argoCD) manager() string { return "argocd-controller" }

func (a argoCD) follow(s *scene, url string, active bool) {
	s.Helper()
	s.apply(a.application(s, map[string]any{"repoURL": url, "path": ".", "targetRevision": "main"}).With("spec.syncPolicy.automated.enabled", active))
}

func (a argoCD) application(s *scene, source map[string]any) values.Values {
	return values.Values{"apiVersion": "argoproj.io/v1alpha1", "kind": kindApplication.name}.
		With("metadata", map[string]any{"name": s.namespace, "namespace": a.namespace}).
		With("spec.project", "default").With("spec.source", source).
		With("spec.destination", map[string]any{"server": "https://kubernetes.default.svc", "namespace": s.namespace}).
		With("spec.syncPolicy.automated", map[string]any{"prune": true, "selfHeal": true})
}

// installChart as docs/guides/gitops.md says.
func (a argoCD) installChart(s *scene) {
	s.Helper()
	chart := "oci://" + cluster.Registry + "/charts/function-chroma"
	s.apply(values.Values{"apiVersion": "v1", "kind": "Secret"}.
		With("metadata", map[string]any{"name": "chart", "namespace": a.namespace, "labels": map[string]any{"argocd.argoproj.io/secret-type": "repository"}}).
		With("stringData", map[string]any{"type": "oci", "url": chart, "insecureOCIForceHttp": "true"}))
	example := s.readValues("examples/gitops/argocd-application.yaml")
	s.apply(example.With("metadata.name", s.namespace).With("metadata.namespace", a.namespace).With("spec.source.repoURL", chart))
	s.waitSync(a, "", syncHealthy)
}

func (a argoCD) state(s *scene, revision string) (syncState, string) {
	object, err := s.get(s.Context(), kindApplication, a.namespace, s.namespace)
	if object == nil {
		return syncProgressing, fmt.Sprint(err)
	}
	status := values.Values(object.Object)
	at := func(path string) string { return fmt.Sprint(status.At("status." + path)) }
	details := strings.Join([]string{at("sync.status"), at("health.status"), at("operationState.message"), at("conditions")}, " ")
	resources, _ := status.At("status.resources").([]any)
	for _, item := range resources {
		if resource := values.Values(item.(map[string]any)); resource.At("status") != "Synced" || resource.At("health.message") != nil {
			details += fmt.Sprintf("; %v %v: %v %v", resource["kind"], resource["name"], resource["status"], resource["health"])
		}
	}
	if !strings.Contains(at("sync.revision"), revision) || at("sync.status") != "Synced" || at("operationState.phase") != "Succeeded" {
		return syncProgressing, details
	}
	return syncState(at("health.status")), details
}

// waitSync until a tool says something about a revision. It returns the details.
func (s *scene) waitSync(tool gitTool, revision string, want syncState) (details string) {
	s.Helper()
	s.wait(fmt.Sprint(tool.manager(), " ", want), 6*time.Minute, eachSecond(func() (string, bool) {
		var got syncState
		got, details = tool.state(s, revision)
		return details, got == want
	}))
	return details
}
