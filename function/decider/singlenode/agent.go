package singlenode

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/outdated"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// The agent runs in the Pod of the server. It must not keep the server from starting: if the agent does not start, the
// function replaces the Pod with one without the agent, and remembers the image.

const (
	// retryAgent is when a new Pod tries the same image again.
	retryAgent = time.Hour
	// pullTimeout limits the wait for the agent's image, and crashTimeout the wait after the agent exited.
	pullTimeout, crashTimeout = 30 * time.Second, 15 * time.Second
)

// askForAgent asks Crossplane for the image of the agent, and for the rules that can refuse its containers.
func (w world) askForAgent() map[string]reconcile.Requirement {
	agent := w.settings.Agent
	if agent.Disabled || agent.Unavailable() {
		return map[string]reconcile.Requirement{}
	}
	questions := admission.Questions(w.chroma.GetNamespace())
	maps.Copy(questions, workload.AgentQuestions(agent))
	return questions
}

func (w world) serverForOutdated() outdated.Server {
	return outdated.Server{Pod: w.pod.object(), Agent: w.settings.Agent}
}

// An agentPlan is the agent of a new Pod. Without an image, the Pod has none.
type agentPlan struct {
	settings.Agent

	// report has the resources of the container that reports beside the proxy. Nil: the Pod has no such container.
	report *corev1.ResourceRequirements
}

// agent of the settings, with the image of the function if they name none. It has only the resources that it cannot do
// without.
func (w world) agent() agentPlan {
	agent := agentPlan{Agent: w.settings.Agent}
	agent.Image = workload.AgentImage(w.settings.Agent, w.answers)
	return agent
}

// planAgent for a new Pod. If the Pod gets none, the retry says why.
func (a assessment) planAgent(next versioning.Candidate) (agentPlan, chroma.Retry) {
	agent := a.agent()
	failed := a.memory.refusals.agent
	refusals := a.unpredictedRefusals()
	var without string
	switch {
	case agent.Disabled, agent.Unavailable():
		return agentPlan{}, chroma.Retry{}
	case agent.Image == "":
		without = "The function does not know its own image."
	case a.needsAgent():
	case path.Base(failed.Refused) == path.Base(agent.Image) &&
		a.Now.Sub(failed.Last.Time) < retryAgent: // A webhook can name a mirror.
		return agentPlan{}, failed
	case refusals > a.refusalsOfLargerAgent():
		without = "The API server refused the Pod with the agent."
	default:
		without = a.refusesAgent(next, agent)
	}
	if without != "" {
		return agentPlan{}, a.agentFailed(agent.Image, without)
	}
	return a.sized(next, agent, refusals), chroma.Retry{}
}

// refusesAgent says which quota or LimitRange refuses a Pod only because of the agent.
func (a assessment) refusesAgent(next versioning.Candidate, agent agentPlan) string {
	if a.judgePod(podPlan{next: &next}).Message != "" {
		return ""
	}
	return a.judgePod(podPlan{next: &next, agent: agent}).Message
}

// prepareArguments tell the agent which server follows, and what the function knows about the data. Until a server may
// open the restored data, only the backup says which versions have opened it: a user may have declared the image of a
// Pod that never started.
func (a assessment) prepareArguments(next versioning.Candidate) arguments.Prepare {
	data, volume := a.versions.Record.WithoutAttempt(), a.volumeStatus()
	restores := a.filling.pending() && !data.OverrulesVolume() &&
		(volume == nil || len(volume.Versions) == 0 || volume.State == chroma.VolumeRefused)
	prepare := arguments.Prepare{
		Folder: objects.DataPath, PVC: string(a.volume.UID), Version: next.Release.Version,
		KeepLog: ptr.Deref(a.chroma.Spec.Storage.KeepLog, true), Tuning: string(a.chroma.Spec.Storage.Tuning),
		Unknown: a.versions.Record.Unknown, Annotation: a.blueprint.allowances, Compact: a.compaction.Pending(),
	}
	prepare.RemoveFolders = prepare.Compact != "" &&
		a.chroma.GetAnnotations()[chroma.AnnotationCompactRemoveFolders] == prepare.Compact
	for _, product := range slices.Sorted(maps.Keys(data.Versions)) {
		version := data.Versions[product]
		if product != data.Last && slices.Contains(data.Ahead, product) && len(data.Settled) == 0 {
			// Only the volume, or a user, can say whether a version that was never ready has opened the data.
			version = a.versions.Readiness.UpTo(version)
		}
		if !restores && !version.IsZero() {
			prepare.Known = append(prepare.Known, version)
		}
	}
	if !restores {
		prepare.Last = data.Versions[data.Last]
	}
	return prepare
}

