package objects

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// userSet is what a user sets of a Pod. Empty fields are left out of the hash, so that a field of a later version
// replaces no Pod of users who do not set it. Labels and annotations are not here, because they change on the running
// Pod.
type userSet struct {
	Image             string                    `json:"image"`
	ImagePullPolicy   corev1.PullPolicy         `json:"imagePullPolicy,omitempty"`
	Config            *chroma.Config            `json:"config,omitempty"`
	Requests          map[string]string         `json:"requests,omitempty"`
	Limits            map[string]string         `json:"limits,omitempty"`
	NodeSelector      map[string]string         `json:"nodeSelector,omitempty"`
	Tolerations       []corev1.Toleration       `json:"tolerations,omitempty"`
	PriorityClassName string                    `json:"priorityClassName,omitempty"`
	Telemetry         *chroma.Telemetry         `json:"telemetry,omitempty"`
	Tokens            string                    `json:"tokens,omitempty"`
	Certificate       string                    `json:"certificate,omitempty"`
	Repository        string                    `json:"repository,omitempty"`
	History           string                    `json:"history,omitempty"`
	Affinity          *corev1.Affinity          `json:"affinity,omitempty"`
	ServiceAccount    chroma.ServiceAccountName `json:"serviceAccount,omitempty"`
	PullSecrets       []chroma.SecretReference  `json:"pullSecrets,omitempty"`
	LimitedTokens     *chroma.SecretReference   `json:"limitedTokens,omitempty"`
	Continuous        bool                      `json:"continuous,omitempty"`
	ExactSearch       bool                      `json:"exactSearch,omitempty"`
	IssuedTokens      bool                      `json:"issuedTokens,omitempty"`
}

// UserHash of what a user set of the Pod. Only another hash replaces the Pod, not a newer version of the function.
func UserHash(spec *chroma.ChromaSpec, image string) string {
	set := userSet{
		Image: image, NodeSelector: spec.NodeSelector, Tolerations: spec.Tolerations,
		PriorityClassName: spec.PriorityClassName,
		Telemetry:         spec.Telemetry, Affinity: affinityOf(spec), ServiceAccount: spec.ServiceAccountName,
		PullSecrets: spec.ImagePullSecrets, ExactSearch: ptr.Deref(spec.FastFilters, false), IssuedTokens: spec.Access.IssuesTokens(),
	}
	// The default is the same as not set.
	if spec.ImagePullPolicy != corev1.PullIfNotPresent {
		set.ImagePullPolicy = spec.ImagePullPolicy
	}
	if history := spec.Storage.HistoryOrDefault(); history != chroma.DefaultHistory {
		set.History = history.String()
	}
	if c := spec.Config; c != nil && (c.MaxPayloadSizeBytes != nil || len(c.CORSAllowOrigins) > 0) {
		set.Config = c
	}
	if spec.Access != nil {
		set.Tokens, set.LimitedTokens = spec.Access.TokensSecret.Name, spec.Access.LimitedTokensSecret
		if spec.Access.TLSSecret != nil {
			set.Certificate = spec.Access.TLSSecret.Name
		}
	}
	if spec.Backup != nil {
		set.Repository, set.Continuous = spec.Backup.RepositorySecret.Name, spec.Backup.Continuous != nil
	}
	if spec.Resources != nil {
		set.Requests, set.Limits = canonical(spec.Resources.Requests), canonical(spec.Resources.Limits)
	}
	return protocol.Hash(set)
}

// canonical quantities: 1024Mi and 1Gi are the same.
func canonical(list corev1.ResourceList) map[string]string {
	out := make(map[string]string, len(list))
	for name, quantity := range list {
		out[string(name)] = quantity.String()
	}
	return out
}
