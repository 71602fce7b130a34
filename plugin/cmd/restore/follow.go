package restore

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// toleratedFailures is how often a restore that is retried without end can fail before the command ends.
const toleratedFailures = 2

func (o *options) awaitAcceptance(ctx context.Context, v *live.View, request chroma.RestoreRequest) error {
	if o.Dry() {
		return nil
	}
	const what = "the function to accept the request"
	return stillRuns(v, o.WatchView(ctx, v, what, func(_ context.Context, now *live.View) (string, bool, error) {
		done, err := accepted(now, request)
		return cmp.Or(status.Stalled(now), "waiting for "+what), done, err
	}))
}

// follow a restore to its end, and print its result.
func (o *options) follow(ctx context.Context, v *live.View, id string) error {
	fmt.Fprintln(o.Streams.ErrOut, "The restore goes on if you leave.", seeStatus(v))
	f := o.newFollower(id)
	if err := o.WatchView(ctx, v, "the restore", f.look); err != nil {
		return withNextSteps(v, err, "The restore goes on. "+seeStatus(v)+"\n") // A late run would restore once more.
	}
	_, err := fmt.Fprintln(o.Streams.Out, f.result)
	return err
}

// stillRuns is for an error before the function has all that it needs.
func stillRuns(v *live.View, err error) error {
	return withNextSteps(v, err, "The request stays. To continue, run the same command. ")
}

// withNextSteps adds them to an error that is no result of the restore.
func withNextSteps(v *live.View, err error, next string) error {
	if code := exit.CodeOf(err); code != exit.TimedOut && code != exit.Error {
		return err
	}
	return fmt.Errorf("%w\n%sTo stop the restore: %s", err, next, cancelCommand(v))
}

// A follower prints the logs of one restore, and notes its result.
type follower struct {
	id     string
	log    *job.Log
	result string
	// earlier failures can have a cause that the user has corrected since.
	earlier int32
	// step is the last line of progress.
	step      string
	stepBegan time.Time
}

func (o *options) newFollower(id string) *follower {
	return &follower{id: id, log: job.NewLog(&o.Options, chroma.ContainerRestore), earlier: math.MaxInt32}
}

// look at the restore once.
func (f *follower) look(ctx context.Context, v *live.View) (state string, done bool, err error) {
	last := v.Restore()
	if last == nil { // The function recovers a lost status from its Pod.
		return "waiting for the status of the restore", false, nil
	}
	if last.ID != f.id && last.Phase != chroma.RestoreCancelled {
		return "", false, exit.Errorf(exit.Unhealthy, "another restore has replaced this one. %s", seeStatus(v))
	}
	pod := last.Pod
	// The old Pod can have the log of an earlier restore. The status of a new Chroma shows its progress itself.
	if isFilling(v) && live.Text(v.Pod, "metadata", "annotations", chroma.AnnotationRestoreID) == f.id {
		pod = chroma.PodName(v.Name())
	}
	waiting := f.log.Print(ctx, v.Namespace(), pod)
	if !last.Runs() {
		f.result = last.Message + lack(v)
		return "", true, outcome(v, f.log.EndsWith(last.Message))
	}
	condition := live.ConditionOf(v.Reported(), string(finding.DataRestored))
	failures := last.Failures
	if isFilling(v) && !awaitsPVCDeletion(v) {
		failures = max(failures, fillingOf(v).RestartCount)
	}
	f.earlier = min(f.earlier, failures)
	isBlocked := condition.Reason == string(finding.RestoreBlocked) && last.LacksData()
	if isBlocked && failures > max(f.earlier, toleratedFailures) {
		return "", false, exit.Errorf(exit.Unhealthy, "the restore failed %d times, and the function keeps trying: %s\n%s",
			failures, cmp.Or(last.Message, condition.Message), seeStatus(v))
	}
	return cmp.Or(status.Stalled(v), waiting, f.withCauseOfLongWait(v, progressOf(v))), false, nil
}

