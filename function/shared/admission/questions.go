package admission

import (
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// Names of the questions for the rules of a namespace.
const (
	askQuotas      = "resource-quotas"
	askLimitRanges = "limit-ranges"
)

// RecountTime is how long a ResourceQuota can be out of date after a Pod was created or deleted.
const RecountTime = 10 * time.Second

// Questions asks Crossplane for the rules that the API server applies to a new Pod.
func Questions(namespace string) map[string]reconcile.Requirement {
	return map[string]reconcile.Requirement{
		askQuotas:      {APIVersion: "v1", Kind: "ResourceQuota", Namespace: namespace},
		askLimitRanges: {APIVersion: "v1", Kind: "LimitRange", Namespace: namespace},
	}
}

// RulesIn decodes the answers to Questions. Without answers, there are no rules.
func RulesIn(answers map[string]reconcile.Found) (Rules, error) {
	quotas, quotasErr := reconcile.DecodeAll[corev1.ResourceQuota](answers[askQuotas].Objects)
	limits, limitsErr := reconcile.DecodeAll[corev1.LimitRange](answers[askLimitRanges].Objects)
	return Rules{Quotas: quotas, Limits: limits}, errors.Join(quotasErr, limitsErr)
}
