package singlenode

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// longestName whose Service <name>-rw is still a DNS label.
const longestName = 60

// invalid says what the API server refuses in the spec, for requests that did not pass it, and what only the function sees.
func (w world) invalid() finding.Finding {
	name, storage := w.chroma.GetName(), w.chroma.Spec.Storage
	if w.Owner.Kind == chroma.KindXChroma && !w.Owner.ClaimBacked {
		return finding.New(finding.ClaimRequired, nil)
	}
	problems := validation.IsDNS1123Label(name)
	if len(name) > longestName {
		problems = append(problems, fmt.Sprintf("must be no more than %d characters", longestName))
	}
	if len(problems) > 0 {
		return finding.Finding{Reason: finding.InvalidSpec, Facts: finding.Facts{"invalid-name": name}, Detail: fmt.Sprintf("metadata.name %q: %s", name, problems[0])}
	}
	switch {
	case storage == nil, storage.Size == nil, storage.Size.Sign() <= 0:
		return finding.Finding{Reason: finding.InvalidSpec, Detail: "spec.storage.size must be a size like 10Gi"}
	case w.chroma.Spec.Distributed != nil:
		return finding.Finding{Reason: finding.InvalidSpec, Detail: "spec.distributed needs spec.mode distributed"}
	}
	if problem := cmp.Or(w.unreadable, invalidTimes(storage), reservedKey(w.chroma.Spec)); problem != "" {
		return finding.Finding{Reason: finding.InvalidSpec, Detail: problem}
	}
	return finding.Finding{}
}

// reservedKey says which label or annotation in a spec only the function can set. Empty: none.
func reservedKey(spec chroma.ChromaSpec) string {
	for _, field := range []struct {
		path string
		keys []string
	}{
		{"spec.podMetadata", spec.PodMetadata.OrEmpty().ReservedKeys()},
		{"spec.storage.metadata", spec.Storage.Metadata.OrEmpty().ReservedKeys()},
		{"spec.storage.source.backup.podMetadata", ptr.Deref(spec.Storage.Source, chroma.StorageSource{}).Backup.PodMetadata.OrEmpty().ReservedKeys()},
		{"spec.backup.podMetadata", ptr.Deref(spec.Backup, chroma.Backup{}).PodMetadata.OrEmpty().ReservedKeys()},
	} {
		if len(field.keys) > 0 {
			return fmt.Sprintf("%s: the key %q is reserved for the function and Crossplane", field.path, field.keys[0])
		}
	}
	return ""
}

// invalidPod is what the API server would refuse of a Pod with this spec. Crossplane deletes the old Pod first, so the change
// is held back before that.
func invalidPod(spec chroma.ChromaSpec) finding.Finding {
	if problems := validatePod(spec); len(problems) > 0 {
		return finding.Finding{Reason: finding.InvalidSpec, Detail: problems.ToAggregate().Error()}
	}
	return finding.Finding{}
}

// missing says which object in the spec does not exist, and adds the questions about them. Without the object, the new Pod could not start.
func (w world) missing(spec *chroma.ChromaSpec, questions map[string]reconcile.Requirement) finding.Finding {
	var missing finding.Finding
	ask := func(question, field string, wanted reconcile.Requirement) {
		questions[question] = wanted
		found := finding.Finding{}
		switch answer := w.answers[question].Named(wanted.Name); {
		case !answer.Answered:
			found.Reason = finding.Observing
		case answer.Object() == nil:
			found.Reason, found.Facts = finding.InvalidSpec, finding.Facts{question: wanted.Name}
			found.Detail = fmt.Sprintf("%s: no %s %q exists", field, wanted.Kind, wanted.Name)
		}
		missing = finding.First(missing, found)
	}
	if class := spec.PriorityClassName; class != "" {
		ask(askPriority, "spec.priorityClassName", reconcile.Requirement{APIVersion: "scheduling.k8s.io/v1", Kind: "PriorityClass", Name: class})
	}
	if account := spec.ServiceAccountName; account != "" {
		ask(askAccount, "spec.serviceAccountName", w.askForAccount(account))
	}
	if access := spec.Access; access != nil {
		secret := reconcile.Requirement{APIVersion: "v1", Kind: "Secret", Namespace: w.chroma.GetNamespace(), Name: access.TokensSecret.Name}
		ask(askTokens, "spec.access.tokensSecret", secret)
		if access.TLSSecret != nil {
			secret.Name = access.TLSSecret.Name
			ask(askCertificate, "spec.access.tlsSecret", secret)
		}
	}
	return missing
}

// validatePod by those rules of the API server that are not in the definition of Chroma. In doubt a spec is valid: feature
// gates and admission policies are not known here.
func validatePod(spec chroma.ChromaSpec) field.ErrorList {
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
		problems = append(problems, invalidWhere(validation.IsDNS1123Subdomain(name), path.Child("priorityClassName"), name)...)
	}
	if spec.Resources != nil {
		problems = append(problems, ValidateResources(*spec.Resources, path.Child("resources"))...)
	}
	return problems
}

func validateToleration(toleration corev1.Toleration, path *field.Path) field.ErrorList {
	var problems field.ErrorList
	if toleration.Key != "" {
		problems = append(problems, invalidWhere(validation.IsQualifiedName(toleration.Key), path.Child("key"), toleration.Key)...)
	}
	switch toleration.Operator {
	case corev1.TolerationOpEqual, "":
		if toleration.Key == "" {
			problems = append(problems, field.Invalid(path.Child("operator"), toleration.Operator, "must be Exists when the key is empty"))
		}
		problems = append(problems, invalidWhere(validation.IsValidLabelValue(toleration.Value), path.Child("value"), toleration.Value)...)
	case corev1.TolerationOpExists:
		if toleration.Value != "" {
			problems = append(problems, field.Invalid(path.Child("value"), toleration.Value, "must be empty with operator Exists"))
		}
	case corev1.TolerationOpLt, corev1.TolerationOpGt: // Behind a feature gate.
	default:
		problems = append(problems, field.NotSupported(path.Child("operator"), toleration.Operator, []corev1.TolerationOperator{corev1.TolerationOpEqual, corev1.TolerationOpExists}))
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

// ValidateResources of a container by the rules of the API server.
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
		problems = invalidWhere(validation.IsQualifiedName(string(name)), path, string(name))
		if extended(name) && quantity.MilliValue()%1000 != 0 {
			problems = append(problems, field.Invalid(path, quantity.String(), "must be a whole number"))
		}
	default:
		problems = append(problems, field.NotSupported(path, name, []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage, "<domain>/<resource>"}))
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

func invalidWhere(problems []string, path *field.Path, value string) field.ErrorList {
	var out field.ErrorList
	for _, problem := range problems {
		out = append(out, field.Invalid(path, value, problem))
	}
	return out
}
