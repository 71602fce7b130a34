package chart

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/labels"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
)

// An Identity is what registries, clouds and meshes know the Pods by.
type Identity struct {
	// Account replaces the chart's ServiceAccount in the components that use the bucket. Empty: they keep theirs.
	Account     string                     `json:",omitempty"`
	Metadata    *v1alpha1.PodMetadata      `json:",omitempty"`
	PullSecrets []v1alpha1.SecretReference `json:",omitempty"`
}

// IdentityOf the Pods of a Chroma.
func IdentityOf(spec v1alpha1.ChromaSpec) Identity {
	return Identity{
		Account: string(spec.ServiceAccountName), Metadata: spec.PodMetadata, PullSecrets: spec.ImagePullSecrets,
	}
}

// IsZero says whether the identity changes no Pod. Then the user's hash lacks it.
func (i Identity) IsZero() bool {
	return i.Account == "" && i.Metadata.OrEmpty().IsEmpty() && len(i.PullSecrets) == 0
}

func (i Identity) addTo(template *applycorev1.PodTemplateSpecApplyConfiguration) {
	metadata := i.Metadata.OrEmpty()
	template.Labels = labels.Merge(metadata.LabelSet(), template.Labels)
	template.WithAnnotations(metadata.Annotations)
	for _, secret := range i.PullSecrets {
		workload.AddPullSecret(template.Spec, secret.Name)
	}
	if i.Account != "" {
		// The components read the MemberLists, even if the ServiceAccount wants no token.
		template.Spec.WithServiceAccountName(i.Account).WithAutomountServiceAccountToken(true)
	}
}

// removeKeys lets the SDKs of AWS find the credentials of a workload identity.
func removeKeys(container *applycorev1.ContainerApplyConfiguration) {
	container.Env = slices.DeleteFunc(container.Env, func(variable applycorev1.EnvVarApplyConfiguration) bool {
		return *variable.Name == "AWS_ACCESS_KEY_ID" || *variable.Name == "AWS_SECRET_ACCESS_KEY"
	})
	for i, variable := range container.Env {
		// This name would also send the requests for credentials to the store.
		if *variable.Name == "AWS_ENDPOINT_URL" {
			container.Env[i].WithName("AWS_ENDPOINT_URL_S3")
		}
	}
}

// BindsDefault says whether a role is that of a RoleBinding by which the chart lets the ServiceAccount default write
// all MemberLists. Only the migration runs as default, and it never calls the API server.
func BindsDefault(role string) bool {
	return strings.HasSuffix(role, "-memberlist-readerwriter-binding")
}

// userAccounts returns the user's ServiceAccounts: the desired one, and those of components that wait for their tier.
func (v Version) userAccounts(values Values) []string {
	accounts := slices.DeleteFunc(slices.Clone(values.RunningAccounts), func(name string) bool {
		return slices.ContainsFunc(v.templates, func(t template) bool {
			return t.Kind == KindServiceAccount && t.Name == name
		})
	})
	accounts = append(accounts, values.Identity.Account)
	slices.Sort(accounts)
	return slices.DeleteFunc(slices.Compact(accounts), func(name string) bool { return name == "" || name == "default" })
}

// bind adds ServiceAccounts to a RoleBinding of the sysdb, whose permissions include those of all other components.
func bind(binding map[string]any, accounts []string) {
	subjects := *reconcile.Convert[[]rbacv1.Subject](binding["subjects"])
	subject := subjects[0]
	if subject.Name != NamespaceAccount {
		return
	}
	for _, account := range accounts {
		subject.Name = account
		subjects = append(subjects, subject)
	}
	binding["subjects"] = *reconcile.Convert[[]any](subjects)
}
