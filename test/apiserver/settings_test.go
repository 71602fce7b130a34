//go:build tools

package apiserver

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/internal/exit"
)

const usersOfSettings = `
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: tenant}, rules: [
  {apiGroups: [chroma.chromadotnet.org], resources: [chromas, chromas/status, xchromas, xchromas/status], verbs: ["*"]},
  {apiGroups: [vald.vdaas.org], resources: [valdoperatorreleases], verbs: ["*"]},
  {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [delete]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: tenant},
 roleRef: {kind: ClusterRole, name: tenant}, subjects: [{kind: Group, name: "system:authenticated"}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: pods, namespace: default},
 rules: [{apiGroups: [""], resources: [pods], verbs: [create]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: pods, namespace: default},
 roleRef: {kind: Role, name: pods}, subjects: [{kind: User, name: developer}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: settings, namespace: default},
 rules: [{apiGroups: [chroma.chromadotnet.org], resources: [chromas/podsettings], verbs: [update]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: settings, namespace: default},
 roleRef: {kind: Role, name: settings}, subjects: [{kind: User, name: trusted}]}
`

// These users may create Pods in all namespaces.
const toolsOfSettings = `
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: pods}, rules: [{apiGroups: [""], resources: [pods], verbs: [create]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: pods},
 roleRef: {kind: ClusterRole, name: pods}, subjects: [{kind: User, name: renamed-crossplane}, {kind: User, name: backup-tool}]}
`

// define more kinds.
func (s *server) define(t *testing.T, kinds ...*extv1.CustomResourceDefinition) {
	t.Helper()
	if _, err := envtest.InstallCRDs(s.config, installing(kinds)); err != nil {
		t.Fatal(err)
	}
}

func objectsIn(t *testing.T, text string) []*unstructured.Unstructured {
	t.Helper()
	var out []*unstructured.Unstructured
	for reader := yaml.NewYAMLToJSONDecoder(strings.NewReader(text)); ; {
		object := &unstructured.Unstructured{}
		if err := reader.Decode(&object.Object); errors.Is(err, io.EOF) {
			return out
		} else if err != nil {
			t.Fatal(err)
		}
		if object.GetKind() != "" {
			out = append(out, object)
		}
	}
}

// as a user of the test.
func (s *server) as(user string, groups ...string) *server {
	config := rest.CopyConfig(s.config)
	config.Impersonate.UserName, config.Impersonate.Groups = user, groups
	return &server{DynamicClient: dynamic.NewForConfigOrDie(config), config: config}
}

// wantRefusal of a request, or none. The API server takes a moment to follow a new policy or role.
func wantRefusal(t *testing.T, name, refusal string, request func() error) {
	t.Helper()
	for deadline := time.Now().Add(patience); ; time.Sleep(100 * time.Millisecond) {
		err := request()
		if refusal == "" && err == nil || refusal != "" && err != nil && strings.Contains(err.Error(), refusal) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s: want the refusal %q, got %v", name, refusal, err)
		}
	}
}

