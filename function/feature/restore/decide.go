package restore

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
)

const (
	// mostFailures end a restore into a server that has its data, because its backups must go on.
	mostFailures = 3
	// startTimeout ends such a restore too, if its Pod cannot start.
	startTimeout = 15 * time.Minute
	// logLifetime is how long the last Pod stays for its log. It is short: if a kept Pod is deleted during a
	// reconciliation, Crossplane creates it again, and it would restore again.
	logLifetime = time.Minute
	// ttlStep lets the next reconciliation read a step from the status.
	ttlStep = time.Second
)

// A Target is all that a restore knows about the server that gets the records.
type Target struct {
	// Server has the nodes, the agent and the API, as for a backup.
	backup.Server

	// Ready says that the server answers with its latest spec.
	Ready bool
	// Storage changes whenever the server can have lost records. The phase then begins again.
	Storage string
	// BackupsStopped says that no backup runs, and that none can start.
	BackupsStopped bool
	// Filling says how the container restore in the server's Pod is doing.
	Filling finding.Finding
}

// Decide what becomes of the restore. It also returns what the status must keep.
func (r Restore) Decide(in feature.Input, target Target) (feature.Result, Memory) {
	obstacle := r.obstacle(target)
	proceeds := obstacle.None() && !in.ReadOnly
	if proceeds && needsPod(&r.status) && r.status.Pod == r.podName(target) {
		r = r.followPod(in)
	}
	if obstacle = r.obstacle(target); proceeds && obstacle.None() && needsPod(&r.status) && r.backoff() <= 0 {
		r.status.Pod = r.podName(target)
	}
	result := feature.Result{Questions: r.questions(in.State)}
	result.Resources = in.Writable(r.resources(in, target, obstacle.None())...)
	found := r.finding(in, target, finding.First(r.Table().WriteFinding(in.State, result.Resources), obstacle))
	if r = r.endIfStuck(found, target); !r.status.Runs() {
		result.Resources, found = in.Writable(r.resources(in, target, false)...), r.finding(in, target, finding.Finding{})
	}
	result.Conditions = r.condition(in, target, found)
	next := r.Memory()
	switch {
	case next.KeepsUnready():
		result.Unready = found
	case r.status.ID != "" && hasClosedService(in.Observed):
		result.Unready, result.TTL = finding.New(finding.RestoreWaiting, nil), feature.TTLWaiting
	}
	if before := r.Remembered.Status; before != nil && before.AwaitsBackup() != next.Status.AwaitsBackup() {
		result.TTL = ttlStep
	}
	result.TTL = feature.Sooner(result.TTL, r.ttlOfPVCDeletion(types.UID(target.Storage)))
	if needsPod(next.Status) {
		result.TTL = feature.Sooner(feature.TTLWaiting, r.backoff())
		if before := r.Remembered.Status; before != nil && (before.Pod != r.status.Pod || before.ID != r.status.ID) {
			result.TTL = ttlStep
		}
	}
	return result, next
}

// ttlOfPVCDeletion is short, because that deletion causes no event, and follows right after the request.
func (r Restore) ttlOfPVCDeletion(pvc types.UID) time.Duration {
	switch {
	case !r.AwaitsPVCDeletion(pvc):
		return 0
	case r.Now.Sub(r.status.Time.Time) < feature.TTLWaiting:
		return ttlStep
	}
	return feature.TTLWaiting
}

// obstacle says why the phase can get no Pod, and why the result of its Pod does not count yet.
func (r Restore) obstacle(target Target) finding.Finding {
	waits := func(detail string) finding.Finding {
		return finding.Finding{Reason: finding.RestoreWaiting, Detail: detail}
	}
	switch cause := finding.First(target.Refusal, target.Obstacle); {
	case !needsPod(&r.status):
	case !cause.None():
		return finding.Finding{Reason: finding.RestoreBlocked, Detail: "It needs the same as a backup. " + cause.Text()}
	case r.status.Phase != chroma.RestoreChoosing && (!target.Ready || target.API == nil):
		return waits("It needs a server that is ready with its spec: see the conditions ServerReady and UpgradeBlocked.")
	case !target.BackupsStopped:
		return waits("The backups must stop first.").In(finding.BackupRuns)
	case target.AgentImage == "":
		return waits("")
	}
	return finding.Finding{}
}

// backoff is the time until the next Pod may follow one that has failed.
func (r Restore) backoff() time.Duration {
	if r.status.Failures == 0 {
		return 0
	}
	return max(0, protocol.Backoff(r.status.Failures)-r.Now.Sub(r.status.Time.Time))
}

// followPod takes the result of the phase's Pod. Another attempt changes the name of the Pod that the phase needs.
func (r Restore) followPod(in feature.Input) Restore {
	pod, exists := r.pods[roleOf(r.status.Pod)]
	switch node := nodes.StateOf(&pod, in.Names); {
	case !exists:
	case succeeded(pod):
		return r.afterSuccess(protocol.TerminationMessage(pod, chroma.ContainerRestore))
	case pod.DeletionTimestamp != nil, len(nodes.Questions(pod)) > 0 && (node == nodes.Lost || node == nodes.ShutDown):
		// If the Pod still runs, it writes the same records as the next one.
		r.status.Attempts++
	case endOf(pod) != nil, protocol.Ended(&pod):
		return r.afterFailure(failureOf(pod))
	}
	return r
}

