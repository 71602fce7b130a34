// Package allow is kubectl chroma allow: the annotations that allow what the function refuses by default.
package allow

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// New command with its subcommands.
func New(f factory.Factory) *cobra.Command {
	return factory.Group(&cobra.Command{
		Use:   "allow COMMAND",
		Short: "Allow a downgrade, or another change that the function refuses",
		Long: `Allow a change that the function refuses by default. The commands explain the risk, ask for confirmation, and write only the
annotations that the change needs.`,
		Example: `  kubectl chroma allow downgrade demo
  kubectl chroma allow downgrade demo --revoke`,
	},
		newPermission(f, "downgrade", "Allow downgrades within one data format, until you revoke it", chroma.AnnotationAllowDowngrade),
		newPermission(f, "format-downgrade", "Allow downgrades to another data format, until you revoke it",
			chroma.AnnotationAllowDowngrade, chroma.AnnotationAllowFormatDowngrade),
		newPermission(f, "product-change", "Allow the change from VecturaDB, a fork of Chroma, back to Chroma",
			chroma.AnnotationAllowProductChange, chroma.AnnotationAllowDowngrade, chroma.AnnotationAllowFormatDowngrade),
		newUntestedUpgrade(f),
		newDataChange(f),
		newChange(f),
		newDisposableData(f),
	)
}

type options struct {
	change.Options
	// keys of the annotations that the command may write.
	keys   []string
	image  string
	revoke bool
}

func newPermission(f factory.Factory, name, short string, keys ...string) *cobra.Command {
	o := &options{Factory: f, keys: keys}
	command := o.Command(&cobra.Command{
		Use:   name + " NAME",
		Short: short,
		Long:  short + ". Annotations that the command can write: " + strings.Join(keys, ", ") + ".",
		Example: fmt.Sprintf(`  kubectl chroma allow %[1]s demo

  # Remove the permission again
  kubectl chroma allow %[1]s demo --revoke`, name),
	}, func(ctx context.Context, v *live.View) (change.Action, error) {
		switch {
		case o.revoke:
			return o.remove(ctx, v)
		case v.Distributed():
			return o.distributed(v)
		}
		return o.singleNode(ctx, v)
	})
	command.Flags().StringVar(&o.image, "image", "", "allow this image before the upgrade, instead of the one in the spec")
	command.Flags().BoolVar(&o.revoke, "revoke", false, "remove the annotations")
	o.AddForceFlag(command.Flags())
	return command
}

// write the annotations after a question.
func (o *options) write(v *live.View, question string, annotations map[string]any) change.Action {
	return o.WithEdit(change.Action{Question: question, Chroma: v.Object}, change.AnnotationEdit(v.Object, annotations))
}

func (o *options) singleNode(ctx context.Context, v *live.View) (change.Action, error) {
	o.image = change.ImageOf(v, o.image)
	verdict, err := change.Judge(ctx, o.Cluster, v, o.image, v.Object.GetAnnotations())
	if err != nil {
		return change.Action{}, err
	}
	if verdict.Allowed {
		return change.Action{Explanation: verdict.Finding().Text() + " No permission is needed."}, nil
	}
	annotations := map[string]any{}
	for _, needed := range verdict.Needed {
		annotations[needed.Key] = needed.Value
	}
	// On data of both products, a downgrade of VecturaDB can also be an untested upgrade from Chroma. That has its own command.
	_, untested := annotations[chroma.AnnotationAllowUntestedUpgrade]
	delete(annotations, chroma.AnnotationAllowUntestedUpgrade)
	isOther := func(key string) bool { return !slices.Contains(o.keys, key) }
	if len(annotations) == 0 || slices.ContainsFunc(slices.Collect(maps.Keys(annotations)), isOther) {
		return change.Action{}, exit.Errorf(exit.Refused, "this command does not allow %s: %s", verdict.Image, verdict.Message())
	}
	action := o.write(v, fmt.Sprintf("Allow %s on the data of %s?", verdict.Version.Title(), change.Name(v.Object)), annotations)
	action.Explanation = risks(verdict)
	switch {
	case untested:
		action.Next = fmt.Sprintf("kubectl chroma allow untested-upgrade %s --image %s", change.Arguments(v.Object), verdict.Image)
	case o.image != "":
		action.Next = fmt.Sprintf("kubectl chroma upgrade apply %s --image %s", change.Arguments(v.Object), o.image)
	}
	return action, nil
}

// risks of a refused image, one on each line.
func risks(verdict change.Verdict) string {
	var lines []string
	var told string
	for _, found := range verdict.Findings {
		line := found.Risk()
		if background := finding.Lookup(found.Reason).Background; background != told {
			line, told = line+" "+background, background
		}
		lines = append(lines, strings.TrimSpace(line))
	}
	return strings.Join(lines, "\n")
}

// distributed Chromas have a version that the function compares with what migrated the database.
func (o *options) distributed(v *live.View) (change.Action, error) {
	name, blocked := change.Name(v.Object), live.ConditionOf(v.XR, string(finding.UpgradeBlocked))
	if o.image != "" || len(o.keys) > 1 {
		return change.Action{}, exit.Errorf(exit.Usage,
			"%s is distributed, and has a version instead of an image. To allow an older one: kubectl chroma allow downgrade %s", name, change.Arguments(v.Object))
	}
	if blocked.Status != "True" {
		return change.Action{Explanation: name + " does not ask for an older version. No permission is needed."}, nil
	}
	if because := finding.Reason(blocked.Reason); because != finding.Downgrade && because != finding.PostgresNewer {
		return change.Action{}, exit.Errorf(exit.Refused, "this command does not allow the version of %s: %s", name, blocked.Message)
	}
	migrated, wanted := "A newer version", v.Chroma.Spec.Distributed.Version
	if history := v.Chroma.Status.VersionHistory; len(history) > 0 {
		migrated = "Version " + history[len(history)-1]
	}
	action := o.write(v, fmt.Sprintf("Allow version %s on the database of %s?", wanted, name),
		map[string]any{chroma.AnnotationAllowDowngrade: chroma.AnnotationTrue})
	action.Explanation = migrated + " has migrated the database. Chroma cannot undo a migration, and an older version was never tested after it."
	return action, nil
}

// remove all annotations of the command. The function can then refuse the image again.
func (o *options) remove(ctx context.Context, v *live.View) (change.Action, error) {
	removed, left := map[string]any{}, maps.Clone(v.Object.GetAnnotations())
	for _, key := range o.keys {
		if _, found := left[key]; found {
			removed[key] = nil
			delete(left, key)
		}
	}
	if len(removed) == 0 {
		return change.Action{Explanation: fmt.Sprintf("%s has no annotation to remove.", change.Name(v.Object))}, nil
	}
	action := o.write(v, "", removed)
	if v.SingleNode() {
		verdict, err := change.Judge(ctx, o.Cluster, v, "", left)
		if err != nil {
			return change.Action{}, err
		}
		if !verdict.Allowed {
			action.Explanation = "Without this permission: " + verdict.Finding().Text() + " A running server continues."
		}
	}
	return action, nil
}