// hasArgumentsFor says whether the agent in the Pod has the same arguments as the next one would have. A request to
// compact changes no verdict, and neither does the tuning.
func (a assessment) hasArgumentsFor(next versioning.Candidate) bool {
	prepare, had := a.prepareArguments(next), a.pod.agentArguments()
	prepare.Compact, prepare.RemoveFolders, prepare.Tuning = had.Compact, had.RemoveFolders, had.Tuning
	wanted := arguments.Write(&prepare)
	return slices.ContainsFunc(
		a.pod.Spec.InitContainers,
		func(c corev1.Container) bool { return slices.Equal(c.Args, wanted) },
	)
}

// awaitsAgent says whether an agent is still going to read the volume before a server starts.
func (w world) awaitsAgent() bool {
	failed := w.memory.refusals.agent
	switch agent := w.settings.Agent; {
	case agent.Disabled, agent.Unavailable():
		return false
	case w.pod == nil:
		return failed.Attempts == 0 || w.Now.Sub(failed.Last.Time) >= retryAgent
	}
	return w.pod.hasAgent() && w.pod.firstReport() == nil && w.agentTrouble() == ""
}

func (w world) agentFailed(image, why string) chroma.Retry {
	return chroma.Retry{Attempts: 1, Last: metav1.NewTime(w.Now.UTC().Truncate(time.Second)), Refused: image, Message: why}
}

// withoutAgent says why the server has no agent, or is about to lose it.
func (w world) withoutAgent() chroma.Retry {
	failed := w.memory.refusals.agent
	if w.pod != nil && !w.pod.hasAgent() && w.pod.lacksPullSecret(w.chroma.Spec.ImagePullSecrets) {
		return chroma.Retry{} // The next Pod may be able to pull the image.
	}
	if w.pod == nil || w.pod.GetDeletionTimestamp() != nil || !w.pod.hasAgent() {
		return failed
	}
	trouble := w.agentTrouble()
	switch {
	case trouble == "":
		return chroma.Retry{}
	case failed.Attempts > 0 && !failed.Last.Before(&w.pod.CreationTimestamp):
		return failed
	}
	return w.agentFailed(objects.AgentOf(w.pod.Pod).Image, trouble)
}

// lacksPullSecret says whether the spec names a pull Secret that the Pod does not have.
func (p *serverPod) lacksPullSecret(desired []chroma.SecretReference) bool {
	return slices.ContainsFunc(desired, func(secret chroma.SecretReference) bool {
		return !slices.Contains(p.Spec.ImagePullSecrets, corev1.LocalObjectReference{Name: secret.Name})
	})
}

func (p *serverPod) hasAgent() bool { return objects.AgentOf(p.Pod) != nil }

// agentTrouble says why the server should start without the agent. Empty: it should not.
func (w world) agentTrouble() string {
	if w.needsAgent() {
		return ""
	}
	return cmp.Or(w.pod.agentFailure(w.filling, w.Now), w.pod.proxyFailure(w.Now))
}

// needsAgent says whether a server without the agent would be open to everyone, or lack its data.
func (w world) needsAgent() bool { return w.needsProxy() || w.restoreNeedsAgent() }

// agentFailure says why the agent keeps the server from starting. Empty: it does not.
func (p *serverPod) agentFailure(filling filling, now time.Time) string {
	since, mounted := p.mounted()
	// Without the restore, the server would lack its data. A restore that was given up is no fault of the agent.
	if !mounted || p.runs() || filling.pending() || filling.replacesPod {
		return ""
	}
	for _, status := range p.Status.InitContainerStatuses {
		timeout, running, ended := pullTimeout, status.State.Running, protocol.Terminated(status)
		if ended != nil && ended.FinishedAt.After(since) {
			since, timeout = ended.FinishedAt.Time, crashTimeout
		}
		injected := !slices.Contains([]string{objects.Restore, objects.Prepare}, status.Name)
		switch {
		case status.State.Terminated != nil && status.State.Terminated.ExitCode == 0:
			continue
		case injected && running != nil && ptr.Deref(status.Started, false): // The sidecar of a service mesh, for example.
			since = running.StartedAt.Time
			continue
		case injected, running != nil, now.Sub(since) <= timeout, p.refusedByAgent():
			return ""
		}
		return fmt.Sprintf("The agent did not start (%s).", cmp.Or(findingOf(status).Reason, finding.Timeout))
	}
	return ""
}
