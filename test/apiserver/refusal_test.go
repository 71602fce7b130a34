//go:build tools

package apiserver

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/apis"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// currentRevision of the Configuration.
const currentRevision = "configuration-chroma-1"

// startWithPackages starts a server that has the other kinds of an installation, and a healthy provider.
func startWithPackages(t *testing.T) *server {
	t.Helper()
	s := start(t)
	s.defineKindsOfInstallation(t)
	s.define(t, open("apiextensions.crossplane.io", "v2", "CompositeResourceDefinition", "compositeresourcedefinitions", extv1.ClusterScoped),
		open("pkg.crossplane.io", "v1", "ConfigurationRevision", "configurationrevisions", extv1.ClusterScoped))
	s.create(t, objectsIn(t, "{apiVersion: v1, kind: Namespace, metadata: {name: crossplane-system}}")[0])
	s.create(t,
		objectsIn(t, "{apiVersion: pkg.crossplane.io/v1, kind: Provider, metadata: {name: kubernetes}, spec: {package: example.org/provider-kubernetes}}")[0])
	return s
}

// reportHealthy packages, as Crossplane does.
func (s *server) reportHealthy(t *testing.T) {
	t.Helper()
	for _, resource := range []string{"providers", "functions", "configurations"} {
		packages := s.Resource(schema.GroupVersionResource{Group: "pkg.crossplane.io", Version: "v1", Resource: resource})
		list, err := packages.List(t.Context(), metav1.ListOptions{})
		if err != nil {
			t.Fatal(err)
		}
		for _, each := range list.Items {
			address, _, _ := unstructured.NestedString(each.Object, "spec", "package")
			patch := `{"status": {"currentIdentifier": "` + address + `", "currentRevision": "` + currentRevision + `",
				"conditions": [{"type": "Installed", "status": "True"}, {"type": "Healthy", "status": "True"}]}}`
			if _, err := packages.Patch(t.Context(), each.GetName(), types.MergePatchType, []byte(patch), metav1.PatchOptions{FieldManager: "crossplane"}); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// addDefinition of a kind, which Crossplane has not applied. edit changes its version.
func (s *server) addDefinition(t *testing.T, kind definition.Kind, edit func(version map[string]any)) *unstructured.Unstructured {
	t.Helper()
	text, err := apis.Files().ReadFile(kind.Path())
	if err != nil {
		t.Fatal(err)
	}
	xrd := objectsIn(t, string(text))[0]
	xrd.SetGroupVersionKind(cluster.CompositeResourceDefinition())
	xrd.SetOwnerReferences([]metav1.OwnerReference{
		{APIVersion: "pkg.crossplane.io/v1", Kind: "ConfigurationRevision", Name: currentRevision, UID: "1", Controller: new(true)},
	})
	edit(xrd.Object["spec"].(map[string]any)["versions"].([]any)[0].(map[string]any))
	s.create(t, xrd)
	return xrd
}

// addExpensiveRule on a list without a limit, which every API server refuses.
func addExpensiveRule(version map[string]any) {
	_ = unstructured.SetNestedField(version, map[string]any{
		"type": "array", "items": map[string]any{"type": "string"},
		"x-kubernetes-validations": []any{map[string]any{"rule": "self.all(a, self.all(b, a.contains(b)))"}},
	}, "schema", "openAPIV3Schema", "properties", "spec", "properties", "expensive")
}

// stored is an object as the API server has it.
func (s *server) stored(t *testing.T, kind schema.GroupVersionKind, name string) *unstructured.Unstructured {
	t.Helper()
	found := &unstructured.Unstructured{}
	found.SetGroupVersionKind(kind)
	found, err := s.of(found).Get(t.Context(), name, metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestRefusedDefinitionIsShown(t *testing.T) {
	const chromasName, cost = "chromas.chroma.chromadotnet.org", "estimated rule cost exceeds budget"
	s := startWithPackages(t)
	install := []string{"install", "--apply", "--yes", "--version=v0.1.0"}
	want(t, s.run(t, append(install, "--wait=false")...), exit.Fine)
	s.reportHealthy(t)
	file := filepath.Join(t.TempDir(), "chroma.yaml")
	if err := os.WriteFile(file, []byte("apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\nmetadata: {name: demo}\nspec: {storage: {size: 1Gi}}"),
		0o600); err != nil {
		t.Fatal(err)
	}
	before := s.stored(t, cluster.CustomResourceDefinition(), chromasName)

	for name, tc := range map[string]struct {
		kind definition.Kind
		edit func(map[string]any)
		// refusal has parts of the message. Nil: the API server accepts the CRDs.
		refusal []string
	}{
		"Chroma":  {definition.KindChroma, addExpensiveRule, []string{"refuses the CRD " + chromasName, cost}},
		"XChroma": {definition.KindXChroma, addExpensiveRule, []string{"refuses the CRD x" + chromasName, cost}},
		"Vald":    {definition.KindValdOperatorRelease, addExpensiveRule, []string{"refuses the CRD valdoperatorreleases.vald.vdaas.org", cost}},
		// The CRD of XChromas is new, but that of Chromas has stored the previous version.
		"OnlyClaim": {
			definition.KindXChroma, func(version map[string]any) { version["name"] = "v2" }, []string{"refuses the CRD " + chromasName, "status.storedVersions"},
		},
		"Accepted": {definition.KindXChroma, func(version map[string]any) { delete(version, "additionalPrinterColumns") }, nil},
	} {
		t.Run(name, func(t *testing.T) {
			xrd := s.addDefinition(t, tc.kind, tc.edit)
			checked := s.run(t, "check", "-f", file)
			checked.Out = strings.Join(strings.Fields(checked.Out), " ")
			if tc.refusal == nil {
				// The server has no StorageClass, so the check fails anyway.
				want(t, checked, exit.Unhealthy, "warning Definitions Crossplane has not applied the definition "+xrd.GetName()+". To see")
			} else {
				want(t, checked, exit.Unhealthy, append(tc.refusal, "failed Definitions")...)
				want(t, s.run(t, install...), exit.Refused, append(tc.refusal, "kubectl describe xrd "+xrd.GetName())...)
			}
			if err := s.of(xrd).Delete(t.Context(), xrd.GetName(), metav1.DeleteOptions{}); err != nil {
				t.Fatal(err)
			}
		})
	}
	if diff := cmp.Diff(before.GetGeneration(), s.stored(t, cluster.CustomResourceDefinition(), chromasName).GetGeneration()); diff != "" {
		t.Errorf("a dry run has changed the CRD: -want generation, +got:\n%s", diff)
	}
}
