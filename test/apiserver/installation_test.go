//go:build tools

package apiserver

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// TestInstallation applies the definitions, the manifests of an installation and all examples. API servers differ in what they accept, so
// run it with the oldest and the newest version. The kinds of other projects take every field here.
func TestInstallation(t *testing.T) {
	t.Parallel()
	for name, kinds := range map[string][]definition.Kind{
		"Namespaced": {definition.KindChroma, definition.KindValdOperatorRelease},
		"Claims":     {definition.KindChromaClaim, definition.KindXChroma, definition.KindValdOperatorRelease},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			claims, definitions := name == "Claims", derived(t, kinds...)
			s := startWith(t, slices.Concat(definitions, kindsOfOthers()))
			for _, name := range []string{cluster.DefaultNamespace, "team-a", "vald", "flux-system", "argocd", "composed"} {
				s.create(t, object(t, `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"`+name+`"}}`))
			}
			chromas := definitions[:len(definitions)-1]
			for _, crd := range chromas {
				s.create(t, withResources(t, crd, "spec", `{"requests":{"cpu":2},"limits":{"cpu":1}}`, "older"))
			}
			s.install(t, claims)
			t.Run("Examples", func(t *testing.T) { s.applyExamples(t, claims) })
			for _, crd := range chromas {
				t.Run("Older"+crd.Spec.Names.Kind, func(t *testing.T) { s.changeOlder(t, crd) })
				t.Run("ResourcesOf"+crd.Spec.Names.Kind, func(t *testing.T) { s.tryResources(t, crd) })
			}
			if !claims {
				t.Run("Composed", s.tryComposed)
			}
		})
	}
}

func kindsOfOthers() []*extv1.CustomResourceDefinition {
	return append(slices.Concat(kindsOfInstallation(), kindsOfRoute()),
		open("pkg.crossplane.io", "v1", "Function", "functions", extv1.ClusterScoped),
		open("pkg.crossplane.io", "v1", "Configuration", "configurations", extv1.ClusterScoped),
		open("apiextensions.crossplane.io", "v1", "Composition", "compositions", extv1.ClusterScoped),
		open("kubernetes.m.crossplane.io", "v1alpha1", "ProviderConfig", "providerconfigs", extv1.NamespaceScoped),
		open("monitoring.coreos.com", "v1", "PrometheusRule", "prometheusrules", extv1.NamespaceScoped),
		open("monitoring.coreos.com", "v1", "PodMonitor", "podmonitors", extv1.NamespaceScoped),
		open("kustomize.toolkit.fluxcd.io", "v1", "Kustomization", "kustomizations", extv1.NamespaceScoped),
		open("argoproj.io", "v1alpha1", "Application", "applications", extv1.NamespaceScoped),
		open("apiextensions.crossplane.io", "v2", "CompositeResourceDefinition", "compositeresourcedefinitions", extv1.ClusterScoped),
		open("platform.example.org", "v1alpha1", "VectorStore", "vectorstores", extv1.NamespaceScoped),
	)
}

func kindsOfRoute() []*extv1.CustomResourceDefinition {
	return []*extv1.CustomResourceDefinition{
		open("cert-manager.io", "v1", "Issuer", "issuers", extv1.NamespaceScoped),
		open("cert-manager.io", "v1", "Certificate", "certificates", extv1.NamespaceScoped),
		open("gateway.networking.k8s.io", "v1", "Gateway", "gateways", extv1.NamespaceScoped),
		open("gateway.networking.k8s.io", "v1", "HTTPRoute", "httproutes", extv1.NamespaceScoped),
		open("gateway.networking.k8s.io", "v1", "BackendTLSPolicy", "backendtlspolicies", extv1.NamespaceScoped),
	}
}

// warnings of an API server.
type warnings struct {
	sync.Mutex
	texts []string
}

func (w *warnings) HandleWarningHeader(_ int, _, text string) {
	w.Lock()
	defer w.Unlock()
	w.texts = append(w.texts, text)
}

