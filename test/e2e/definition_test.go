//go:build e2e && linux

package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/apis"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

// TestRefusedDefinition installs a version whose definition has a too expensive rule, as an upgrade and into an empty cluster. The
// good version can be installed at once afterwards. At the end, Helm takes over from the plugin.
func TestRefusedDefinition(t *testing.T) {
	const version, message, cost = "v0.1.1", "the API server refuses the CRD", "estimated rule cost exceeds budget"
	s := newChartScene(t, 0)
	chart := s.pushRefusedVersion(version)
	check := []string{"check", "-f", filepath.Join(s.root, "examples", "single-node.yaml"), "-o", "json"}

	t.Log("An upgrade: the previous CRD stays established")
	if _, err := s.run(t.Context(), nil, "helm", "upgrade", "function-chroma", chart, "--namespace", crossplaneNamespace); err == nil {
		t.Error("Helm reports no failure")
	}
	s.says(s.kubectl("logs", "-n", crossplaneNamespace, "job/function-chroma-install"), message, cost, "helm rollback")
	s.says(s.chromaCommand(unhealthy, check...), message, cost)
	s.wait("the whole message where the next step says", patience, func() (string, bool) {
		seen := s.kubectl("describe", "xrd", "chromas.chroma.chromadotnet.org")
		return "no event", strings.Contains(seen, cost)
	})
	if _, err := s.run(t.Context(), nil, "helm", "rollback", "function-chroma", "--namespace", crossplaneNamespace); err != nil {
		t.Fatal(err)
	}

	t.Log("A new installation: the kind does not exist")
	s.removeChart()
	install := []string{"install", "--apply", "--yes", "--registry", cluster.Registry, "--version"}
	administrator := *s
	administrator.namespace = crossplaneNamespace // For install, -n names the namespace of Crossplane.
	s.says(administrator.chromaCommand(refused, append(install, version)...), message, cost)
	s.says(s.chromaCommand(unhealthy, "check", "demo", "-o", "json"), "the kind Chroma does not exist", message, cost)
	administrator.chromaCommand(fine, append(install, release)...)

	if err := s.installChart(t.Context(), cluster.Registry, "--take-ownership"); err != nil {
		t.Fatal(err)
	}
	s.says(administrator.chromaCommand(refused, append(install, release)...), "Use helm upgrade")
}

// pushRefusedVersion of the packages, and return its chart. The function is that of the release under test.
func (s *scene) pushRefusedVersion(version string) (chart string) {
	s.Helper()
	source, output := s.TempDir(), s.TempDir()
	files := map[string][]byte{"crossplane.yaml": []byte("apiVersion: meta.pkg.crossplane.io/v1\nkind: Configuration\nmetadata: {name: configuration-chroma}\n")}
	var xrd map[string]any
	text, err := apis.Files().ReadFile(definition.KindChroma.Path())
	if err = errors.Join(err, yaml.Unmarshal(text, &xrd)); err != nil {
		s.Fatal(err)
	}
	expensive := map[string]any{
		"type": "array", "items": map[string]any{"type": "string"},
		"x-kubernetes-validations": []any{map[string]any{"rule": "self.all(a, self.all(b, a.contains(b)))"}},
	}
	served := xrd["spec"].(map[string]any)["versions"].([]any)[0].(map[string]any)
	editErr := unstructured.SetNestedField(served, expensive, "schema", "openAPIV3Schema", "properties", "spec", "properties", "expensive")
	var chromaErr, valdErr error
	files["chroma.yaml"], chromaErr = yaml.Marshal(xrd)
	files["vald.yaml"], valdErr = apis.Files().ReadFile(definition.KindValdOperatorRelease.Path())
	for file, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(source, file), content, 0o600))
	}
	builder, archive := filepath.Join(output, "build"), filepath.Join(output, "configuration.xpkg")
	if err := errors.Join(err, editErr, chromaErr, valdErr, s.goBuild(s.Context(), builder, "./package/build")); err != nil {
		s.Fatal(err)
	}
	for _, command := range [][]string{
		{builder, "-chart", "-root", s.root, "-output", output, "-version", version, "-registry", cluster.Registry},
		{"crossplane", "xpkg", "build", "--package-root=" + source, "--examples-root=" + filepath.Join(output, "none"), "--package-file=" + archive},
		{"crossplane", "xpkg", "push", "--package-files=" + archive, cluster.Registry + "/configuration-chroma:" + version},
	} {
		if _, err := s.run(s.Context(), nil, command[0], command[1:]...); err != nil {
			s.Fatal(err)
		}
	}
	repository, err := name.NewRepository(cluster.Registry+"/function-chroma", name.Insecure)
	if err != nil {
		s.Fatal(err)
	}
	options := []remote.Option{remote.WithContext(s.Context()), remote.WithTransport(s.node.Transport())}
	function, err := remote.Get(repository.Tag(release), options...)
	if err == nil {
		err = remote.Tag(repository.Tag(version), function, options...)
	}
	if err != nil {
		s.Fatal(err)
	}
	return filepath.Join(output, "function-chroma-chart.tgz")
}
