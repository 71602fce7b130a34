package admission

import (
	"errors"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"
)

const (
	requiredTerms  = "requiredDuringSchedulingIgnoredDuringExecution"
	preferredTerms = "preferredDuringSchedulingIgnoredDuringExecution"
)

// validateAffinity by the rules of the API server and the scheduler.
func validateAffinity(affinity corev1.Affinity, path *field.Path) field.ErrorList {
	problems := validateNodeAffinity(ptr.Deref(affinity.NodeAffinity, corev1.NodeAffinity{}), path.Child("nodeAffinity"))
	problems = append(problems, validatePodAffinity(ptr.Deref(affinity.PodAffinity, corev1.PodAffinity{}), path.Child("podAffinity"))...)
	anti := corev1.PodAffinity(ptr.Deref(affinity.PodAntiAffinity, corev1.PodAntiAffinity{}))
	return append(problems, validatePodAffinity(anti, path.Child("podAntiAffinity"))...)
}

func validateNodeAffinity(affinity corev1.NodeAffinity, path *field.Path) field.ErrorList {
	var problems field.ErrorList
	if required := affinity.RequiredDuringSchedulingIgnoredDuringExecution; required != nil {
		if len(required.NodeSelectorTerms) == 0 {
			problems = append(problems, field.Required(path.Child(requiredTerms, "nodeSelectorTerms"), "must have at least one term"))
		}
		_, err := nodeaffinity.NewNodeSelector(required, field.WithPath(path.Child(requiredTerms)))
		problems = append(problems, fieldErrors(err)...)
	}
	for i, term := range affinity.PreferredDuringSchedulingIgnoredDuringExecution {
		problems = append(problems, validateWeight(term.Weight, path.Child(preferredTerms).Index(i))...)
	}
	_, err := nodeaffinity.NewPreferredSchedulingTerms(affinity.PreferredDuringSchedulingIgnoredDuringExecution, field.WithPath(path.Child(preferredTerms)))
	return append(problems, fieldErrors(err)...)
}

func validatePodAffinity(affinity corev1.PodAffinity, path *field.Path) field.ErrorList {
	var problems field.ErrorList
	for i, term := range affinity.RequiredDuringSchedulingIgnoredDuringExecution {
		problems = append(problems, validatePodTerm(term, path.Child(requiredTerms).Index(i))...)
	}
	for i, term := range affinity.PreferredDuringSchedulingIgnoredDuringExecution {
		at := path.Child(preferredTerms).Index(i)
		problems = append(problems, validateWeight(term.Weight, at)...)
		problems = append(problems, validatePodTerm(term.PodAffinityTerm, at.Child("podAffinityTerm"))...)
	}
	return problems
}

func validatePodTerm(term corev1.PodAffinityTerm, path *field.Path) field.ErrorList {
	var options metav1validation.LabelSelectorValidationOptions
	problems := metav1validation.ValidateLabelSelector(term.LabelSelector, options, path.Child("labelSelector"))
	problems = append(problems, metav1validation.ValidateLabelSelector(term.NamespaceSelector, options, path.Child("namespaceSelector"))...)
	if len(content.IsLabelKey(term.TopologyKey)) > 0 {
		problems = append(problems, field.Invalid(path.Child("topologyKey"), term.TopologyKey, "must be a label of nodes, like kubernetes.io/hostname"))
	}
	return problems
}

func validateWeight(weight int32, term *field.Path) field.ErrorList {
	if weight < 1 || weight > 100 {
		return field.ErrorList{field.Invalid(term.Child("weight"), weight, "must be from 1 to 100")}
	}
	return nil
}

// fieldErrors in an error of the scheduler's parser.
func fieldErrors(err error) field.ErrorList {
	var all utilerrors.Aggregate
	if !errors.As(err, &all) {
		return nil
	}
	var problems field.ErrorList
	for _, one := range utilerrors.Flatten(all).Errors() {
		if problem := (*field.Error)(nil); errors.As(one, &problem) {
			problems = append(problems, problem)
		}
	}
	return problems
}