// withCauseOfLongWait adds what the server waits for, once a step has taken longer than usual.
func (f *follower) withCauseOfLongWait(v *live.View, step string) string {
	if step != f.step {
		f.step, f.stepBegan = step, v.Now
	}
	server := live.ConditionOf(v.Reported(), string(finding.ServerReady))
	if v.Now.Sub(f.stepBegan) < status.UsualWait || step != stepOfServer(v) {
		return step
	}
	return step + " " + server.Message
}

// stepOfServer names what the server waits for. Empty: it is no ordinary wait.
func stepOfServer(v *live.View) string {
	reason := finding.Reason(live.ConditionOf(v.Reported(), string(finding.ServerReady)).Reason)
	if isFilling(v) && status.IsPartOfFilling(reason) {
		reason = finding.Restoring
	}
	return status.OrdinaryStep(reason)
}

// progressOf a running restore, from the conditions.
func progressOf(v *live.View) string {
	restored := live.ConditionOf(v.Reported(), string(finding.DataRestored))
	server := live.ConditionOf(v.Reported(), string(finding.ServerReady))
	lost := currentRequest(v).LostPVC
	isGivenUp := lost != "" && lost == live.Text(v.Reported(), "status", "pvcUID")
	reportsStop := v.Pod != nil && v.Pod.GetDeletionTimestamp() != nil && server.Status == "False"
	switch {
	case isGivenUp && !reportsStop: // Their advice is about the old volume.
		return status.OrdinaryStep(finding.PVCReplacing)
	case restored.Reason == string(finding.RestoreWaiting) && server.Status == "False":
		return cmp.Or(stepOfServer(v), "The restore waits for the server. "+server.Message)
	case restored.Reason == string(finding.RestoreRunning) && isFilling(v):
		return status.OrdinaryStep(finding.Restoring)
	}
	return restored.Message
}

// lack is a line about the data that a restore has left out, or empty.
func lack(v *live.View) string {
	if !v.Restore().LacksData() {
		return ""
	}
	return fmt.Sprintf("\n%s lacks records, so it is not Ready and has no backups. "+
		"Restore the whole backup with --into, or use the data as it is: %s", change.Name(v.Object), cancelCommand(v))
}

// outcome of a restore that has ended. If the log has just shown its message, the error does not repeat it.
func outcome(v *live.View, isShown bool) error {
	last, rest := v.Restore(), lack(v)
	cause := ": " + last.Message
	if isShown {
		cause = ", as the lines above say"
	}
	switch {
	case last.Phase == chroma.RestoreSucceeded:
		return nil
	case last.Phase == chroma.RestoreCancelled:
		return exit.Errorf(exit.Unhealthy, "the restore was cancelled. %s", seeStatus(v))
	case last.Phase == chroma.RestoreKeptData:
		return exit.Errorf(exit.Refused, "the volume has data, so nothing was restored. %s", last.Message)
	case last.Phase == chroma.RestoreFailed, last.Failures > 0:
		return exit.Errorf(exit.Unhealthy, "the restore failed%s%s", cause, rest)
	}
	return exit.Errorf(exit.Refused, "the restore was refused%s%s", cause, rest)
}

func isFilling(v *live.View) bool {
	return v.Restore().Runs() && v.Restore().Phase == chroma.RestoreFilling
}

// awaitsPVCDeletion says whether the Chroma still has the PVC that its restore gives up.
func awaitsPVCDeletion(v *live.View) bool {
	return v.PVC != nil && string(v.PVC.GetUID()) == currentRequest(v).LostPVC
}

// fillingOf returns the status of the init container that fills the volume. Without one, it is empty.
func fillingOf(v *live.View) corev1.ContainerStatus {
	for _, container := range v.InitContainers() {
		if container.Name == chroma.ContainerRestore {
			return container
		}
	}
	return corev1.ContainerStatus{}
}
