package root_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/exit"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fakeapi"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// without the kinds whose path has a text.
func without(part string) fixture.Fault {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if strings.Contains(r.URL.Path, part) {
			fakeapi.Fail(w, apierrors.NewNotFound(schema.GroupResource{}, ""))
		}
		return strings.Contains(r.URL.Path, part)
	}
}

func objectsIn(t *testing.T, text string) []*unstructured.Unstructured {
	t.Helper()
	objects, err := manifests.Objects([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return objects
}

const prerequisites = `
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: crossplane, namespace: platform, labels: {app: crossplane, app.kubernetes.io/version: 2.4.3}}
status: {availableReplicas: 1}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: crossplane, namespace: platform}
---
apiVersion: kubernetes.m.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata: {name: function-chroma}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: chromas.chroma.chromadotnet.org, ownerReferences: [{kind: CompositeResourceDefinition}]}
`

func TestCheckCluster(t *testing.T) {
	cases := map[string]struct {
		// absent is a kind without objects.
		absent, denied string
		before         func(*fixture.Server)
		fault          fixture.Fault
		// failed is the checks that fail. One of them has the advice.
		failed []string
		advice string
	}{
		"Ready":        {},
		"NoCrossplane": {fault: without("crossplane.io/"), failed: []string{"Crossplane", "Function"}, advice: "helm install crossplane"},
		"OldCrossplane": {
			before: setField("Deployment", "crossplane", "1.20.0", "metadata", "labels", "app.kubernetes.io/version"),
			failed: []string{"Crossplane"}, advice: "1.20.0 is too old",
		},
		"CrossplaneDown": {
			before: setField("Deployment", "crossplane", int64(0), "status", "availableReplicas"), failed: []string{"Crossplane"}, advice: "describe pods -n platform",
		},
		"NoClass": {absent: "StorageClass", failed: []string{"StorageClass"}, advice: "Install a storage driver"},
		"NoDefault": {
			before: setField("StorageClass", "standard", map[string]any{}, "metadata", "annotations"),
			failed: []string{"StorageClass"}, advice: "kubectl annotate --overwrite storageclass standard",
		},
		"Operator": {
			before: setField("CustomResourceDefinition", "chromas.chroma.chromadotnet.org", []any{}, "metadata", "ownerReferences"),
			failed: []string{"Other operators"}, advice: "moving.md",
		},
		"NotInstalled": {absent: "Function", failed: []string{"Function"}, advice: "kubectl chroma install --registry"},
		"NoConfiguration": {
			absent: "Configuration", fault: without("/chromas/"), failed: []string{"Configuration", "Definitions"}, advice: "kubectl chroma install",
		},
		"NoProvider":       {absent: "Provider", failed: []string{"Provider"}, advice: "--skip-provider"},
		"NoProviderConfig": {absent: "ClusterProviderConfig", failed: []string{"Provider"}, advice: "Install again"},
		"ProviderDown": {
			before: setField("Provider", "kubernetes", []any{}, "status", "conditions"), failed: []string{"Provider"},
			advice: "describe provider.pkg.crossplane.io kubernetes",
		},
		"NoPermission": {denied: "pods", failed: []string{"Permissions of Crossplane"}, advice: "system:serviceaccount:platform:crossplane cannot"},
		"Tenant":       {fault: fixture.Forbid("crossplane.io/")},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			objects := slices.Concat(healthyPackages("v0.1.0"), objectsIn(t, prerequisites))
			server := fixture.Serve(t, slices.DeleteFunc(objects, func(u *unstructured.Unstructured) bool { return u.GetKind() == tc.absent })...)
			if tc.before != nil {
				tc.before(server)
			}
			reviews := &world{denied: tc.denied}
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				return tc.fault != nil && tc.fault(w, r) || reviews.fault(w, r)
			}
			got := fixture.Run(t, server, "", "check", "-o", "json")
			var failed []string
			advice, code := "", exit.Fine
			for _, check := range decoded[v1.CheckList](t, got).Items {
				if check.Result == v1.ResultFailed {
					failed, advice, code = append(failed, check.Name), advice+check.Message, exit.Unhealthy
				}
			}
			if diff := cmp.Diff(tc.failed, failed); diff != "" || got.Code != code || !strings.Contains(advice, tc.advice) {
				t.Errorf("want %q, and failed checks: -want, +got:\n%s\n%s", tc.advice, diff, got)
			}
			for _, request := range beyond(t, "check", server.Requests()) {
				t.Errorf("check asks for %q, which the table does not name", request)
			}
		})
	}
}

