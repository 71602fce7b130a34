package cluster

import (
	"context"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/function-sdk-go/logging"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/faults"
)

// permissions are the permitted verbs by group and resource.
type permissions map[string][]string

func (r permissions) add(group, resource string, verbs ...string) {
	key := strings.TrimPrefix(group+"/"+resource, "/")
	r[key] = slices.Compact(slices.Sorted(slices.Values(append(r[key], verbs...))))
}

// compose a kind: Crossplane asks for its status too before it explains a refusal.
func (r permissions) compose(kind schema.GroupVersionKind) {
	verbs := []string{"get", "list", "watch", "create", "update", "patch", "delete"}
	resource, _ := meta.UnsafeGuessKindToResource(kind)
	r.add(kind.Group, resource.Resource, verbs...)
	r.add(kind.Group, resource.Resource+"/status", verbs...)
}

func (r permissions) require(kind schema.GroupVersionKind) {
	if kind.Kind == "CompositeResourceDefinition" { // Crossplane watches its own definitions anyway.
		return
	}
	resource, _ := meta.UnsafeGuessKindToResource(kind)
	r.add(kind.Group, resource.Resource, "get", "list", "watch")
}

func (r permissions) grant(rules ...rbacv1.PolicyRule) {
	for _, rule := range rules {
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				r.add(group, resource, rule.Verbs...)
			}
		}
	}
}

// deliver the manifest of an Object. The provider applies it, which needs create and patch.
func (r permissions) deliver(object *unstructured.Unstructured) {
	manifest := protocol.Manifest(object)
	resource, _ := meta.UnsafeGuessKindToResource(manifest.GroupVersionKind())
	r.add(resource.Group, resource.Resource, "get", "create", "patch")
	policies, _, _ := unstructured.NestedStringSlice(object.Object, "spec", "managementPolicies")
	// OwnerReferencesPermissionEnforcement lets only those change the owners of an existing object who may delete it.
	if slices.Contains(policies, "Delete") || manifest.GetUID() != "" && len(manifest.GetOwnerReferences()) > 0 {
		r.add(resource.Group, resource.Resource, "delete")
	}
}

// recorder of the kinds that a function composes and requires, and of what its Objects do.
type recorder struct {
	simulator.Function
	permissions, ofObjects permissions
}

func (r recorder) RunFunction(ctx context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, err := r.Function.RunFunction(ctx, req)
	for _, resource := range rsp.GetDesired().GetResources() {
		fields := resource.GetResource().GetFields()
		r.permissions.compose(schema.FromAPIVersionAndKind(fields["apiVersion"].GetStringValue(), fields["kind"].GetStringValue()))
		if fields["kind"].GetStringValue() == protocol.ObjectKind {
			r.ofObjects.deliver(&unstructured.Unstructured{Object: resource.GetResource().AsMap()})
		}
	}
	for _, selector := range rsp.GetRequirements().GetResources() {
		r.permissions.require(schema.FromAPIVersionAndKind(selector.GetApiVersion(), selector.GetKind()))
	}
	return rsp, err
}

