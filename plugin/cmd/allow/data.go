package allow

import (
	"context"

	"github.com/spf13/cobra"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

func newDataChange(f factory.Factory) *cobra.Command {
	o := &options{Factory: f, keys: []string{chroma.AnnotationAllowDataChange}}
	var from, to string
	command := o.Command(&cobra.Command{
		Use:   "data-change NAME",
		Short: "Allow another database or bucket for a distributed Chroma",
		Long: `Allow another database or bucket for a distributed Chroma. The condition UpgradeBlocked shows the complete
command, with the values of --from and --to. The command writes the annotation ` + chroma.AnnotationAllowDataChange + `.`,
		Example: `  kubectl chroma allow data-change demo --from postgres:5432/sysdb \
    --to db.example.com:5432/sysdb

  # Remove the permission again
  kubectl chroma allow data-change demo --revoke`,
	}, func(ctx context.Context, v *live.View) (change.Action, error) {
		if o.revoke {
			return o.remove(ctx, v)
		}
		return o.dataChange(v, from, to)
	})
	command.Flags().StringVar(&from, "from", "", "the database or bucket that has the data")
	command.Flags().StringVar(&to, "to", "", "the database or bucket in the spec")
	command.Flags().BoolVar(&o.revoke, "revoke", false, "remove the annotation")
	return command
}

// dataChange allows only the change that the function has refused.
func (o *options) dataChange(v *live.View, from, to string) (change.Action, error) {
	name, blocked := change.Name(v.Object), live.ConditionOf(v.XR, string(finding.UpgradeBlocked))
	if blocked.Reason != string(finding.DataChange) {
		return change.Action{Explanation: name + " does not ask for another database or bucket. No permission is needed."}, nil
	}
	if v.Chroma.Status.RefusedDataChange != chroma.DataChange(from, to) {
		return change.Action{}, exit.Errorf(exit.Refused, "%s asks for another change: %s", name, blocked.Message)
	}
	action := o.write(v, "Use "+to+" for "+name+"?", map[string]any{chroma.AnnotationAllowDataChange: chroma.DataChange(from, to)})
	action.Explanation = "The collections in " + from + " are not in " + to + ", unless you copied them. Nothing deletes the old data."
	if from == v.Chroma.Status.DatabaseIdentity {
		action.Explanation = "Postgres has the same address, so the components already use this database. " +
			"After a major upgrade, it has all collections. The function then applies changes again."
	}
	return action, nil
}
