package preview

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// ProviderConfig of provider-kubernetes that the settings name.
func ProviderConfig(namespace string, of settings.ProviderConfig) *unstructured.Unstructured {
	key := store.Key{GVK: cluster.Object().GroupVersion().WithKind(of.Kind), Name: of.Name}
	if of.Kind == "ProviderConfig" {
		key.Namespace = namespace
	}
	return key.Object(nil)
}

// Release is the FunctionRevision with the image of this release, which has the agent.
func Release() *unstructured.Unstructured {
	return store.Key{
		GVK:  cluster.FunctionRevision(),
		Name: revision,
	}.Object(
		map[string]any{"status": map[string]any{"resolvedImage": workload.ReleaseImage}},
	)
}

// Prerequisites returns what must exist before a composite: its namespace, the classes of its PVC and of its Pod, and
// the Secrets and ServiceAccounts in its spec.
func Prerequisites(composite *unstructured.Unstructured) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for _, namespace := range []string{composite.GetNamespace(), untyped.Text(composite, "spec", "claimRef", "namespace")} {
		if namespace != "" {
			out = append(out, store.Key{GVK: corev1.SchemeGroupVersion.WithKind("Namespace"), Name: namespace}.Object(nil))
		}
	}
	if class := untyped.Text(composite, "spec", "storage", "storageClass"); class != "" {
		out = append(out, store.Key{GVK: cluster.StorageClass(), Name: class}.Object(map[string]any{
			"provisioner": "csi.example.org", "allowVolumeExpansion": true,
			"volumeBindingMode": string(storagev1.VolumeBindingWaitForFirstConsumer),
		}))
	}
	if class := untyped.Text(composite, "spec", "priorityClassName"); class != "" {
		out = append(out, store.Key{GVK: cluster.PriorityClass(), Name: class}.Object(nil))
	}
	namespace := cmp.Or(composite.GetNamespace(), untyped.Text(composite, "spec", "claimRef", "namespace"))
	var accounts []string
	for _, parent := range [][]string{{"spec"}, {"spec", "backup"}, {"spec", "storage", "source", "backup"}} {
		if account := untyped.Text(composite, append(parent, "serviceAccountName")...); account != "" &&
			!slices.Contains(accounts, account) {
			accounts = append(accounts, account)
			out = append(out, store.Key{GVK: cluster.ServiceAccount(), Namespace: namespace, Name: account}.Object(nil))
		}
	}
	for _, field := range [][2]string{{"access", "tokensSecret"}, {"access", "tlsSecret"},
		{"backup", "repositorySecret"}} {
		if secret := untyped.Text(composite, "spec", field[0], field[1], "name"); secret != "" {
			out = append(out, store.Key{GVK: cluster.Secret(), Namespace: namespace, Name: secret}.Object(nil))
		}
	}
	return out
}

// Node that is ready.
func Node(name string) *unstructured.Unstructured {
	return store.Key{GVK: cluster.Node(), Name: name}.Object(map[string]any{
		"spec": map[string]any{},
		"status": map[string]any{
			"conditions": []any{map[string]any{"type": "Ready", "status": "True", "reason": "KubeletReady"}},
		},
	})
}
