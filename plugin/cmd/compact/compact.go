// Package compact has the command that gives space back, and erases deleted data.
package compact

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature/compaction"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/status"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

type options struct {
	change.Options
	removeFolders bool
	// isFixed says that the StorageClass cannot expand the volume.
	isFixed bool
	// volume as it was explained to the user. The explanation stays the same while clients write.
	volume *report.Volume
}

// New command: a restart that gives space back and erases deleted data.
func New(f factory.Factory) *cobra.Command {
	o := &options{Factory: f, Follow: true}
	command := o.Command(&cobra.Command{
		Use:   "compact NAME",
		Short: "Give space back, and erase deleted data of a single-node Chroma",
		Long: `Restart the server of a single-node Chroma. Before the next server starts, the agent builds the indexes without their deleted
vectors, cleans the full-text index and shrinks the database. The history ends. Before you confirm, the command prints the space
that it frees, the expected downtime, and whether requests wait or fail.

Earlier backups keep the deleted data until spec.backup.keep removes them, and in a versioned bucket until their old
versions expire. The free blocks of the disk are not overwritten.
The steps of a continuous backup from before count as earlier backups. It continues with a new full backup.
The folders *.damaged and lost-* can have deleted vectors too. While they exist, the erasure is incomplete, and the command exits with 4.
If the volume lacks space, or the agent does not know the version of the server, nothing changes, and the command exits with 3.

The command gives the annotation ` + chroma.AnnotationCompact + ` a new value. If a GitOps controller writes this
annotation, change it in Git.`,
		Example: `  kubectl chroma compact demo --dry-run client  # only the estimate
  kubectl chroma compact demo`,
	}, o.decide)
	flags := command.Flags()
	flags.BoolVar(&o.removeFolders, "remove-folders", false, "also remove the folders *.damaged and lost-*")
	o.AddForceFlag(flags)
	o.AddFollowFlags(flags)
	return command
}

func (o *options) decide(ctx context.Context, v *live.View) (change.Action, error) {
	name, arguments := change.Name(v.Object), change.Arguments(v.Object)
	switch {
	case !v.SingleNode():
		return change.Action{}, exit.Errorf(exit.Usage, "%s is distributed, and only single-node Chromas have an agent that compacts their volume", name)
	case v.Chroma.Spec.Hibernate:
		return change.Action{}, exit.Errorf(exit.Unhealthy, "%s hibernates, so no agent can compact its volume. To start it: kubectl chroma wake %s", name, arguments)
	}
	if progress, _ := v.Chroma.Status.CompactProgressOf(requestOf(v)); progress == chroma.CompactPending {
		return o.join(v)
	}
	restart, err := change.Restart(ctx, &o.Options, v)
	if err != nil {
		return change.Action{}, err
	}
	if err := o.readVolume(ctx, v); err != nil {
		return change.Action{}, err
	}
	class, unread := o.Cluster.Find(ctx, cluster.StorageClass(), "", live.Text(v.PVC, "spec", "storageClassName"))
	o.isFixed = unread == nil && !untyped.At[bool](class, "allowVolumeExpansion") // Most classes can expand, so that is the guess without a permission.
	if err := whyNotCompact(v, *o.volume, o.isFixed); err != nil {
		return change.Action{}, err
	}
	request := newRequest(v)
	if err := o.whyNoRestart(ctx, v, request); err != nil {
		return change.Action{}, err
	}
	annotations := map[string]any{chroma.AnnotationCompact: request}
	action := o.await(v, request)
	action.UID, action.Explanation = restart.UID, explainCompact(v, *o.volume, o.removeFolders)
	action.Question = fmt.Sprintf("Restart the server of %s, and erase its deleted data and its history?", name)
	if o.removeFolders {
		annotations[chroma.AnnotationCompactRemoveFolders] = request
		action.Question = fmt.Sprintf("Restart the server of %s, and erase its deleted data, its history and the folders *.damaged and lost-*?", name)
	}
	edit := change.AnnotationEdit(v.Object, annotations)
	edit.Caution = change.RefuseInDoubt
	return o.WithEdit(action, edit), nil
}

func requestOf(v *live.View) string { return v.Object.GetAnnotations()[chroma.AnnotationCompact] }

// newRequest is the time. The function takes each value only once, and a clock can repeat one.
func newRequest(v *live.View) string {
	request := live.Timestamp(v.Now)
	for i := 2; ; i++ {
		if progress, _ := v.Chroma.Status.CompactProgressOf(request); progress != chroma.CompactDone {
			return request
		}
		request = live.Timestamp(v.Now) + "-" + strconv.Itoa(i)
	}
}