// TestPoliciesForSettings asks the policies chroma-pod-settings and chroma-keep-pvc. Each table begins with a refusal, which shows that
// its policy is in effect.
func TestPoliciesForSettings(t *testing.T) {
	t.Parallel()
	s := start(t)
	policies, err := os.ReadFile("../../package/cluster/admission.yaml")
	if err != nil {
		t.Fatal(err)
	}
	s.define(t, derived(t, definition.KindXChroma)...)
	for _, object := range objectsIn(t, string(policies)+"---"+usersOfSettings+toolsOfSettings) {
		s.create(t, object)
	}
	dry := []string{metav1.DryRunAll}

	const needsPods = "you need the permission to create Pods in the namespace default"
	const source = "source: {backup: {of: a, repositorySecret: {name: a}, serviceAccountName: a}}"
	chromaOf := func(name, spec string) *unstructured.Unstructured {
		return objectsIn(t, "{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, metadata: {namespace: default, name: "+name+"}, spec: {"+spec+"}}")[0]
	}
	required := func(kind, term string) string {
		return "storage: {size: 1Gi}, affinity: {" + kind + ": {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, " + term + "}]}}"
	}
	component := func(name, term string) string {
		return `mode: distributed, distributed: {version: "93652ec", postgres: {host: a, credentialsSecret: {name: a}}, ` +
			"objectStorage: {s3: {credentialsSecret: {name: a}}}, " + name + ": {" +
			strings.TrimPrefix(required("podAntiAffinity", term), "storage: {size: 1Gi}, ") + "}}"
	}
	const preferred = "{preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: zone, namespaces: [a]}}]}"
	for _, tc := range []struct{ name, user, spec, refusal string }{
		{"Account", "tenant", "storage: {size: 1Gi}, serviceAccountName: a", needsPods},
		{"Metadata", "tenant", "storage: {size: 1Gi}, podMetadata: {annotations: {a: b}}", needsPods},
		{"Backup", "tenant", "storage: {size: 1Gi}, backup: {schedule: '@daily', repositorySecret: {name: a}, podMetadata: {labels: {a: b}}}", needsPods},
		{"Gateway", "tenant", "storage: {size: 1Gi}, gateway: {podMetadata: {labels: {a: b}}}", needsPods},
		{"PlainGateway", "tenant", "storage: {size: 1Gi}, gateway: {}", ""},
		{"Restore", "tenant", "storage: {size: 1Gi, " + source + "}", needsPods},
		{"Namespaces", "tenant", required("podAntiAffinity", "namespaces: [a]"), needsPods},
		{"AllNamespaces", "tenant", required("podAntiAffinity", "namespaceSelector: {}"), needsPods},
		{"Preferred", "tenant", "storage: {size: 1Gi}, affinity: {podAntiAffinity: " + preferred + "}", needsPods},
		{"OwnNamespace", "tenant", required("podAntiAffinity", "namespaces: []"), ""},
		{"FirstComponent", "tenant", component("frontend", "namespaces: [a]"), needsPods},
		{"LastComponent", "tenant", component("fnConsumer", "namespaceSelector: {}"), needsPods},
		{"ComponentInOwnNamespace", "tenant", component("logService", "namespaces: []"), ""},
		{"Affinity", "tenant", required("podAffinity", "namespaces: [a]"), ""},
		{"NamespacesWithPods", "developer", required("podAntiAffinity", "namespaces: [a]"), ""},
		{"OtherSettings", "tenant", "storage: {size: 1Gi, metadata: {labels: {a: b}}}, imagePullSecrets: [{name: a}]", ""},
		{"CreatesPods", "developer", "storage: {size: 1Gi}, serviceAccountName: a", ""},
		{"Granted", "trusted", "storage: {size: 1Gi}, serviceAccountName: a", ""},
	} {
		wantRefusal(t, tc.name, tc.refusal, func() error {
			object := chromaOf("new", tc.spec)
			_, err := s.as(tc.user).of(object).Create(t.Context(), object, metav1.CreateOptions{DryRun: dry})
			return err
		})
	}
	const valdSpec = "infrastructure: [], vectorEngine: {name: a, vald: {agent: {ngt: {dimension: 2}}, gateway: {indexReplica: 1}}}, "
	const valdBackup = valdSpec + "backup: {schedule: '@daily', repositorySecret: {name: a}, "
	for _, tc := range []struct{ name, user, spec, refusal string }{
		{"ValdAccount", "tenant", valdBackup + "serviceAccountName: a}", needsPods},
		{"ValdResources", "tenant", valdBackup + "resources: {requests: {cpu: 2}, limits: {cpu: 1}}}", "spec.backup.resources.requests[cpu]"},
		{"ValdWithPods", "developer", valdBackup + "serviceAccountName: a}", ""},
		{"ValdPlainBackup", "tenant", valdBackup + "}", ""},
		{"ValdWithoutBackup", "tenant", valdSpec, ""},
	} {
		wantRefusal(t, tc.name, tc.refusal, func() error {
			object := objectsIn(t, "{apiVersion: vald.vdaas.org/v1, kind: ValdOperatorRelease, metadata: {namespace: default, name: new}, spec: {"+tc.spec+"}}")[0]
			_, err := s.as(tc.user).of(object).Create(t.Context(), object, metav1.CreateOptions{DryRun: dry})
			return err
		})
	}
	vald := objectsIn(t,
		"{apiVersion: vald.vdaas.org/v1, kind: ValdOperatorRelease, metadata: {namespace: default, name: demo}, spec: {"+valdBackup+"serviceAccountName: a}}}")[0]
	s.create(t, vald)
	for patch, refusal := range map[string]string{`{"serviceAccountName":"b"}`: needsPods, `{"schedule":"@hourly"}`: ""} {
		wantRefusal(t, patch, refusal, func() error {
			_, err := s.as("tenant").of(vald).Patch(t.Context(), "demo", types.MergePatchType, []byte(`{"spec":{"backup":`+patch+`}}`), metav1.PatchOptions{DryRun: dry})
			return err
		})
	}
	existing := chromaOf("demo", required("podAntiAffinity", "namespaces: [a]")+", serviceAccountName: a, podMetadata: {labels: {a: b}}")
	s.create(t, existing)
	for patch, refusal := range map[string]string{
		`{"podMetadata":{"labels":{"a":"c"}}}`: needsPods, `{"serviceAccountName":"b"}`: needsPods, `{"hibernate":true}`: "", `{"serviceAccountName":null}`: "",
	} {
		wantRefusal(t, patch, refusal, func() error {
			_, err := s.as("tenant").of(existing).Patch(t.Context(), "demo", types.MergePatchType, []byte(`{"spec":`+patch+`}`), metav1.PatchOptions{DryRun: dry})
			return err
		})
	}
	for request, refusal := range map[string]string{
		`{"serviceAccountName":"b"}`: needsPods, `{"podMetadata":{}}`: needsPods, `{"pod\u004detadata":{}}`: needsPods,
		`{"choice":{"tenants":["a\u0026b"]}}`: "",
	} {
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"chroma.chromadotnet.org/restore":%q}}}`, request)
		for _, object := range []*unstructured.Unstructured{existing, vald} {
			wantRefusal(t, request, refusal, func() error {
				_, err := s.as("tenant").of(object).Patch(t.Context(), "demo", types.MergePatchType, patch, metav1.PatchOptions{DryRun: dry})
				return err
			})
		}
	}

	xchromaOf := func(name, spec string) *unstructured.Unstructured {
		object := chromaOf(name, "storage: {size: 1Gi}, "+spec)
		object.SetKind("XChroma")
		object.SetNamespace("")
		s.create(t, object)
		return object
	}
	claimed := xchromaOf("claimed",
		"serviceAccountName: a, claimRef: {apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, namespace: default, name: demo}")
	unclaimed := xchromaOf("unclaimed", "hibernate: true")
	const needsAll, crossplane = "you need the permission to create Pods in all namespaces", "system:serviceaccount:crossplane-system:crossplane"
	const fallback, account = `{"status":{"lastReadySpec":"{\"serviceAccountName\":\"b\"}"}}`, `{"spec":{"serviceAccountName":"b"}}`
	for _, object := range []*unstructured.Unstructured{existing, claimed} {
		if _, err := s.of(object).Patch(t.Context(), object.GetName(), types.MergePatchType,
			[]byte(`{"status":{"lastReadySpec":"{}"}}`), metav1.PatchOptions{}, "status"); err != nil {
			t.Fatal(err)
		}
	}
	for _, tc := range []struct {
		name, user     string
		of             *unstructured.Unstructured
		patch, refusal string
	}{
		{"Fallback", "tenant", existing, fallback, "To set status.lastReadySpec, " + needsPods},
		{"FallbackOfXChroma", "tenant", claimed, fallback, needsAll},
		{"FallbackRemoved", "tenant", existing, `{"status":{"lastReadySpec":null}}`, ""},
		{"OtherStatus", "tenant", existing, `{"status":{"pvc":"a"}}`, ""},
		{"FallbackGranted", "trusted", existing, fallback, ""},
		{"FallbackRestored", "backup-tool", existing, fallback, ""},
		{"FallbackOfXChromaRestored", "backup-tool", claimed, fallback, ""},
		{"FallbackByCrossplane", crossplane, existing, fallback, ""},
		{"FallbackByRenamedCrossplane", "renamed-crossplane", claimed, fallback, ""},
		{"XChroma", "developer", claimed, account, needsAll},
		{"XChromaWithoutClaim", "tenant", unclaimed, account, needsAll},
		{"OtherClaim", "tenant", claimed, `{"spec":{"claimRef":{"namespace":"other"}}}`, needsAll},
		{"OtherSettingOfXChroma", "tenant", claimed, `{"spec":{"hibernate":true}}`, ""},
		{"CopiedByCrossplane", crossplane, claimed, account, ""},
		{"CopiedByRenamedCrossplane", "renamed-crossplane", claimed, account, ""},
	} {
		var subresources []string
		if strings.HasPrefix(tc.patch, `{"status"`) {
			subresources = []string{"status"}
		}
		wantRefusal(t, tc.name, tc.refusal, func() error {
			_, err := s.as(tc.user).of(tc.of).Patch(t.Context(), tc.of.GetName(), types.MergePatchType,
				[]byte(tc.patch), metav1.PatchOptions{DryRun: dry}, subresources...)
			return err
		})
	}

	const ours, keeps = "labels: {chroma.chromadotnet.org/chroma: demo}", "Argo CD must not delete it"
	const argo = "system:serviceaccount:argocd:argocd-application-controller"
	for _, tc := range []struct{ name, user, metadata, refusal string }{
		{"retained", argo, ours, keeps},
		{"remote", "system:serviceaccount:kube-system:argocd-manager", ours, keeps},
		{"in-git", argo, ours + ", annotations: {argocd.argoproj.io/tracking-id: a}", ""},
		{"of-others", argo, "labels: {app.kubernetes.io/instance: demo}", ""},
		{"no-labels", argo, "labels: null", ""},
		{"by-a-user", "tenant", ours, ""},
	} {
		pvc := objectsIn(t, "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {namespace: default, name: "+tc.name+", "+tc.metadata+
			"}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}")[0]
		s.create(t, pvc)
		wantRefusal(t, tc.name, tc.refusal, func() error {
			return s.as(tc.user).of(pvc).Delete(t.Context(), tc.name, metav1.DeleteOptions{DryRun: dry})
		})
	}
	for _, tc := range []struct {
		user    string
		of      *unstructured.Unstructured
		refusal string
	}{{argo, claimed, "kubectl annotate xchroma claimed"}, {argo, unclaimed, ""}, {crossplane, claimed, ""}, {"tenant", claimed, ""}} {
		wantRefusal(t, tc.user+" deletes "+tc.of.GetName(), tc.refusal, func() error {
			return s.as(tc.user).of(tc.of).Delete(t.Context(), tc.of.GetName(), metav1.DeleteOptions{DryRun: dry})
		})
	}
}

// TestInstallKeepsPullSecrets needs the API server's record of who has written a field.
func TestInstallKeepsPullSecrets(t *testing.T) {
	t.Parallel()
	s := start(t)
	s.defineKindsOfInstallation(t)
	const name = "configuration-chroma"
	configurations := s.Resource(schema.GroupVersionResource{Group: "pkg.crossplane.io", Version: "v1", Resource: "configurations"})
	for _, step := range []struct {
		name, patch, flag string
		code              exit.Code
		want              string
	}{
		{name: "Given", flag: "--pull-secret=a", want: "[map[name:a]]"},
		{name: "Forgotten", code: exit.Refused, want: "[map[name:a]]"},
		{name: "Removed", flag: "--pull-secret=", want: "[]"},
		{name: "OfAdministrator", patch: `{"spec":{"packagePullSecrets":[{"name":"b"}]}}`, want: "[map[name:b]]"},
	} {
		if step.patch != "" {
			if _, err := configurations.Patch(t.Context(), name, types.MergePatchType, []byte(step.patch),
				metav1.PatchOptions{FieldManager: "kubectl-patch"}); err != nil {
				t.Fatal(err)
			}
		}
		got := s.run(t, strings.Fields("install --apply --yes --version=v0.1.0 --wait=false --crossplane-namespace=default "+step.flag)...)
		installed, err := configurations.Get(t.Context(), name, metav1.GetOptions{})
		if err != nil {
			t.Fatal(err, got)
		}
		secrets, _, _ := unstructured.NestedSlice(installed.Object, "spec", "packagePullSecrets")
		if got.Code != step.code || fmt.Sprint(secrets) != step.want {
			t.Errorf("%s: want exit code %d and %s, got %v after:\n%s", step.name, step.code, step.want, secrets, got)
		}
	}
}

// defineKindsOfInstallation that Crossplane and the provider would define.
func (s *server) defineKindsOfInstallation(t *testing.T) {
	t.Helper()
	s.define(t, kindsOfInstallation()...)
}

func kindsOfInstallation() []*extv1.CustomResourceDefinition {
	return []*extv1.CustomResourceDefinition{
		open("pkg.crossplane.io", "v1beta1", "DeploymentRuntimeConfig", "deploymentruntimeconfigs", extv1.ClusterScoped),
		open("pkg.crossplane.io", "v1beta1", "ImageConfig", "imageconfigs", extv1.ClusterScoped),
		open("apiextensions.crossplane.io", "v1alpha1", "ManagedResourceActivationPolicy", "managedresourceactivationpolicies", extv1.ClusterScoped),
		open("kubernetes.m.crossplane.io", "v1alpha1", "ClusterProviderConfig", "clusterproviderconfigs", extv1.ClusterScoped),
	}
}
