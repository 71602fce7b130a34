package distributed

import (
	"cmp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	netutils "k8s.io/utils/net"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// overdue is how long a Pod may outlive its grace period before the condition names it.
const overdue = 30 * time.Second

// noPod: a quota or a policy may refuse Pods. Only an event of what creates them shows that.
const noPod = "It has no Pod yet."

// unreadyPods returns the Pods of all components and migrations that are not ready, in no order.
func (w world) unreadyPods() (unready []corev1.Pod) {
	for _, pods := range w.pods {
		for i := range pods {
			if !podReady(pods[i]) {
				unready = append(unready, pods[i])
			}
		}
	}
	return unready
}

// componentFinding says why a component is not ready.
func (s system) componentFinding(component chart.Component) finding.Finding {
	starting := finding.New(finding.ComponentsStarting, nil).On(component.Kind, component.Workload)
	observed, exists := s.workloads[component.Name]
	if !exists {
		return starting
	}
	pods, answered := s.pods[askPods(component.Name)]
	if component.Kind == chart.StatefulSet {
		if stuck := finding.First(s.podStays(starting, pods), s.rolloutStuck(component, pods)); !stuck.None() {
			return stuck
		}
	}
	for _, pod := range pods {
		// Chroma's work queue and fn-consumer bind 0.0.0.0, and its clients put the address of a member into a URL without brackets.
		if netutils.IsIPv6String(pod.Status.PodIP) {
			return finding.New(finding.IPv6Unsupported, nil).On("Pod", pod.Name)
		}
		if found := finding.First(s.podFinding(pod, component.Name), s.secretsFinding(pod)); !found.None() {
			return found
		}
	}
	if component.Name == chart.WorkQueue && s.repairer.lastRepair(component.Name).failed(s.Now) {
		for _, pod := range pods {
			if !podReady(pod) && pod.DeletionTimestamp == nil && s.Now.Sub(pod.CreationTimestamp.Time) >= patience {
				return stuck(component, pod, "The function restarted it once, without success.")
			}
		}
	}
	switch refusal := observed.refusal(); {
	case component.Name == chart.WorkQueue && observed.replicas() == 0:
		starting.Detail = "It restarts when its old Pod is gone."
	case refusal != "":
		starting.Detail = "The API server refuses its Pods: " + refusal
	case answered && len(pods) == 0:
		starting.Detail = noPod
	}
	return starting
}

// mountTime is how long the kubelet may need for the volumes of a Pod.
const mountTime = time.Minute

// secretsFinding says that a Pod of the frontend waits for the Secrets of spec.access.
func (s system) secretsFinding(pod corev1.Pod) finding.Finding {
	secrets := access.Of(&pod)
	waits := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionFalse
	})
	if secrets == nil || !waits || pod.DeletionTimestamp != nil || s.Now.Sub(pod.CreationTimestamp.Time) < mountTime {
		return finding.Finding{}
	}
	facts := finding.Facts{"pod": pod.Name}
	if name := secrets.TokensSecret.Name; name != "" {
		facts["tokens-secret"] = name
	}
	return finding.New(finding.AccessNeedsSecrets, facts)
}

// podStays names a Pod that should be gone. A StatefulSet creates no other in its place before, and a restart of the work
// queue waits for it, too.
func (s system) podStays(starting finding.Finding, pods []corev1.Pod) finding.Finding {
	for _, pod := range pods {
		// The deletionTimestamp is the end of the grace period.
		if pod.DeletionTimestamp != nil && s.Now.Sub(pod.DeletionTimestamp.Time) >= overdue {
			starting.Detail = "Its old Pod " + pod.Name + " has not ended after its grace period."
			return starting
		}
	}
	return finding.Finding{}
}

// rolloutStuck names a Pod with an earlier template that is not ready. A StatefulSet does not replace it, because it waits
// until the Pod is ready. The function restarts the work queue by itself, once.
func (s system) rolloutStuck(component chart.Component, pods []corev1.Pod) finding.Finding {
	observed := s.workloads[component.Name]
	if observed.Status.ObservedGeneration != observed.Generation || component.Name == chart.WorkQueue && !s.repairer.lastRepair(component.Name).spent() {
		return finding.Finding{}
	}
	for _, pod := range pods {
		revision := pod.Labels[appsv1.StatefulSetRevisionLabel]
		if revision == "" || revision == observed.Status.UpdateRevision || podReady(pod) || pod.DeletionTimestamp != nil {
			continue
		}
		found := s.podFinding(pod, component.Name)
		if found.None() && s.Now.Sub(notReadySince(pod)) < patience {
			continue // It may be starting.
		}
		found.Detail = "" // It can change in each reconciliation.
		return stuck(component, pod, "Pod "+pod.Name+" has an earlier spec, and Kubernetes replaces it only when it is ready. "+found.Text())
	}
	return finding.Finding{}
}

// stuck component: the user has to delete its Pod.
func stuck(component chart.Component, pod corev1.Pod, why string) finding.Finding {
	return finding.New(finding.RolloutStuck, finding.Facts{"pod": pod.Name}).On(component.Kind, component.Workload).Adding(why)
}

// podFinding says what keeps a Pod of a component from getting ready. None: it is ready, or starting. A migration Job has no
// component.
func (s system) podFinding(pod corev1.Pod, component string) finding.Finding {
	if podReady(pod) || pod.DeletionTimestamp != nil {
		return finding.Finding{}
	}
	for _, status := range pod.Status.InitContainerStatuses {
		if status.State.Waiting != nil { // It is the first to pull the image.
			pod.Status.ContainerStatuses = append(slices.Clip(pod.Status.ContainerStatuses), status)
		}
	}
	found := protocol.PodFinding(pod)
	switch found.Reason {
	case finding.CrashLoopBackOff:
		if said := s.redact(protocol.TerminationMessage(pod, found.Facts["container"])); said != "" {
			found.Detail = "Its last output: " + said
		}
	case finding.OOMKilled:
		if component != "" {
			found = found.With(killOf(pod, component).facts())
		}
	case finding.IllegalInstruction:
		found.Detail = "Most images of distributed Chroma need a CPU with AVX-512."
	case finding.Completed:
		if component == "" { // The container of a migration Job ends when it is done.
			return finding.Finding{}
		}
	}
	return found
}

// redact the credentials in what a Pod says: the sysdb, for example, logs its flags. While the function cannot read the
// credentials, it repeats nothing.
func (s system) redact(said string) string {
	if len(s.postgres.credentials) == 0 || len(s.bucket.credentials) == 0 {
		return ""
	}
	// The user name of Postgres is no secret. The longest credential comes first, because it can contain another.
	secrets := slices.Concat(s.postgres.credentials[1:], s.bucket.credentials)
	slices.SortFunc(secrets, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	for _, secret := range secrets {
		said = strings.ReplaceAll(said, secret, "***")
	}
	return said
}

func podReady(pod corev1.Pod) bool {
	return protocol.IsReady(&pod) && pod.DeletionTimestamp == nil
}

// notReadySince is when a Pod stopped being ready, or was created.
func notReadySince(pod corev1.Pod) time.Time {
	if ready := protocol.PodCondition(&pod, corev1.PodReady); ready.Type != "" {
		return ready.LastTransitionTime.Time
	}
	return pod.CreationTimestamp.Time
}