// join a request that has not ended, for example after Ctrl-C. A new one would restart the server again.
func (o *options) join(v *live.View) (change.Action, error) {
	request := requestOf(v)
	if o.removeFolders && v.Object.GetAnnotations()[chroma.AnnotationCompactRemoveFolders] != request {
		return change.Action{}, exit.Errorf(exit.Refused,
			"the request %s has not ended, and removes no folders. Nothing was changed. To wait for it: kubectl chroma compact %s",
			request, change.Arguments(v.Object))
	}
	action := o.await(v, request)
	action.Explanation = fmt.Sprintf("The request %s to compact the volume has not ended, so the command makes no new one.", request)
	action.Write = func(context.Context) error { return nil }
	return action, nil
}

func (o *options) readVolume(ctx context.Context, v *live.View) (err error) {
	if !live.HasAgent(v.Pod) {
		return exit.Errorf(exit.Unhealthy, "%s has no agent, which compacts the volume. To see why: kubectl chroma explain %s",
			change.Name(v.Pod), change.Arguments(v.Object))
	}
	if o.volume != nil {
		return nil
	}
	o.volume, err = live.AskAgent(ctx, o.Cluster, v.Pod)
	if err != nil {
		return fmt.Errorf("%w\nNothing was changed. To see the log of the agent: kubectl logs -n %s %s -c %s", err, v.Namespace(), v.Pod.GetName(), objects.Watch)
	}
	return nil
}

// whyNoRestart would follow a request. Nil: the function names no obstacle.
func (o *options) whyNoRestart(ctx context.Context, v *live.View, request string) error {
	answer, err := v.AskAboutAgent(ctx, o.Cluster, func(xr *unstructured.Unstructured) error {
		return unstructured.SetNestedField(xr.Object, request, "metadata", "annotations", chroma.AnnotationCompact)
	})
	if err != nil {
		return err
	}
	found := answer.Condition(string(finding.Compacted)).Finding
	if found.Detail == "" || !slices.Contains(answer.Desired, chroma.RolePod) {
		return nil
	}
	return exit.Errorf(exit.Refused, "the function would not compact the volume of %s now, so nothing was changed. %s", change.Name(v.Object), found.Detail)
}

// await the end of a request, and then a ready server.
func (o *options) await(v *live.View, request string) change.Action {
	var result *chroma.CompactResult
	last := v
	return change.Action{
		Chroma: v.Object,
		Failure: func(v *live.View) error {
			last = v
			switch progress, found := v.Chroma.Status.CompactProgressOf(request); {
			case found != nil:
				result = found
			case result != nil:
			case progress == chroma.CompactDone:
				return fmt.Errorf("the request %s has ended, but a later one has replaced its result", request)
			case requestOf(v) != request && v.CompactRequest() != request:
				return exit.Errorf(exit.Refused, "the request %s was withdrawn: the annotation %s has changed", request, chroma.AnnotationCompact)
			default:
				return pending(v, request)
			}
			return nil
		},
		Result: func(waited error) error {
			if result == nil {
				return waited
			}
			if exit.CodeOf(waited) == exit.Refused { // A blocked change to the spec says nothing about the erasure.
				waited = nil
			}
			return errors.Join(waited, o.tellResult(last, *result))
		},
	}
}

// pending says what a request waits for.
func pending(v *live.View, request string) status.Pending {
	if condition := live.ConditionOf(v.XR, string(finding.Compacted)); finding.Names(condition.Message, "request", request) {
		return status.Pending(condition.Message)
	}
	return status.Pending("Waiting for the function to accept the request.")
}

// tellResult prints a complete erasure. Every other result is an error.
func (o *options) tellResult(v *live.View, result chroma.CompactResult) error {
	found := compaction.Finding(result).With(singlenode.Facts(v.Chroma))
	text, fixes := found.Text(), found.Fixes()
	if live.ConditionOf(v.XR, string(finding.Compacted)).Reason == string(found.Reason) {
		text, fixes = "the erasure has not succeeded. The status above has the cause and the next step.", nil
	}
	lines, code := []string{text}, exit.Error
	switch result.State {
	case chroma.CompactErased:
		_, err := fmt.Fprintf(o.Streams.Out, "\n%s\n", strings.Join(terminal.Wrap(found.Text()+"\n"+whatRemains, terminal.DefaultWidth), "\n"))
		return err
	case chroma.CompactNoSpace:
		volume := report.Volume{}
		if v.Volume != nil {
			volume = *v.Volume
		}
		return exit.Errorf(exit.Refused, "%s\n%s", text, enlarge(v, volume, result.Needed, o.isFixed))
	case chroma.CompactIncomplete:
		code = exit.Unhealthy
		if v.Volume != nil && v.Volume.Compact != nil {
			lines = append(lines, folderLines(v.Volume.Compact.Folders)...)
		}
	case chroma.CompactUnsupported:
		code = exit.Refused
	case chroma.CompactFailed:
	}
	for _, fix := range fixes {
		lines = append(lines, fix.String())
	}
	return exit.Errorf(code, "%s", strings.Join(lines, "\n"))
}
