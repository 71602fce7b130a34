package singlenode

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// longestName whose Service <name>-rw is still a DNS label.
const longestName = 60

// invalid says what the API server refuses in the spec, for requests that did not pass it, and what only the function
// sees.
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
		return finding.Finding{
			Reason: finding.InvalidSpec,
			Detail: fmt.Sprintf("metadata.name %q: %s", name, problems[0]),
		}.In(finding.InvalidName)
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
		{"spec.storage.source.backup.podMetadata", ptr.Deref(spec.Storage.Source,
			chroma.StorageSource{}).Backup.PodMetadata.OrEmpty().ReservedKeys()},
		{"spec.backup.podMetadata", ptr.Deref(spec.Backup, chroma.Backup{}).PodMetadata.OrEmpty().ReservedKeys()},
	} {
		if len(field.keys) > 0 {
			return fmt.Sprintf("%s: the key %q is reserved for the function and Crossplane", field.path, field.keys[0])
		}
	}
	return ""
}

// invalidPod is what the API server would refuse of a Pod with this spec. Crossplane deletes the old Pod first, so the
// change is held back before that.
func invalidPod(spec chroma.ChromaSpec) finding.Finding {
	if problems := admission.ValidatePod(spec); len(problems) > 0 {
		return finding.Finding{Reason: finding.InvalidSpec, Detail: problems.ToAggregate().Error()}
	}
	return finding.Finding{}
}

// missing says which object in the spec does not exist, and adds the questions about them. Without the object, the new
// Pod could not start.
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
		ask(
			askPriority,
			"spec.priorityClassName",
			reconcile.Requirement{APIVersion: "scheduling.k8s.io/v1", Kind: "PriorityClass", Name: class},
		)
	}
	local := func(kind, name string) reconcile.Requirement {
		return reconcile.Requirement{APIVersion: "v1", Kind: kind, Namespace: w.chroma.GetNamespace(), Name: name}
	}
	if account := spec.ServiceAccountName; account != "" {
		ask(askAccount, "spec.serviceAccountName", local("ServiceAccount", string(account)))
	}
	if access := spec.Access; access != nil {
		if access.TokensSecret.Name != "" {
			ask(reconcile.AskTokens, "spec.access.tokensSecret", local("Secret", access.TokensSecret.Name))
		}
		if access.TLSSecret != nil {
			ask(reconcile.AskCertificate, "spec.access.tlsSecret", local("Secret", access.TLSSecret.Name))
		}
	}
	return missing
}