// wantAccepted as it is. An API server warns of a deprecated field, and silently drops a field whose feature gate is off.
func (s *server) wantAccepted(t *testing.T, object *unstructured.Unstructured, dryRun ...string) {
	t.Helper()
	config, warned := rest.CopyConfig(s.config), &warnings{}
	config.WarningHandler, config.WarningHandlerWithContext = warned, nil
	client, title := &server{DynamicClient: dynamic.NewForConfigOrDie(config)}, object.GetKind()+" "+object.GetName()
	stored, err := client.of(object).Create(t.Context(), object, metav1.CreateOptions{FieldValidation: metav1.FieldValidationStrict, DryRun: dryRun})
	if err != nil {
		t.Errorf("%s: %v", title, err)
		return
	}
	if diff := cmp.Diff([]string(nil), slices.Concat(warned.texts, dropped("spec", object.Object["spec"], stored.Object["spec"]))); diff != "" {
		t.Errorf("%s: +warnings and dropped fields:\n%s", title, diff)
	}
}

// dropped fields, without those that have a zero value.
func dropped(path string, sent, stored any) []string {
	var out []string
	switch sent := sent.(type) {
	case map[string]any:
		fields, _ := stored.(map[string]any)
		for key, value := range sent {
			out = append(out, dropped(path+"."+key, value, fields[key])...)
		}
	case []any:
		items, _ := stored.([]any)
		items = append(items, make([]any, len(sent))...)
		for i, item := range sent {
			out = append(out, dropped(fmt.Sprintf("%s[%d]", path, i), item, items[i])...)
		}
	default:
		if stored == nil && !slices.Contains([]string{"<nil>", "", "0", "false"}, fmt.Sprint(sent)) {
			return []string{path}
		}
	}
	return out
}

// install with every optional manifest.
func (s *server) install(t *testing.T, claims bool) {
	t.Helper()
	manifests, err := cluster.Render(cluster.Parameters{
		Version: "v0.1.0", Claims: claims, PullSecrets: []string{"pull"}, OpenShift: true, OpenShiftProvider: true, KeepDefault: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	objects, err := cluster.Objects(slices.Concat(manifests.Before, manifests.After))
	if err != nil {
		t.Fatal(err)
	}
	for _, object := range objects {
		s.wantAccepted(t, object)
	}
}

func (s *server) applyExamples(t *testing.T, claims bool) {
	t.Helper()
	var withoutObjects []string
	existing := []string{"team-a"} // The test has created it for other examples.
	examples := os.DirFS("../../examples")
	err := fs.WalkDir(examples, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasSuffix(path, ".sh") {
			return err
		}
		text, err := fs.ReadFile(examples, path)
		objects := objectsIn(t, string(text))
		if len(objects) == 0 {
			withoutObjects = append(withoutObjects, path)
		}
		if strings.HasPrefix(path, "claim") && !claims {
			return err
		}
		for _, object := range objects {
			if object.GetKind() == "Namespace" {
				if !slices.Contains(existing, object.GetName()) {
					s.wantAccepted(t, object) // The next objects need it.
				}
				continue
			}
			clusterScoped := []string{"XChroma", "Composition", "CompositeResourceDefinition", "Function"}
			if object.GetNamespace() == "" && !slices.Contains(clusterScoped, object.GetKind()) {
				object.SetNamespace(namespace)
			}
			t.Run(path, func(t *testing.T) { s.wantAccepted(t, object, metav1.DryRunAll) })
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"monitoring/dashboard.json", "monitoring/kube-state-metrics.yaml"}, withoutObjects); diff != "" {
		t.Errorf("examples that are no manifests: -want, +got:\n%s", diff)
	}
}

// tryComposed objects of Kubernetes' own kinds, from simulations that together have each kind of workload.
func (s *server) tryComposed(t *testing.T) {
	t.Helper()
	seen := map[string]bool{}
	for _, scenario := range []string{"backup", "restored", "access", "gateway", "distributed-foundation", "distributed-migrating", "distributed-ready"} {
		for _, object := range fixture.Load(t, scenario) {
			// The simulated controllers create Pods too, but no function wrote those.
			if !scheme.Scheme.Recognizes(object.GroupVersionKind()) || object.GetAnnotations()["crossplane.io/composition-resource-name"] == "" {
				continue
			}
			object.SetNamespace("composed")
			for _, path := range [][]string{{"status"}, {"metadata", "resourceVersion"}, {"metadata", "managedFields"}, {"spec", "clusterIP"}, {"spec", "clusterIPs"}} {
				unstructured.RemoveNestedField(object.Object, path...)
			}
			seen[object.GetKind()] = true
			t.Run(scenario, func(t *testing.T) { s.wantAccepted(t, object, metav1.DryRunAll) })
		}
	}
	want := []string{
		"ConfigMap", "CronJob", "Deployment", "Job", "NetworkPolicy", "Pod", "PodDisruptionBudget", "Role", "RoleBinding", "Service", "ServiceAccount", "StatefulSet",
	}
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(seen))); diff != "" {
		t.Errorf("composed kinds: -want, +got:\n%s", diff)
	}
}

