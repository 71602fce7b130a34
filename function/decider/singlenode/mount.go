package singlenode

import (
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A Pod's status does not say why a volume is not mounted. PodReadyToStartContainers is False until the Pod has its
// volumes and its network, and with older kubelets also its first image. Only events name the cause. The plugin reads
// them, because Crossplane would cache all events of the cluster.

const (
	// secretsTime is how long a Pod waits for its volumes before the function looks for its Secrets.
	secretsTime = 15 * time.Second
	// mountTime is how long a Pod without its volumes counts as starting. Cloud disks can need a minute to attach.
	mountTime = 90 * time.Second
	// mountBackoff is about the longest time after which the kubelet tries a volume again.
	mountBackoff = 2 * time.Minute
)

// awaitsMount says whether the kubelet cannot start the containers yet, and since when. The Pod can be nil.
func (p *serverPod) awaitsMount() (time.Time, bool) {
	if p == nil || protocol.Ended(p.Pod) || p.DeletionTimestamp != nil || p.isReady() {
		return time.Time{}, false
	}
	c := protocol.PodCondition(p.Pod, corev1.PodReadyToStartContainers)
	return c.LastTransitionTime.Time, c.Status == corev1.ConditionFalse
}

// mountQuestions ask for the Secrets that a Pod may be waiting for. Its other Secrets are optional, and it needs no
// particular key. The Pod can be nil.
func (p *serverPod) mountQuestions(now time.Time) map[string]reconcile.Requirement {
	since, awaits := p.awaitsMount()
	if !awaits || now.Sub(since) <= secretsTime {
		return nil
	}
	return access.Questions(access.Of(p.Pod), p.Namespace, reconcile.AskPodTokens, reconcile.AskPodCertificate)
}

// mountState says that a Pod lacks a Secret, or has waited too long for its volumes. None: neither is known.
func (p *serverPod) mountState(answers map[string]reconcile.Found, now time.Time) finding.Finding {
	since, awaits := p.awaitsMount()
	isOverdue, questions := awaits && now.Sub(since) > mountTime, p.mountQuestions(now)
	missing := finding.Finding{Facts: finding.Facts{}}
	for _, question := range slices.Sorted(maps.Keys(questions)) {
		name := questions[question].Name
		answer := answers[question].Named(name)
		switch secret := answer.Object(); {
		case !answer.Answered:
			isOverdue = false
		case secret == nil:
			missing.Reason = finding.AccessNeedsSecrets
			missing.Detail += fmt.Sprintf("Secret %s does not exist. ", name)
			if question == reconcile.AskPodTokens {
				missing.Facts["tokens-secret"] = name
			}
		case secret.GetCreationTimestamp().After(since): // The kubelet may not have noticed the Secret yet.
			isOverdue = isOverdue && now.Sub(secret.GetCreationTimestamp().Time) > mountBackoff+mountTime
		}
	}
	if !missing.None() {
		return missing
	}
	if isOverdue {
		return finding.Finding{Reason: finding.VolumeNotMounted, Detail: finding.OtherCausesThanMount}
	}
	return finding.Finding{}
}