func (r Restore) afterSuccess(message string) Restore {
	request, result, onCreate := r.request(), report.ReadRestore(message), r.status.ID == chroma.RestoreOnCreate
	if len(result.Agents) > 0 {
		r.status.Agents, message = &result.Agents, result.Message
	}
	if result.Alarm != nil {
		r, message = r.keepAlarm(result.Alarm), result.Message
	}
	switch phase := r.status.Phase; {
	case message == "":
	case phase == chroma.RestoreWriting && request.Choice.All():
		return r.release(chroma.RestoreSucceeded, message)
	case phase == chroma.RestoreWriting:
		return r.enter(chroma.RestoreSucceeded, message)
	case result.Found == report.FoundNoBackup && onCreate && r.status.Snapshot == "":
		return r.release(chroma.RestoreStartedEmpty, result.Message)
	case result.Found == report.FoundData && onCreate:
		return r.release(chroma.RestoreKeptData, result.Message)
	case result.Found == report.FoundRecords && result.Snapshot != "":
		if r.status.Snapshot = result.Snapshot; phase == chroma.RestoreChoosing {
			return r.enter(chroma.RestoreChecking, "")
		}
		if r.status.Data == chroma.DataInUse && !request.Repairs() {
			r.status.Data = chroma.DataPartial
		}
		return r.enter(chroma.RestoreWriting, "")
	}
	return r.afterFailure(exit.Error, "The agent has reported no usable result. "+result.Message)
}

// endIfStuck keeps a mistyped request from holding the backups of a server in use, or from writing days later.
func (r Restore) endIfStuck(found finding.Finding, target Target) Restore {
	since := cmp.Or(r.status.StuckSince, new(r.second()))
	r.status.StuckSince = nil
	if !needsPod(&r.status) || r.status.LacksData() || !target.BackupsStopped || found.Reason == finding.RestoreRunning {
		return r
	}
	if r.Now.Sub(since.Time) < startTimeout {
		r.status.StuckSince = since
		return r
	}
	r = r.enter(r.failedPhase(), fmt.Sprintf("It timed out after %.0f minutes. %s", startTimeout.Minutes(), found.Detail))
	r.status.Failures, r.status.Pod = 1, ""
	return r
}

func (r Restore) failedPhase() chroma.RestorePhase {
	if r.status.Phase == chroma.RestoreWriting {
		return chroma.RestoreFailed
	}
	return chroma.RestoreRefused
}

func (r Restore) afterFailure(code exit.Code, cause string) Restore {
	end := r.failedPhase()
	// Nobody would ask again for a new object, and its repository can still be corrected.
	searches := r.status.ID == chroma.RestoreOnCreate && end == chroma.RestoreRefused
	if (code == exit.Refused || code == exit.Unhealthy) && !searches {
		return r.enter(end, cause)
	}
	r.status.Attempts++
	r.status.Failures++
	r.status.Message, r.status.Time = cause, r.second()
	if r.status.Data == chroma.DataInUse && r.status.Failures >= mostFailures {
		r.status.Phase = end
	}
	return r
}

// endOf returns how the agent has ended, or nil. The sidecar of a service mesh can keep its Pod running.
func endOf(pod corev1.Pod) *corev1.ContainerStateTerminated {
	return protocol.ContainerStatus(pod, chroma.ContainerRestore).State.Terminated
}

func succeeded(pod corev1.Pod) bool { return endOf(pod) != nil && endOf(pod).ExitCode == 0 }

// failureOf says why a Pod has failed. The kubelet's reason for an eviction says more than the interrupted agent.
func failureOf(pod corev1.Pod) (exit.Code, string) {
	switch end := endOf(pod); {
	case end == nil, pod.Status.Message != "":
		return exit.Error, cmp.Or(pod.Status.Message, "Its Pod has ended without a result.")
	case end.Reason == string(finding.OOMKilled):
		return exit.Error, "Its Pod reached its memory limit. Raise spec.backup.resources.limits.memory."
	case end.ExitCode == arguments.CodeOfParser:
		return exit.Error, "The agent has another version than the function. Correct agent.image in the installation's settings."
	default:
		return exit.Code(end.ExitCode), cmp.Or(end.Message, fmt.Sprintf("The agent ended with exit code %d.", end.ExitCode))
	}
}

// resources creates what the remembered status and the next one both ask for, and deletes all else.
func (r Restore) resources(in feature.Input, target Target, mayStart bool) (resources []protocol.Resource) {
	table, role := r.Table(), roleOf(r.status.Pod)
	resources, mayStart = r.markResources(), mayStart && (r.status.Phase != chroma.RestoreWriting || r.isMarked())
	if table.Wants(chroma.RoleRestoreService) {
		resources = append(resources, protocol.Applied(chroma.RoleRestoreService, r.service()))
		mayStart = mayStart && in.Observed[chroma.RoleRestoreService] != nil // The name can lead to another server.
	} else if in.Observed[chroma.RoleRestoreService] != nil {
		resources = append(resources, protocol.Resource{Role: chroma.RoleRestoreService, Policy: protocol.Delete})
	}
	for _, observed := range slices.Sorted(maps.Keys(r.pods)) {
		if observed != role || !r.Memory().HoldsBackups() && r.Now.Sub(r.status.Time.Time) >= logLifetime {
			resources = append(resources, protocol.Resource{Role: observed, Policy: protocol.Delete})
		}
	}
	_, exists := r.pods[role]
	if mayStart && !exists && table.Wants(role) && needsPod(&r.status) && r.status.Pod == r.podName(target) {
		resources = append(resources, protocol.Applied(role, r.pod(target)))
	}
	return resources
}
