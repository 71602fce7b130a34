package job

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// The End of a Job.
type End struct {
	Succeeded bool
	// Pod that has reported the message. Nil: none has.
	Pod *unstructured.Unstructured
	// Message is the last termination message, or else what Kubernetes says about the last Pod.
	Message string
	// Code is the exit code of the last Pod. A failure without a code of the agent is exit.Error.
	Code exit.Code
}

// The state of a Job at one moment.
type state struct {
	job *unstructured.Unstructured
	// attempts, the oldest first.
	attempts []attempt
}

// An attempt is a Pod of a Job.
type attempt struct {
	object    *unstructured.Unstructured
	pod       corev1.Pod
	container string
}

func read(ctx context.Context, client *cluster.Client, job *unstructured.Unstructured, container string) (state, error) {
	now, err := client.Get(ctx, job.GroupVersionKind(), job.GetNamespace(), job.GetName())
	if err != nil {
		return state{}, err
	}
	pods, err := client.List(ctx, cluster.Pod(), job.GetNamespace(), batchv1.JobNameLabel+"="+job.GetName())
	if err != nil {
		return state{}, err
	}
	out := state{job: now}
	for _, object := range pods {
		one := attempt{object: object, container: container}
		if err := reconcile.Decode(object, &one.pod); err != nil {
			return state{}, fmt.Errorf("cannot read Pod %s: %w", object.GetName(), err)
		}
		out.attempts = append(out.attempts, one)
	}
	slices.SortStableFunc(out.attempts, func(a, b attempt) int { return a.pod.CreationTimestamp.Compare(b.pod.CreationTimestamp.Time) })
	return out, nil
}

// end of the Job, and whether it has come. The sidecar of a service mesh keeps a Pod running: its container then decides.
func (s state) end() (End, bool) {
	has := func(kind batchv1.JobConditionType) bool {
		return live.ConditionOf(s.job, string(kind)).Status == "True"
	}
	end := End{Message: "its Pods have reported nothing", Code: exit.Error}
	// Complete and Failed wait for the end of all Pods, which never comes on a lost node.
	end.Succeeded = has(batchv1.JobComplete) || has(batchv1.JobSuccessCriteriaMet)
	done := end.Succeeded || has(batchv1.JobFailed) || has(batchv1.JobFailureTarget)
	for _, one := range s.attempts {
		if message := protocol.TerminationMessage(one.pod, one.container); message != "" {
			end.Pod, end.Message = one.object, message
		} else if end.Pod == nil {
			end.Message = cmp.Or(one.cause(), end.Message)
		}
		if protocol.Lingers(one.pod, one.container) {
			end.Succeeded, done = protocol.PhaseWithoutSidecars(one.pod, one.container) == corev1.PodSucceeded, true
		}
		end.Code = exit.Error
		if one.endedWith(exit.Refused) || one.endedWith(exit.Unhealthy) {
			end.Code = exit.Code(one.ended().ExitCode)
		}
	}
	if end.Succeeded {
		end.Code = exit.Fine
	}
	for _, kind := range []batchv1.JobConditionType{batchv1.JobFailed, batchv1.JobFailureTarget} {
		if !end.Succeeded && live.ConditionOf(s.job, string(kind)).Reason == batchv1.JobReasonDeadlineExceeded {
			end.Message = "Kubernetes stopped the Job at its deadline"
		}
	}
	return end, done
}

func (a attempt) status() corev1.ContainerStatus {
	for _, status := range slices.Concat(a.pod.Status.ContainerStatuses, a.pod.Status.InitContainerStatuses) {
		if status.Name == a.container {
			return status
		}
	}
	return corev1.ContainerStatus{}
}

func (a attempt) started() bool { return a.status().State.Running != nil || a.ended() != nil }

// ended is nil while the container has not ended.
func (a attempt) ended() *corev1.ContainerStateTerminated { return a.status().State.Terminated }

// isLost says whether the Node of the Pod is lost. A Pod that was never ready shows that only by its eviction, which a
// living kubelet would complete at once.
func (a attempt) isLost() bool {
	evicted := live.ConditionOf(a.object, string(corev1.DisruptionTarget)).Reason == "DeletionByTaintManager"
	return nodes.IsMarked(a.pod) || evicted && !a.started() && !protocol.Ended(&a.pod)
}

// lostState advises the taint. A forced deletion does not help: the Job keeps its Pod until that has a final phase.
func (a attempt) lostState() string {
	return finding.New(finding.NodeLost, finding.Facts{"node": a.pod.Spec.NodeName, "pod": a.pod.Name}).Message()
}

func (a attempt) endedWith(code exit.Code) bool {
	return a.ended() != nil && exit.Code(a.ended().ExitCode) == code
}

// cause of a failure. An agent that was evicted or killed has reported none. Empty: it has not failed.
func (a attempt) cause() string {
	ended := a.ended()
	if ended == nil || ended.ExitCode == 0 {
		return a.pod.Status.Message
	}
	return cmp.Or(strings.TrimSpace(ended.Message), a.pod.Status.Message, fmt.Sprintf("its container ended with exit code %d (%s)", ended.ExitCode, ended.Reason))
}
