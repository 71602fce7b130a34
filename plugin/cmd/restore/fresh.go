package restore

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// noHistory is why --at does not work.
const noHistory = "a backup through the API has no history, and cannot restore to a second"

func isDistributed(object *unstructured.Unstructured) bool {
	return live.Text(object, "spec", "mode") == string(chroma.ModeDistributed)
}

// checkMethod refuses what a backup of records cannot do, if the status of the original shows that method. Scripts rely
// on the wait for such a backup. The function finds out the method itself.
func (o *options) checkMethod(original *unstructured.Unstructured) error {
	if o.rewind != nil {
		if isDistributed(original) {
			return exit.Errorf(exit.Refused, "%s is distributed, and %s. Name a backup instead of --at. "+
				"To list them: kubectl chroma backup list %s", change.Name(original), noHistory, change.Arguments(original))
		}
		return nil // An earlier backup with files can cover the time.
	}
	last := live.BackupsOf(original)
	o.Follow = o.Follow || isDistributed(original) || backups.ThroughAPI(last.Complete) || backups.ThroughAPI(last.Incomplete)
	return nil
}

// singleNodeLike returns the spec of a single node for the backup of a Chroma of any mode.
func singleNodeLike(original *unstructured.Unstructured) map[string]any {
	if isDistributed(original) {
		nodes := workload.NodesOf(*reconcile.Convert[chroma.ChromaSpec](original.Object["spec"]))
		return *reconcile.Convert[map[string]any](nodes)
	}
	spec := settingsOf(original)
	// The status stays behind, so the spec of the copy gets the size that the data needs.
	if typed := reconcile.Convert[chroma.Chroma](original.Object); typed.Status.Sizes != nil {
		if size, _ := live.VolumeSizes(typed); !size.IsZero() {
			_ = unstructured.SetNestedField(spec, size.String(), "storage", "size") // storage is a map.
		}
	}
	return spec
}

// awaitSource lets the wait of an action end with the result of the restore in the new Chroma.
func (o *options) awaitSource(ctx context.Context, action *change.Action) {
	f := o.newFollower(chroma.RestoreFromSource)
	f.earlier = 0
	action.Failure = func(v *live.View) error {
		if err := o.fillingFailure(v); err != nil {
			return err
		}
		state, done, err := f.look(ctx, v)
		if err == nil && (!done || live.ConditionOf(v.Object, "Ready").Status != "True") {
			return status.Pending(cmp.Or(state, "The restore has ended."))
		}
		return err
	}
	action.Result = func(waited error) error {
		if waited == nil && f.result != "" {
			fmt.Fprintf(o.Streams.Out, "\n%s\n", f.result)
		}
		return waited
	}
}

// fillingFailure returns an error if the init container is unlikely to succeed.
func (o *options) fillingFailure(v *live.View) error {
	container := fillingOf(v)
	switch ended := protocol.Terminated(container); {
	case ended == nil || ended.ExitCode == 0:
	case report.ReadRestore(ended.Message).Found == report.FoundSmallVolume:
		if live.ConditionOf(v.Reported(), string(finding.ServerReady)).Reason == string(finding.RestoreFailed) { // Otherwise the volume grows.
			return o.failedFilling(v, report.ReadRestore(ended.Message).Message)
		}
	case o.rewind != nil && ended.Message != "", container.RestartCount >= toleratedFailures:
		return o.failedFilling(v, cmp.Or(report.ReadRestore(ended.Message).Message, ended.Reason))
	}
	return nil
}

func (o *options) failedFilling(v *live.View, cause string) error {
	if cause = strings.TrimSuffix(cause, "."); o.into != "" { // The command deletes its temporary Chroma.
		return exit.Errorf(exit.Unhealthy, "the restore failed, so nothing was written to %s: %s", o.into, cause)
	}
	return exit.Errorf(exit.Unhealthy, "the restore failed, and Kubernetes repeats it: %s. To give it up: %s", cause, deleteCommand(v))
}

func deleteCommand(v *live.View) string {
	return fmt.Sprintf("kubectl delete -n %s chroma/%s pvc/%s", v.Namespace(), v.Name(), chroma.PVCName(v.Name()))
}

// sizeFor the volume of a backup, which can be nil. A single node has each record in its log, and again in its tables or its index.
func sizeFor(last *chroma.BackupStatus) string {
	const least, room, gibibyte = 10, 5, 1 << 30
	if last == nil {
		last = &chroma.BackupStatus{}
	}
	return fmt.Sprintf("%dGi", max(least, (last.Size*room+gibibyte-1)/gibibyte))
}
