package store

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v7/typed"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Check says why the API server would refuse to create an object of a built-in kind, as far as the store knows its rules. Other
// kinds pass.
func Check(object *unstructured.Unstructured) error {
	key := KeyOf(object)
	if !scheme.Scheme.Recognizes(key.GVK) {
		return nil
	}
	created := withStatus(object, nil).DeepCopy()
	if _, err := applyconfigurations.NewTypeConverter(scheme.Scheme).ObjectToTyped(created, typed.AllowDuplicates); err != nil {
		return err
	}
	setDefaults(nil, created)
	return validate(key, nil, created)
}

// validate has the rules of the API server that this project meets. before is nil for what is created.
func validate(key Key, before, after *unstructured.Unstructured) error {
	if err := oneController(key, after); err != nil {
		return err
	}
	switch key.GVK.Kind {
	case kindPod:
		return validatePod(key, before, after)
	case kindPVC:
		return validatePVC(key, before, after)
	case "Service":
		return validateService(key, after)
	}
	if before == nil {
		return nil
	}
	for _, path := range immutable(key.GVK.Kind) {
		if value := untyped.At[any](after, path...); !untyped.Same(untyped.At[any](before, path...), value) {
			return NewInvalid(key, "%s: Invalid value: %v: field is immutable", strings.Join(path, "."), value)
		}
	}
	return nil
}

// immutable fields of a kind.
func immutable(kind string) [][]string {
	return map[string][][]string{
		"Job":         {{"spec", "template"}, {"spec", "selector"}},
		"StatefulSet": {{"spec", "selector"}, {"spec", "serviceName"}, {"spec", "podManagementPolicy"}, {"spec", "volumeClaimTemplates"}},
		"Deployment":  {{"spec", "selector"}},
		"RoleBinding": {{"roleRef"}},
	}[kind]
}

func oneController(key Key, after *unstructured.Unstructured) error {
	var controllers []string
	for _, owner := range after.GetOwnerReferences() {
		if owner.Controller != nil && *owner.Controller {
			controllers = append(controllers, owner.Kind+"/"+owner.Name)
		}
	}
	if len(controllers) < 2 {
		return nil
	}
	return NewInvalid(key,
		`metadata.ownerReferences: Invalid value: [%v]: Only one reference can have Controller set to true. Found "true" in references for %s and %s`,
		untyped.At[any](after, "metadata", "ownerReferences"), controllers[0], controllers[1])
}

func validatePod(key Key, before, after *unstructured.Unstructured) error {
	index := 0
	for content := range untyped.Items(after, "spec", "containers") {
		container := &unstructured.Unstructured{Object: content}
		if untyped.Text(container, "image") == "" {
			return NewInvalid(key, "spec.containers[%d].image: Required value", index)
		}
		for _, name := range []string{"cpu", "memory"} {
			if request, limit := untyped.Text(container, "resources", "requests", name), untyped.Text(container, "resources", "limits", name); greater(request, limit) {
				return NewInvalid(key, "spec.containers[%d].resources.requests: Invalid value: %q: must be less than or equal to %s limit of %s",
					index, request, name, limit)
			}
		}
		index++
	}
	if before == nil || untyped.Same(fixedPodSpec(before), fixedPodSpec(after)) {
		return nil
	}
	return NewInvalid(key, "spec: Forbidden: pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,"+
		"`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` "+
		"(allow it to be set to 1 if it was previously negative)")
}

// fixedPodSpec leaves out what may change: images, and the node that the scheduler binds.
func fixedPodSpec(pod *unstructured.Unstructured) map[string]any {
	spec := maps.Clone(untyped.At[map[string]any](pod, "spec"))
	var containers []any
	for container := range untyped.Items(pod, "spec", "containers") {
		fixed := maps.Clone(container)
		delete(fixed, "image")
		containers = append(containers, fixed)
	}
	spec["containers"] = containers
	for _, field := range []string{"nodeName", "tolerations", "activeDeadlineSeconds"} {
		delete(spec, field)
	}
	return spec
}

func validatePVC(key Key, before, after *unstructured.Unstructured) error {
	size := untyped.Text(after, "spec", "resources", "requests", "storage")
	if bytes := untyped.At[int64](after, "spec", "resources", "requests", "storage"); bytes != 0 {
		size = strconv.FormatInt(bytes, 10)
	}
	quantity, err := resource.ParseQuantity(size)
	switch {
	case err != nil:
		return NewInvalid(key, "spec.resources.requests.storage: Invalid value: %q: %s", size, err)
	case quantity.Sign() <= 0:
		return NewInvalid(key, "spec.resources[storage]: Invalid value: %q: must be greater than zero", size)
	case before == nil:
		return nil
	}
	// The binder names the volume, and the class is set later when there was no default one.
	changeable := []string{"volumeName"}
	if untyped.Text(before, "spec", "storageClassName") == "" {
		changeable = append(changeable, "storageClassName")
	}
	old, spec := untyped.At[map[string]any](before, "spec"), untyped.At[map[string]any](after, "spec")
	bound := untyped.Text(before, "status", "phase") == "Bound"
	switch {
	case sameExcept(old, spec, changeable...):
		return nil
	case !bound, !sameExcept(old, spec, slices.Concat(changeable, []string{"resources"})...):
		return NewInvalid(key, "spec: Forbidden: spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims")
	case greater(untyped.Text(before, "spec", "resources", "requests", "storage"), size) && !greater(size, untyped.Text(before, "status", "capacity", "storage")):
		return NewInvalid(key, "spec.resources.requests.storage: Forbidden: field can not be less than status.capacity")
	}
	return nil
}

// validateService: several ports need names, and no two ports have the same name or number.
func validateService(key Key, after *unstructured.Unstructured) error {
	ports := untyped.At[[]any](after, "spec", "ports")
	names, numbers := map[any]bool{}, map[string]bool{}
	for port := range untyped.Items(after, "spec", "ports") {
		name, number, index := port["name"], fmt.Sprint(port["protocol"], port["port"]), len(numbers)
		switch {
		case len(ports) > 1 && (name == nil || name == ""):
			return NewInvalid(key, "spec.ports[%d].name: Required value", index)
		case names[name]:
			return NewInvalid(key, "spec.ports[%d].name: Duplicate value: %q", index, name)
		case numbers[number]:
			return NewInvalid(key, "spec.ports[%d]: Duplicate value: %v", index, port)
		}
		names[name], numbers[number] = true, true
	}
	return nil
}

// greater compares two quantities. One that is absent or malformed is not compared.
func greater(a, b string) bool {
	x, err := resource.ParseQuantity(a)
	if err != nil {
		return false
	}
	y, err := resource.ParseQuantity(b)
	return err == nil && x.Cmp(y) > 0
}