// partsWithResources are the paths of all objects in a schema that have the field resources.
func partsWithResources(path string, schema extv1.JSONSchemaProps) []string {
	var out []string
	for name, child := range schema.Properties {
		if name == "resources" {
			out = append(out, path)
		}
		out = append(out, partsWithResources(path+"."+name, child)...)
	}
	return out
}

// withResources in one part of an otherwise valid Chroma or XChroma.
func withResources(t *testing.T, crd *extv1.CustomResourceDefinition, part, resources, name string) *unstructured.Unstructured {
	t.Helper()
	spec := "storage: {size: 1Gi}, backup: {schedule: '@daily', repositorySecret: {name: a}}, nodeSelector: {resources: a}"
	if part == "spec.storage.source.backup" {
		spec = "storage: {size: 1Gi, source: {backup: {of: a, repositorySecret: {name: a}}}}"
	}
	if strings.HasPrefix(part, "spec.distributed") {
		example, err := os.ReadFile("../../examples/distributed.yaml")
		if err != nil {
			t.Fatal(err)
		}
		objects := objectsIn(t, string(example))
		text, _ := json.Marshal(objects[len(objects)-1].Object["spec"])
		spec = string(text[1 : len(text)-1])
	}
	out := objectsIn(t, fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s, finalizers: [example.org/a]}, spec: {%s}}",
		chromas().GroupVersion(), crd.Spec.Names.Kind, name, spec))[0]
	if crd.Spec.Scope == extv1.NamespaceScoped {
		out.SetNamespace("team-a")
	}
	value := object(t, `{"kind":"a","resources":`+resources+`}`).Object["resources"]
	if err := unstructured.SetNestedField(out.Object, value, strings.Split(part+".resources", ".")...); err != nil {
		t.Fatal(err)
	}
	return out
}

const aboveLimit = ": lower the request or raise the limit"

