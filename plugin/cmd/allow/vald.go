package allow

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

func newChange(f factory.Factory) *cobra.Command {
	return valdCommand(f, valdv1.AnnotationAllowChange, (*options).heldChange, &cobra.Command{
		Use:   "change vor/NAME",
		Short: "Allow one held change of a Vald, although it loses vectors",
		Long: `Allow the change of a ValdOperatorRelease that the function holds. The command says what is lost, and asks for confirmation.
It writes the ids of the change to the annotation ` + valdv1.AnnotationAllowChange + `. They allow no other change.`,
		Example: `  kubectl chroma allow change vor/search

  # Only show what is lost
  kubectl chroma allow change vor/search --dry-run=client

  # Remove the permission again. This does not undo an applied change
  kubectl chroma allow change vor/search --revoke`,
	})
}

func newDisposableData(f factory.Factory) *cobra.Command {
	return valdCommand(f, valdv1.AnnotationDisposableData, (*options).disposableData, &cobra.Command{
		Use:   "disposable-data vor/NAME",
		Short: "Allow all changes of a Vald, until you revoke it",
		Long: `Allow all changes of a ValdOperatorRelease, even if they lose vectors. Use it only if you can always insert the vectors again.
The command writes the annotation ` + valdv1.AnnotationDisposableData + `.`,
		Example: `  kubectl chroma allow disposable-data vor/search

  # Protect the vectors again
  kubectl chroma allow disposable-data vor/search --revoke`,
	})
}

// A valdDecision says how to grant one permission.
type valdDecision func(*options, *live.View) (change.Action, error)

func valdCommand(f factory.Factory, key string, decide valdDecision, command *cobra.Command) *cobra.Command {
	o := &options{Factory: f, keys: []string{key}}
	command.Args = factory.Arguments(1, 1, "a name")
	command.RunE = func(command *cobra.Command, args []string) error {
		return o.Run(command.Context(), func(ctx context.Context) (action change.Action, err error) {
			var v *live.View
			o.Cluster, v, err = live.Vald(ctx, f, args[0])
			if err != nil {
				return action, err
			}
			if o.revoke {
				action, err = o.remove(ctx, v)
			} else {
				v.Answer, _ = v.Ask(ctx, o.Cluster, nil) // Without it, the condition says what is lost.
				action, err = decide(o, v)
			}
			action.UID, action.Next = v.Object.GetUID(), statusCommand(v)+" -w"
			return action, err
		})
	}
	o.AddFlags(command.Flags())
	o.AddForceFlag(command.Flags())
	command.Flags().BoolVar(&o.revoke, "revoke", false, "remove the annotation")
	return command
}

func statusCommand(v *live.View) string {
	return fmt.Sprintf("kubectl chroma status -n %s vor/%s", v.Namespace(), v.Name())
}

func (o *options) heldChange(v *live.View) (change.Action, error) {
	name, status := change.Name(v.Object), live.ValdStatus(v.Object.Object["status"])
	ids := live.HeldChanges(status)
	loss, current := lossOf(status, v.Object.GetGeneration(), v.Answer)
	switch {
	case ids != "" && ids == v.Object.GetAnnotations()[valdv1.AnnotationAllowChange] && status.ObservedGeneration == v.Object.GetGeneration():
		return change.Action{Explanation: "The change of " + name + " is already allowed."}, nil
	case !current:
		return change.Action{}, exit.Errorf(exit.Refused,
			"Crossplane has not reconciled the latest change of %s, so nothing was allowed. Try again after: %s -w", name, statusCommand(v))
	case ids == "":
		return change.Action{Explanation: "The function holds no change of " + name + ". No permission is needed."}, nil
	}
	// The ids are in the question, so that an answer does not count for another change with the same text.
	action := o.write(v, fmt.Sprintf("Apply change %s to %s?", ids, name), map[string]any{valdv1.AnnotationAllowChange: ids})
	action.Explanation = loss
	return action, nil
}

// lossOf describes the changes whose ids are in a status. Crossplane writes the ids before the conditions, so a condition can be
// about an earlier change. The plugin's own answer cannot, but it is missing without permissions, and differs with other settings.
func lossOf(status valdv1.ValdOperatorReleaseStatus, generation int64, answer *live.Answer) (loss string, current bool) {
	ids := live.HeldChanges(status)
	if answer != nil && live.HeldChanges(live.ValdStatus(answer.Status)) == ids {
		found := answer.Condition(string(finding.UpgradeBlocked)).Finding
		return strings.TrimSpace(found.Text()+" "+finding.Lookup(found.Reason).Background) + "\nClusters: " + found.Facts["clusters"], true
	}
	if status.ObservedGeneration != generation {
		return "", false
	}
	blocked := meta.FindStatusCondition(status.Conditions, string(finding.UpgradeBlocked))
	synced := meta.FindStatusCondition(status.Conditions, "Synced") // It has the generation of all conditions.
	reconciled := synced != nil && synced.Status == metav1.ConditionTrue && synced.ObservedGeneration == generation
	if blocked == nil || blocked.Status != metav1.ConditionTrue || !reconciled {
		return "", ids == ""
	}
	return blocked.Message, true
}

func (o *options) disposableData(v *live.View) (change.Action, error) {
	name, status := change.Name(v.Object), live.ValdStatus(v.Object.Object["status"])
	if v.Object.GetAnnotations()[valdv1.AnnotationDisposableData] == chroma.AnnotationTrue {
		return change.Action{Explanation: "All changes of " + name + " are already allowed."}, nil
	}
	action := o.write(v, "Allow all changes of "+name+"?", map[string]any{valdv1.AnnotationDisposableData: chroma.AnnotationTrue})
	action.Explanation = "The function then applies each change at once, also a held one. " +
		"Another dimension, fewer machines or a restart can delete all vectors."
	if loss, current := lossOf(status, v.Object.GetGeneration(), v.Answer); current && live.HeldChanges(status) != "" {
		action.Explanation += "\nHeld now: " + loss
	}
	return action, nil
}
