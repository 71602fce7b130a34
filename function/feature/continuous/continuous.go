// Package continuous decides about the Deployment that saves the writes of a single node between its full backups.
package continuous

import (
	"errors"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

const askPods = "continuous-pods"

// A Backup is what a user wants, and after Observe also what exists.
type Backup struct {
	// Full are the backups that this one continues.
	Full  backup.Backups
	Agent settings.Agent

	// deployment is nil if none exists.
	deployment *appsv1.Deployment
	pods       []corev1.Pod
}

// A Server is all that a continuous backup knows about what it backs up.
type Server struct {
	backup.Server

	// ServesSteps says that the server has a Pod that stays, and whose agent was started for a continuous backup.
	ServesSteps bool
	// HasPod also counts a Pod that is stopping. LastPod is the last one that an earlier reconciliation has seen.
	HasPod  bool
	LastPod types.UID
	// State is the finding of the condition ServerReady, which has had its reason Since then.
	State finding.Finding
	Since time.Time
	Rules admission.Rules
}

func (s Server) isReady() bool { return s.State.Reason == finding.PodReady }

// Wanted says whether the spec has a continuous backup.
func (b Backup) Wanted() bool { return b.Full.Spec != nil && b.Full.Spec.Continuous != nil }

func (b Backup) name() string { return chroma.ContinuousName(b.Full.Name) }

func (b Backup) interval() time.Duration { return b.Full.Spec.Continuous.IntervalOrDefault() }

func (b Backup) selector() map[string]string {
	return map[string]string{chroma.LabelContinuous: b.Full.Name}
}

// Observe returns the backup with the objects that exist.
func (b Backup) Observe(state protocol.State) (Backup, error) {
	var podsErr error
	err := reconcile.DecodeOptional(state.Observed[chroma.RoleContinuous], &b.deployment)
	if b.Wanted() || b.deployment != nil {
		b.pods, podsErr = reconcile.DecodeAll[corev1.Pod](state.Names[askPods].Objects)
	}
	return b, errors.Join(err, podsErr)
}

// Table declares the Deployment.
func (b Backup) Table() feature.Table {
	return feature.Table{{
		Role: chroma.RoleContinuous, APIVersion: "apps/v1", Kind: "Deployment", Name: b.name(),
		Wanted: b.Wanted(), Refusal: finding.ContinuousRefused,
	}}
}

// Contents identifies what the API server can refuse. After a refusal, other content is tried at once.
func (b Backup) Contents() map[string]string {
	if !b.Wanted() {
		return nil
	}
	return map[string]string{chroma.RoleContinuous: protocol.Hash(b.Full.Spec)}
}

// Questions returns what Crossplane must answer before each decision.
func (b Backup) Questions(state protocol.State) map[string]reconcile.Requirement {
	if !b.Wanted() && b.deployment == nil {
		return nil
	}
	questions := b.Table().NameQuestions(state, b.Full.Namespace)
	questions[askPods] = reconcile.Requirement{
		APIVersion: "v1", Kind: "Pod", Namespace: b.Full.Namespace, Labels: b.selector(),
	}
	return questions
}

// Decide what becomes of the continuous backup.
func (b Backup) Decide(in feature.Input, server Server) feature.Result {
	if !b.Wanted() {
		result := feature.Result{Resources: in.Writable(b.Table().Deletions()...)}
		if in.Previous.Exists() {
			result.Conditions = b.condition(in, finding.New(finding.ContinuousDisabled, nil))
		}
		return result
	}
	resource, refusal := b.plan(in, server)
	result := feature.Result{Resources: in.Writable(resource), Questions: nodes.Questions(b.pods...)}
	maps.Copy(result.Questions, admission.Questions(b.Full.Namespace))
	found := finding.First(b.Table().WriteFinding(in.State, result.Resources), refusal, b.finding(in, server))
	// Crossplane watches only the Deployment, whose status shows no change of a Pod that is already unready.
	isSteady := found.Reason == finding.ContinuousCurrent && b.deployment.Status.ReadyReplicas > 0
	if !isSteady && (!server.Spec.Hibernate || b.isScaledUp()) {
		result.TTL = feature.TTLWaiting
	}
	result.Conditions = b.condition(in, found)
	if found.Reason == finding.ContinuousPaused && server.Spec.Hibernate && b.lastStep(in, server).saved {
		result.Conditions[0].Status = metav1.ConditionTrue
	}
	return result
}

// isScaledUp says whether the Deployment wants a Pod.
func (b Backup) isScaledUp() bool {
	return b.deployment != nil && b.deployment.DeletionTimestamp == nil && ptr.Deref(b.deployment.Spec.Replicas, 1) > 0
}

// Stopped says whether no Pod runs, and none can start. A deleted Pod counts only during its grace period, because it
// never leaves a lost Node.
func (b Backup) Stopped(now time.Time) bool {
	return !b.isScaledUp() && !slices.ContainsFunc(b.pods, func(pod corev1.Pod) bool {
		return !protocol.Ended(&pod) && (pod.DeletionTimestamp == nil || now.Before(pod.DeletionTimestamp.Time))
	})
}