// tryResources in each field. The definition refuses single values, and the policy chroma-resources compares them.
func (s *server) tryResources(t *testing.T, crd *extv1.CustomResourceDefinition) {
	t.Helper()
	const fix = "must be a quantity of at least 0, like cpu: 500m or memory: 2Gi"
	parts := partsWithResources("spec", crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"])
	if len(parts) < 11 {
		t.Fatalf("want at least 11 parts with resources, got %v", parts)
	}
	cases := []struct{ name, resources, field, says string }{
		{"Above", `{"requests":{"cpu":"1","memory":"2000Mi"},"limits":{"cpu":"1","memory":"1Gi"}}`, "requests[memory]", "2000Mi is above its limit 1Gi" + aboveLimit},
		{"NumberAbove", `{"requests":{"cpu":2},"limits":{"cpu":"1"}}`, "requests[cpu]", aboveLimit},
		{"Equal", `{"requests":{"cpu":1,"memory":"1024Mi"},"limits":{"cpu":"1000m","memory":"1Gi"}}`, "", ""},
		{"OtherNames", `{"requests":{"cpu":"2"},"limits":{"memory":"1e9"}}`, "", ""},
		{"Empty", `{}`, "", ""},
		{"Negative", `{"requests":{"cpu":"-1m"}}`, "requests[cpu]", fix},
		{"NegativeNumber", `{"limits":{"cpu":-1}}`, "limits[cpu]", fix},
		{"Unit", `{"limits":{"memory":"2GB"}}`, "limits[memory]", fix},
		{"Space", `{"limits":{"memory":"2 Gi"}}`, "limits.memory", "should match"},
		{"Huge", `{"requests":{"cpu":"1e999999999"},"limits":{"cpu":"1.5Gi"}}`, "requests.cpu", "should match"},
		{"Tiny", `{"requests":{"cpu":"1"},"limits":{"cpu":"1e-999999999"}}`, "limits.cpu", "should match"},
	}
	for _, part := range parts {
		for _, tc := range cases {
			object := withResources(t, crd, part, tc.resources, "new")
			_, err := s.of(object).Create(t.Context(), object, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
			refused := apierrors.IsInvalid(err) && strings.Contains(err.Error(), part+".resources."+tc.field+":") && strings.Contains(err.Error(), tc.says)
			if refused != (tc.field != "") || !refused && err != nil {
				t.Errorf("%s in %s: want a refusal of %q with %q, got %v", tc.name, part, tc.field, tc.says, err)
			}
		}
	}
	if crd.Spec.Names.Kind == "XChroma" {
		return
	}
	// One run of each command compiles the definition only once.
	folder := t.TempDir()
	var fields []string
	for _, part := range parts {
		for _, tc := range cases {
			if tc.field == "" {
				continue
			}
			name := fmt.Sprint("case-", len(fields))
			text, _ := withResources(t, crd, part, tc.resources, name).MarshalJSON()
			if err := os.WriteFile(filepath.Join(folder, name+".json"), text, 0o600); err != nil {
				t.Fatal(err)
			}
			fields = append(fields, name+": InvalidObject: "+part+".resources."+tc.field+":")
		}
	}
	for _, command := range []string{"lint", "render"} {
		got := fixture.Run(t, nil, "", command, "-f", folder, fmt.Sprint("--claims=", slices.Contains(crd.Spec.Names.Categories, "claim")))
		text := got.Out + got.Err
		missing := slices.DeleteFunc(slices.Clone(fields), func(field string) bool { return strings.Contains(text, field) })
		if got.Code != exit.Refused || len(missing) > 0 || strings.Count(text, ".json:1: ") != len(fields) || strings.Contains(text, "should match") {
			t.Errorf("%s: want one error with a fix for each file, also for %q, got:\n%s", command, missing, got)
		}
	}
}

// changeOlder changes and deletes an object that had a request above its limit before there was a policy.
func (s *server) changeOlder(t *testing.T, crd *extv1.CustomResourceDefinition) {
	t.Helper()
	older := withResources(t, crd, "spec", `{}`, "older")
	patch := func(by *server, text string, dryRun ...string) func() error {
		return func() error {
			_, err := by.of(older).Patch(t.Context(), "older", types.MergePatchType, []byte(text), metav1.PatchOptions{DryRun: dryRun})
			return err
		}
	}
	const worse = `{"spec":{"resources":{"requests":{"cpu":3}}}}`
	for _, step := range []struct {
		name, refusal string
		request       func() error
	}{
		{"Worse", aboveLimit, patch(s, worse, metav1.DryRunAll)},
		{"Corrected", "", patch(s, `{"spec":{"resources":{"limits":{"cpu":2}}}}`, metav1.DryRunAll)},
		{"OtherField", "", patch(s, `{"spec":{"hibernate":true}}`)},
		{"OtherResources", "", patch(s, `{"spec":{"backup":{"resources":{"requests":{"cpu":1}}}}}`)},
		{"Crossplane", "", patch(s.as("system:serviceaccount:crossplane-system:crossplane", "system:masters"), worse)},
		{"Deletion", "", func() error { return s.of(older).Delete(t.Context(), "older", metav1.DeleteOptions{}) }},
		{"Finalizer", "", patch(s, `{"metadata":{"finalizers":null}}`)},
		{"Gone", "not found", patch(s, `{}`)},
	} {
		wantRefusal(t, step.name, step.refusal, step.request)
	}
}
