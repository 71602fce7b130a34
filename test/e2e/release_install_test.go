//go:build e2e && linux

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/releases"
)

// A build has the packages of one state of the source in the registry of the node, and its plugin.
type build struct{ source, version, plugin string }

// has says whether a file of the source contains a text.
func (b build) has(file, text string) bool {
	content, err := os.ReadFile(filepath.Join(b.source, file))
	return err == nil && strings.Contains(string(content), text)
}

// currentBuild is the release under test.
func (s *scene) currentBuild() build {
	s.Helper()
	plugin, err := s.pluginProgram(s.Context())
	if err != nil {
		s.Fatal(err)
	}
	return build{source: s.root, version: release, plugin: plugin}
}

// buildCommit with its own build program, and push its packages. Their version is lower than that of the release under test.
func (s *scene) buildCommit(name string) build {
	s.Helper()
	number, err := strconv.ParseUint(name, 16, 32)
	if err != nil {
		s.Fatal(err)
	}
	folder := s.TempDir()
	out := build{source: filepath.Join(folder, "source"), version: fmt.Sprintf("v0.0.%d", number), plugin: filepath.Join(folder, "kubectl-chroma")}
	releases.Require(s.T, releases.Unpack(s.Context(), name, out.source))
	if s.refusesRulesOf(name) {
		s.Logf("The definitions of %s lose their rules for requests and limits: this API server finds them too expensive", name)
		s.dropResourceRules(out.source)
	}
	builder := filepath.Join(folder, "build")
	arguments := []string{
		"-root", out.source, "-crossplane", filepath.Join(s.binaries, "crossplane"), "-output", filepath.Join(folder, "dist"),
		"-version", out.version, "-registry", cluster.Registry, "-native",
	}
	for _, command := range [][]string{
		{"go", "build", "-trimpath", "-o", out.plugin, "./plugin"},
		{"go", "build", "-trimpath", "-o", builder, "./package/build"},
		append([]string{builder}, arguments...),
	} {
		cmd := exec.CommandContext(s.Context(), command[0], command[1:]...)
		cmd.Dir, cmd.Env = out.source, append(os.Environ(), "CGO_ENABLED=0")
		if output, err := cmd.CombinedOutput(); err != nil {
			s.Fatalf("cannot build %s: %v: %s", name, err, output)
		}
	}
	if _, err := s.run(s.Context(), nil, builder, append(arguments, "-push")...); err != nil {
		s.Fatal(err)
	}
	return out
}

// refusesRulesOf a release. Before 1.34, an API server overestimates the cost of a rule that parses the quantities of a map.
func (s *scene) refusesRulesOf(name string) bool {
	s.Helper()
	return slices.Contains([]string{releases.A, releases.B, releases.C}, name) && s.hasKubernetesBefore(34)
}

func (s *scene) hasKubernetesBefore(minor uint) bool {
	s.Helper()
	client, err := discovery.NewDiscoveryClientForConfig(s.config)
	if err != nil {
		s.Fatal(err)
	}
	server, err := client.ServerVersion()
	if err != nil {
		s.Fatal(err)
	}
	return version.MustParseGeneric(server.GitVersion).LessThan(version.MajorMinor(1, minor))
}

// dropResourceRules from the definitions of Chroma in a source. An upgrade depends on the fields and the objects of a release, and not on
// these rules.
func (s *scene) dropResourceRules(source string) {
	s.Helper()
	for _, folder := range []string{"chroma", "claims"} {
		file := filepath.Join(source, "apis", folder, "definition.yaml")
		var xrd map[string]any
		text, err := os.ReadFile(file)
		if err = errors.Join(err, yaml.Unmarshal(text, &xrd)); err != nil {
			s.Fatal(err)
		}
		dropRulesOf("resources", xrd)
		if text, err = yaml.Marshal(xrd); err == nil {
			err = os.WriteFile(file, text, 0o600)
		}
		if err != nil {
			s.Fatal(err)
		}
	}
}

// dropRulesOf each field with a name, at any depth of a schema.
func dropRulesOf(field string, schema any) {
	switch node := schema.(type) {
	case map[string]any:
		unstructured.RemoveNestedField(node, "properties", field, "x-kubernetes-validations")
		for _, child := range node {
			dropRulesOf(field, child)
		}
	case []any:
		for _, child := range node {
			dropRulesOf(field, child)
		}
	}
}

// installBuild applies what its plugin prints, as a GitOps tool does, and waits until only this build serves Chromas.
func (s *scene) installBuild(b build, flags ...string) {
	s.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.Context()), 5*time.Minute)
	defer cancel()
	text, err := exec.CommandContext(ctx, b.plugin, append([]string{"install", "--registry", cluster.Registry, "--version", b.version}, flags...)...).Output()
	if err != nil {
		s.Fatalf("cannot print the installation of %s: %v", b.version, err)
	}
	// The node pulls the provider from its own registry.
	manifests := strings.ReplaceAll(string(text), "xpkg.crossplane.io/"+providerRepository, cluster.Registry+"/"+providerRepository)
	if err := s.applyText(ctx, []byte(manifests)); err != nil {
		s.Fatal(err)
	}
	s.setFunction(b.version)
	err = s.until(ctx, "Configuration "+b.version, 3*time.Minute, func(ctx context.Context) (string, bool) {
		output, err := s.run(ctx, nil, "kubectl", "get", "configurationrevisions", "-o",
			`jsonpath={range .items[?(@.spec.desiredState=="Active")]}{.spec.image} {.status.conditions[?(@.type=="RevisionHealthy")].status}{end}`)
		return output, err == nil && strings.HasSuffix(output, ":"+b.version+" True")
	})
	if err == nil {
		err = s.until(ctx, "definition of "+b.version, time.Minute, s.servesDefinition)
	}
	if err != nil {
		s.Fatal(err)
	}
}

// servesDefinition says whether the API server knows exactly the fields of the status that the installed definition declares.
func (s *scene) servesDefinition(ctx context.Context) (string, bool) {
	name := "chromas." + chroma.Group
	if claims, _ := s.get(ctx, kindDefinition, "", "x"+name); claims != nil {
		name = claims.GetName()
	}
	var fields [2][]string
	for i, of := range []kind{kindDefinition, kindCRD} {
		object, err := s.get(ctx, of, "", name)
		if err != nil || object == nil {
			return fmt.Sprint(err), false
		}
		versions, _, _ := unstructured.NestedSlice(object.Object, "spec", "versions")
		status, _, _ := unstructured.NestedMap(versions[0].(map[string]any), "schema", "openAPIV3Schema", "properties", "status", "properties")
		for _, ofCrossplane := range []string{"conditions", "claimConditionTypes", "connectionDetails", "crossplane"} {
			delete(status, ofCrossplane)
		}
		fields[i] = slices.Sorted(maps.Keys(status))
	}
	return fmt.Sprint(fields[1]), slices.Equal(fields[0], fields[1])
}
