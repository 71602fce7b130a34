package store

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

const (
	kindPod = "Pod"
	kindPVC = "PersistentVolumeClaim"

	// FinalizerPVC keeps a PVC that a Pod uses.
	FinalizerPVC = "kubernetes.io/pvc-protection"
	// FinalizerNamespace keeps a Namespace until it is empty. The real one stands in the Namespace's spec.
	FinalizerNamespace = "kubernetes"
)

// setDefaults sets the fields that the API server sets, as far as this project can see them: in fields that no manager
// owns, and in lists that a manager comes to own as a whole.
func setDefaults(before, after *unstructured.Unstructured) {
	created := before == nil
	if after.GroupVersionKind().Group != "" {
		return
	}
	if after.Object["spec"] == nil {
		delete(after.Object, "spec") // A file can have the field without a value.
	}
	switch after.GetKind() {
	case kindPod:
		fill(after.Object, map[string]any{"spec": map[string]any{
			"restartPolicy": "Always", "dnsPolicy": "ClusterFirst", "schedulerName": "default-scheduler",
			"terminationGracePeriodSeconds": int64(defaultGracePeriodSeconds), "enableServiceLinks": true,
		}})
		for container := range untyped.Items(after, "spec", "containers") {
			fill(container, map[string]any{
				"imagePullPolicy": "IfNotPresent", "terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File",
			})
			fillPorts(container)
		}
		if created {
			tolerate(after)
			fill(after.Object, phase("Pending"))
		}
	case kindPVC:
		fill(after.Object, map[string]any{"spec": map[string]any{"volumeMode": "Filesystem"}})
		if created {
			after.SetFinalizers(append(after.GetFinalizers(), FinalizerPVC))
			fill(after.Object, phase("Pending"))
		}
	case "Service":
		fill(after.Object, map[string]any{"spec": map[string]any{
			"type": "ClusterIP", "clusterIP": "10.96.0.10", "sessionAffinity": "None", "internalTrafficPolicy": "Cluster",
		}})
		fillPorts(untyped.At[map[string]any](after, "spec"))
	case "Namespace":
		fill(after.Object, phase("Active"))
		if created {
			after.SetFinalizers([]string{FinalizerNamespace})
		}
	}
}

func phase(name string) map[string]any {
	return map[string]any{subresourceStatus: map[string]any{"phase": name}}
}

// tolerate a lost node for five minutes, as the admission plugin DefaultTolerationSeconds does.
func tolerate(pod *unstructured.Unstructured) {
	tolerations := untyped.At[[]any](pod, "spec", "tolerations")
	for _, key := range []string{"node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"} {
		tolerations = append(tolerations, map[string]any{"key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": int64(300)})
	}
	untyped.At[map[string]any](pod, "spec")["tolerations"] = tolerations
}

// fillPorts of a container or a Service.
func fillPorts(of map[string]any) {
	for port := range untyped.Items(&unstructured.Unstructured{Object: of}, "ports") {
		fill(port, map[string]any{"protocol": "TCP"})
		if number, isService := port["port"]; isService {
			fill(port, map[string]any{"targetPort": number})
		}
	}
}

// fill sets the fields that are absent.
func fill(object, defaults map[string]any) {
	for field, value := range defaults {
		nested, isMap := value.(map[string]any)
		existing, found := object[field]
		switch inner, ok := existing.(map[string]any); {
		case !found:
			object[field] = value
		case isMap && ok:
			fill(inner, nested)
		}
	}
}
