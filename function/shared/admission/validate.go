package admission

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// ValidatePod checks a spec by those rules of the API server that are not in the definition of Chroma. In doubt a spec is valid: feature
// gates and admission policies are not known here.
func ValidatePod(spec chroma.ChromaSpec) field.ErrorList {
	path := field.NewPath("spec")
	problems := metav1validation.ValidateLabels(spec.NodeSelector, path.Child("nodeSelector"))
	if spec.Affinity != nil {
		problems = append(problems, validateAffinity(*spec.Affinity, path.Child("affinity"))...)
	}
	// They are in random order. A message that changes starts another reconciliation.
	slices.SortFunc(problems, func(a, b *field.Error) int { return strings.Compare(a.Error(), b.Error()) })
	for i := range spec.Tolerations {
		problems = append(problems, validateToleration(spec.Tolerations[i], path.Child("tolerations").Index(i))...)
	}
	if name := spec.PriorityClassName; name != "" {
		problems = append(problems, InvalidWhere(validation.IsDNS1123Subdomain(name), path.Child("priorityClassName"), name)...)
	}
	if spec.Resources != nil {
		problems = append(problems, ValidateResources(*spec.Resources, path.Child("resources"))...)
	}
	return problems
}

func validateToleration(toleration corev1.Toleration, path *field.Path) field.ErrorList {
	var problems field.ErrorList
	if toleration.Key != "" {
		problems = append(problems, InvalidWhere(content.IsLabelKey(toleration.Key), path.Child("key"), toleration.Key)...)
	}
	switch toleration.Operator {
	case corev1.TolerationOpEqual, "":
		if toleration.Key == "" {
			problems = append(problems, field.Invalid(path.Child("operator"), toleration.Operator, "must be Exists when the key is empty"))
		}
		problems = append(problems, InvalidWhere(content.IsLabelValue(toleration.Value), path.Child("value"), toleration.Value)...)
	case corev1.TolerationOpExists:
		if toleration.Value != "" {
			problems = append(problems, field.Invalid(path.Child("value"), toleration.Value, "must be empty with operator Exists"))
		}
	case corev1.TolerationOpLt, corev1.TolerationOpGt: // Behind a feature gate.
	default:
		problems = append(problems,
			field.NotSupported(path.Child("operator"), toleration.Operator, []corev1.TolerationOperator{corev1.TolerationOpEqual, corev1.TolerationOpExists}))
	}
	switch toleration.Effect {
	case "", corev1.TaintEffectNoSchedule, corev1.TaintEffectPreferNoSchedule, corev1.TaintEffectNoExecute:
	default:
		problems = append(problems, field.NotSupported(path.Child("effect"), toleration.Effect,
			[]corev1.TaintEffect{corev1.TaintEffectNoSchedule, corev1.TaintEffectPreferNoSchedule, corev1.TaintEffectNoExecute}))
	}
	if toleration.TolerationSeconds != nil && toleration.Effect != corev1.TaintEffectNoExecute {
		problems = append(problems, field.Invalid(path.Child("effect"), toleration.Effect, "must be NoExecute with tolerationSeconds"))
	}
	return problems
}

// ValidateResources checks the resources of a container by the rules of the API server.
func ValidateResources(resources chroma.Resources, path *field.Path) field.ErrorList {
	var problems field.ErrorList
	for _, list := range []struct {
		name      string
		resources corev1.ResourceList
	}{{"limits", resources.Limits}, {"requests", resources.Requests}} {
		for _, name := range slices.Sorted(maps.Keys(list.resources)) {
			quantity, at := list.resources[name], path.Child(list.name).Key(string(name))
			problems = append(problems, validateResource(name, quantity, at)...)
			if limit, ok := resources.Limits[name]; ok && quantity.Cmp(limit) > 0 {
				problems = append(problems, field.Invalid(at, quantity.String(), "must not be above its limit "+limit.String()))
			}
			if limit, ok := resources.Limits[name]; ok && (extended(name) || hugePages(name)) && quantity.Cmp(limit) < 0 {
				problems = append(problems, field.Invalid(at, quantity.String(), "cannot be overcommitted: it must be its limit "+limit.String()))
			}
		}
	}
	return problems
}

// validateResource of a container: cpu, memory, ephemeral-storage, huge pages, or a name with a domain.
func validateResource(name corev1.ResourceName, quantity resource.Quantity, path *field.Path) field.ErrorList {
	var problems field.ErrorList
	switch {
	case name == corev1.ResourceCPU, name == corev1.ResourceMemory, name == corev1.ResourceEphemeralStorage, hugePages(name):
	case strings.Contains(string(name), "/"):
		problems = InvalidWhere(content.IsLabelKey(string(name)), path, string(name))
		if extended(name) && quantity.MilliValue()%1000 != 0 {
			problems = append(problems, field.Invalid(path, quantity.String(), "must be a whole number"))
		}
	default:
		problems = append(problems,
			field.NotSupported(path, name, []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage, "<domain>/<resource>"}))
	}
	if quantity.Sign() < 0 {
		problems = append(problems, field.Invalid(path, quantity.String(), "must not be negative"))
	}
	return problems
}

// extended resources are those of a domain other than Kubernetes' own.
func extended(name corev1.ResourceName) bool {
	return strings.Contains(string(name), "/") && !strings.Contains(string(name), corev1.ResourceDefaultNamespacePrefix)
}

func hugePages(name corev1.ResourceName) bool {
	return strings.HasPrefix(string(name), corev1.ResourceHugePagesPrefix)
}

// InvalidWhere returns an error for each problem of a value.
func InvalidWhere(problems []string, path *field.Path, value string) field.ErrorList {
	var out field.ErrorList
	for _, problem := range problems {
		out = append(out, field.Invalid(path, value, problem))
	}
	return out
}