func TestCheckFailsWithoutAPIServer(t *testing.T) {
	server := fixture.Serve(t)
	server.Fault = fixture.Break("/")
	if got := fixture.Run(t, server, "", "check"); got.Code != exit.Error {
		t.Errorf("want an error, got:\n%s", got)
	}
}

func TestUninstall(t *testing.T) {
	const users = `
apiVersion: chroma.chromadotnet.org/v1alpha1
kind: Chroma
metadata: {name: demo, namespace: apps}
---
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata: {name: search, namespace: apps}
`
	const definition = "CustomResourceDefinition memberlists.chroma.cluster"
	helm := setField("ClusterRole", "function-chroma:crossplane",
		map[string]any{"meta.helm.sh/release-name": "ours", "meta.helm.sh/release-namespace": "tools"}, "metadata", "annotations")
	cases := map[string]struct {
		install, args, users string
		before               func(*fixture.Server)
		fault                fixture.Fault
		code                 exit.Code
		want                 string
		// stay is the objects that are left. Nil: all.
		stay []string
	}{
		"Unused": {args: "--yes", want: "function-chroma was removed", stay: []string{definition}},
		"Flags":  {install: "--claims --crossplane-namespace platform --registry example.org/team", args: "--yes", stay: []string{definition}},
		"OfProvider": {
			install: "--openshift-provider", args: "--yes",
			stay: []string{definition, "DeploymentRuntimeConfig function-chroma-provider", "ImageConfig function-chroma-provider"},
		},
		"NotAsked": {code: exit.Usage, want: "use --yes"},
		"Client":   {args: "--dry-run client", want: "configuration configuration-chroma would be deleted"},
		"Server":   {args: "--dry-run server", want: "deleted (server dry run)"},
		"InUse":    {args: "--yes", users: users, code: exit.Refused, want: "chroma apps/demo, valdoperatorrelease apps/search"},
		"Unknown":  {args: "--yes", fault: fixture.Forbid("/xchromas"), code: exit.Error, want: "nothing was removed"},
		"OwnPackage": {
			args: "--yes", before: setField("Function", "function-chroma-function-chroma", map[string]any{}, "metadata", "labels"),
			code: exit.Refused, want: "install has not created",
		},
		"Helm": {args: "--yes", before: helm, code: exit.Refused, want: "helm uninstall ours -n tools"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			installed := objectsIn(t, fixture.Run(t, nil, "", strings.Fields("install --version v0.1.0 "+tc.install)...).Out)
			server := fixture.Serve(t, slices.Concat(installed, objectsIn(t, tc.users))...)
			if server.Fault = tc.fault; tc.before != nil {
				tc.before(server)
			}
			got := fixture.Run(t, server, "", strings.Fields("uninstall "+tc.args)...)
			var every, left []string
			for _, object := range installed {
				if every = append(every, object.GetKind()+" "+object.GetName()); server.Has(object.GetKind(), object.GetName()) {
					left = append(left, every[len(every)-1])
				}
			}
			if tc.stay != nil {
				every = tc.stay
			}
			if diff := cmp.Diff(every, left); diff != "" || got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("want exit code %d and %q. Remaining objects: -want, +got:\n%s\n%s", tc.code, tc.want, diff, got)
			}
			for _, request := range beyond(t, "uninstall", server.Requests()) {
				t.Errorf("uninstall asks for %q, which the table does not name", request)
			}
		})
	}
}

func TestUninstallWithoutInstallation(t *testing.T) {
	server := fixture.Serve(t)
	server.Fault = without("crossplane.io/")
	if got := fixture.Run(t, server, "", "uninstall"); got.Code != exit.Fine || !strings.Contains(got.Err, "is not installed") {
		t.Errorf("want nothing to do, got:\n%s", got)
	}
}
