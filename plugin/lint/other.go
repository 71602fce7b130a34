package lint

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/internal/quantity"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render"
)

// problemsOfOther objects. Those of Kubernetes' own kinds are also checked against their schemas.
func problemsOfOther(object manifest.Object) []manifest.Problem {
	if err := store.Check(object.Unstructured); err != nil {
		text := strings.Join(strings.Fields(manifest.WithoutValues(err)), " ")
		if strings.HasSuffix(text, "expected string") {
			text += ". Put the value in quotes."
		}
		return []manifest.Problem{{Message: text}}
	}
	metadata := field.NewPath("metadata")
	errs := slices.Concat(metav1validation.ValidateLabels(object.GetLabels(), metadata.Child("labels")),
		apivalidation.ValidateAnnotations(object.GetAnnotations(), metadata.Child("annotations")))
	switch kind := object.GroupVersionKind(); {
	case scheme.Scheme.Recognizes(kind):
		if err := cmp.Or(quantity.Check(object.Object["spec"], "spec"), quantity.Check(object.Object["status"], "status")); err != nil {
			return []manifest.Problem{{Message: err.Error()}}
		}
		return slices.Concat(problemsOf(append(errs, invalidNames(object)...)), problemsOfData(object))
	case scheme.Scheme.IsVersionRegistered(kind.GroupVersion()):
		// A later Kubernetes can have the kind.
		return append(problemsOf(errs), manifest.Problem{Field: "kind", Warning: true, Message: fmt.Sprintf(
			"%s is not known to have the kind %s, so the object is not checked. Check the spelling.", object.GetAPIVersion(), kind.Kind)})
	}
	return problemsOf(errs)
}

// invalidNames of the common kinds. Other kinds have other rules: the name of a Role can have a colon.
func invalidNames(object manifest.Object) field.ErrorList {
	var rule func(string) []string
	switch object.GetKind() {
	case "Namespace", "Service":
		rule = validation.IsDNS1123Label
	case "ConfigMap", "CronJob", "DaemonSet", "Deployment", "Ingress", "Job", "LimitRange", "NetworkPolicy", "PersistentVolumeClaim", "Pod",
		"PriorityClass", "ResourceQuota", "Secret", "ServiceAccount", "StatefulSet", "StorageClass":
		rule = validation.IsDNS1123Subdomain
	default:
		return nil
	}
	errs := admission.InvalidWhere(rule(object.GetName()), field.NewPath("metadata", "name"), object.GetName())
	if namespace := render.NamespaceFor(object, object.GetNamespace()); namespace != "" {
		errs = append(errs, admission.InvalidWhere(validation.IsDNS1123Label(namespace), field.NewPath("metadata", "namespace"), namespace)...)
	}
	return errs
}

// problemsOfData in a Secret or a ConfigMap. They never show a value.
func problemsOfData(object manifest.Object) []manifest.Problem {
	fields, hasData := map[string]struct{ encoded, plain string }{"Secret": {"data", "stringData"}, "ConfigMap": {"binaryData", "data"}}[object.GetKind()]
	if !hasData {
		return nil
	}
	var out []manifest.Problem
	for _, name := range []string{fields.encoded, fields.plain} {
		data := untyped.At[map[string]any](object.Unstructured, name)
		for _, key := range slices.Sorted(maps.Keys(data)) {
			path := field.NewPath(name).Key(key)
			out = append(out, problemsOf(admission.InvalidWhere(validation.IsConfigMapKey(key), path, key))...)
			if text, isText := data[key].(string); isText && name == fields.encoded {
				if _, err := base64.StdEncoding.DecodeString(text); err != nil {
					out = append(out, manifest.Problem{Field: path.String(), Message: "the value is not base64. Encode it, or put plain text into " + fields.plain + "."})
				}
			}
		}
	}
	return out
}

// problemsOf errors, in a fixed order: the errors about a map are in random order.
func problemsOf(errs field.ErrorList) []manifest.Problem {
	slices.SortFunc(errs, func(a, b *field.Error) int { return strings.Compare(a.Error(), b.Error()) })
	var out []manifest.Problem
	for _, err := range errs {
		out = append(out, manifest.Problem{Field: err.Field, Message: messageOf(err)})
	}
	return out
}