// exercise the function in a simulated cluster, so that it composes and asks for everything that it ever does.
func exercise(t *testing.T, into, ofObjects permissions) {
	t.Helper()
	var c *simulator.Cluster
	function, err := composition.New(logging.NewNopLogger(), settings.Environment{ChecksDisabled: true}, func() time.Time { return c.Now() })
	if err != nil {
		t.Fatal(err)
	}
	c, err = simulator.New(simulator.Config{Crossplane: crossplane.New(crossplane.Line23), Composites: []simulator.Composite{
		{Kind: chroma.GroupVersionKind(), Function: recorder{Function: function, permissions: into, ofObjects: ofObjects}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	single := func(size string) *unstructured.Unstructured {
		return of(chroma.GroupVersionKind(), "single", map[string]any{"storage": map[string]any{"size": size}})
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	protected := of(chroma.GroupVersionKind(), "protected", map[string]any{
		"storage": map[string]any{"size": "10Gi"},
		"access":  map[string]any{"clients": []any{map[string]any{"name": "app"}}, "allowFrom": []any{map[string]any{"podSelector": map[string]any{}}}},
	})
	must(c.Apply(single("10Gi"), protected, of(chroma.GroupVersionKind(), "distributed", map[string]any{
		"mode": "distributed",
		"distributed": map[string]any{
			"version":       distributed.Versions()[0].Commit,
			"postgres":      map[string]any{"host": "postgres", "credentialsSecret": map[string]any{"name": "postgres"}},
			"objectStorage": map[string]any{"s3": map[string]any{"credentialsSecret": map[string]any{"name": "bucket"}}},
		},
	})))
	c.Advance(3 * time.Minute)
	// A Pod that gets another class.
	classed := single("10Gi")
	must(unstructured.SetNestedField(classed.Object, "important", "spec", "priorityClassName"))
	must(c.Apply(classed))
	c.Advance(time.Minute)
	// A PVC that grows and gets an owner, and a Pod that vanishes with its Node.
	grown := single("20Gi")
	must(unstructured.SetNestedField(grown.Object, string(chroma.PVCDelete), "spec", "pvcDeletionPolicy"))
	must(c.Apply(grown))
	c.Advance(time.Minute)
	node := c.Get(corev1.SchemeGroupVersion.WithKind("Pod"), simulator.Namespace, chroma.PodName("single"))
	name, _, _ := unstructured.NestedString(node.Object, "spec", "nodeName")
	faults.Of(c).SetNodeLost(name, true)
	must(faults.Of(c).ForceDeletePod(simulator.Namespace, chroma.PodName("single")))
	c.Advance(10 * time.Minute)
}

func of(kind schema.GroupVersionKind, name string, spec map[string]any) *unstructured.Unstructured {
	object := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	object.SetGroupVersionKind(kind)
	object.SetNamespace(simulator.Namespace)
	object.SetName(name)
	return object
}

// TestRoles derives the permissions from what the function composes and asks for in one simulation.
func TestRoles(t *testing.T) {
	ofCrossplane, ofObjects := permissions{}, permissions{}
	exercise(t, ofCrossplane, ofObjects)
	t.Run("Crossplane", func(t *testing.T) { checkCrossplaneRole(t, ofCrossplane) })
	t.Run("Objects", func(t *testing.T) { checkObjectsRole(t, ofObjects) })
}

func checkCrossplaneRole(t *testing.T, want permissions) {
	for _, version := range distributed.Versions() {
		for _, object := range version.Objects(chart.Values{Name: "demo", Namespace: "demo"}) {
			if object.Kind != chart.KindMemberList { // It is behind an Object.
				want.compose(schema.FromAPIVersionAndKind(object.APIVersion, object.Kind))
			}
			if object.Kind == chart.KindRole {
				role := &rbacv1.Role{}
				convert(t, object.Manifest, role)
				want.grant(role.Rules...)
			}
		}
	}
	// The simulated Chromas have no agent, and so no backups and no gateway.
	want.compose(batchv1.SchemeGroupVersion.WithKind("CronJob"))
	want.compose(policyv1.SchemeGroupVersion.WithKind("PodDisruptionBudget"))
	// What the Vald operator's part composes and asks for.
	want.compose(valdv1.GroupVersion().WithKind(valdv1.KindValdRelease))
	want.require(corev1.SchemeGroupVersion.WithKind("Node"))
	want.require(rbacv1.SchemeGroupVersion.WithKind("ClusterRole"))

	role := &rbacv1.ClusterRole{}
	convert(t, manifests(t)["ClusterRole function-chroma:crossplane"], role)
	got := permissions{}
	got.grant(role.Rules...)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("\nCrossplane has only the permissions that it needs to compose the objects\nClusterRole: -want, +got:\n%s", diff)
	}
	if got := role.Labels["rbac.crossplane.io/aggregate-to-crossplane"]; got != "true" {
		t.Errorf("\nCrossplane gets the permissions by a label\nClusterRole: want \"true\", got %q", got)
	}
}

func checkObjectsRole(t *testing.T, want permissions) {
	// The Objects of earlier releases have the policy Delete until the function rewrites them.
	want.grant(rbacv1.PolicyRule{
		APIGroups: []string{"chroma.cluster"}, Resources: []string{"memberlists"}, Verbs: []string{"delete"},
	})
	role := &rbacv1.ClusterRole{}
	convert(t, manifests(t)["ClusterRole function-chroma:objects"], role)
	got := permissions{}
	got.grant(role.Rules...)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("\nA user who can create an Object can act with these permissions, so there are only the necessary ones\nClusterRole: -want, +got:\n%s", diff)
	}
}

func TestRender(t *testing.T) {
	cases := map[string]struct {
		reason     string
		with       Parameters
		has, lacks []string
		err        string
	}{
		"Usual": {
			reason: "An installation leaves the provider's settings and the ClusterProviderConfig default to their owners.",
			with:   Parameters{Version: "v1.2.3"},
			has:    []string{"system:serviceaccount:crossplane-system:crossplane", "prefix: " + DefaultRegistry + "/function-chroma\n"},
			lacks:  []string{"name: default", "name: provider-kubernetes", DefaultProviderRepository, "${"},
		},
		"NoEmptyFields": {
			reason: "An empty field would overwrite what an administrator has set.",
			with:   Parameters{Version: "v1.2.3"}, lacks: []string{"packagePullSecrets", "skipDependencyResolution"},
		},
		"OptionalFields": {
			reason: "The options reach the packages.",
			with:   Parameters{Version: "v1.2.3", PullSecrets: []string{"a"}, SkipProvider: true},
			has:    []string{":v1.2.3\n  packagePullSecrets: [{\"name\":\"a\"}]\n  skipDependencyResolution: true\n"},
		},
		"Namespace": {
			reason: "Crossplane may run in another namespace: its account, the provider's and the function's Pods are there.",
			with:   Parameters{Namespace: "platform"},
			has:    []string{"system:serviceaccount:platform:crossplane", "namespace: platform\n"},
			lacks:  []string{"crossplane-system"},
		},
		"NumericNamespace": {reason: "A name stays a text.", with: Parameters{Namespace: "123"}, has: []string{`namespace: "123"`}},
		"Mirror": {
			reason: "Packages may come from a mirror.",
			with:   Parameters{Registry: "registry.example.org", ProviderRepository: "registry.example.org/provider", OpenShiftProvider: true},
			has:    []string{"prefix: registry.example.org/function-chroma\n", "prefix: registry.example.org/provider\n"},
			lacks:  []string{"ghcr.io", "xpkg.crossplane.io"},
		},
		"OpenShift": {
			reason: "OpenShift assigns all user IDs.",
			with:   Parameters{OpenShift: true, OpenShiftProvider: true},
			has:    []string{`{\"security\":{\"assignment\":\"Platform\"}}`},
			lacks:  []string{"runAsUser", "runAsGroup"},
		},
		"Variable": {
			reason: "Kubernetes must not expand a user's text.",
			with:   Parameters{Input: map[string]any{"vald": map[string]any{"providerConfigName": "$(HOME)"}}},
			has:    []string{`\\u0024(HOME)`},
		},
		"BadNamespace":  {reason: "The text would change the manifests.", with: Parameters{Namespace: "a: b"}, err: `namespace "a: b"`},
		"BadRegistry":   {reason: "An address has no scheme.", with: Parameters{Registry: "https://example.org"}, err: "without a scheme"},
		"BadVersion":    {reason: "The text would change the manifests.", with: Parameters{Version: "v1\nkind: Secret"}, err: "write a tag"},
		"BadPullSecret": {reason: "No Secret has this name.", with: Parameters{PullSecrets: []string{"A"}}, err: "pull secret 1 is not the name of a Secret"},
		"BadInput":      {reason: "The function would not start.", with: Parameters{Input: map[string]any{"image": "a"}}, err: `unknown field "image"`},
		"OpenShiftUser": {
			reason: "OpenShift would refuse the user.",
			with:   Parameters{OpenShift: true, Input: map[string]any{"security": map[string]any{"runAsUser": 1}}}, err: "leave out runAsUser",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			rendered, err := Render(tc.with)
			if (err != nil) != (tc.err != "") || err != nil && !strings.Contains(err.Error(), tc.err) {
				t.Fatalf("\n%s\nRender(...): want the error %q, got: %v", tc.reason, tc.err, err)
			}
			got := string(rendered.Before) + string(rendered.After)
			for _, text := range tc.has {
				if !strings.Contains(got, text) {
					t.Errorf("\n%s\nRender(...): %q is not there", tc.reason, text)
				}
			}
			for _, text := range tc.lacks {
				if strings.Contains(got, text) {
					t.Errorf("\n%s\nRender(...): %q is there", tc.reason, text)
				}
			}
		})
	}
}

// objectsOf an installation.
func objectsOf(t *testing.T, with Parameters) []*unstructured.Unstructured {
	t.Helper()
	rendered, err := Render(with)
	if err != nil {
		t.Fatal(err)
	}
	objects, err := Objects(slices.Concat(rendered.Before, rendered.After))
	if err != nil {
		t.Fatal(err)
	}
	return objects
}

// manifests by kind and name.
func manifests(t *testing.T) map[string]map[string]any {
	t.Helper()
	out := map[string]map[string]any{}
	for _, object := range objectsOf(t, Parameters{}) {
		out[object.GetKind()+" "+object.GetName()] = object.Object
	}
	return out
}

func TestEveryFileIsRendered(t *testing.T) {
	want, err := fs.Glob(files, "*")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, file := range slices.Sorted(slices.Values(Files())) {
		got = append(got, string(file))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("Files(): -want, +got:\n%s", diff)
	}
}

func convert(t *testing.T, from, to any) {
	t.Helper()
	content, ok := from.(map[string]any)
	if !ok {
		var err error
		if content, err = runtime.DefaultUnstructuredConverter.ToUnstructured(from); err != nil {
			t.Fatal(err)
		}
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(content, to, true); err != nil {
		t.Fatal(err)
	}
}
