package upgrade

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/rollout"
)

type applyOptions struct {
	change.Options
	image    string
	registry bool
	backup   bool

	// The other options are for several Chromas.
	selection rollout.Selection
	parallel  int
	output    string
}

func newApply(f factory.Factory) *cobra.Command {
	o := &applyOptions{Factory: f}
	command := &cobra.Command{
		Use:   "apply (NAME|-l SELECTOR|--all|-A) --image IMAGE",
		Short: "Change the image of one Chroma, or of many",
		Long: `Change the image of a Chroma, after these checks: the function allows it, the API server would accept the new Pod, and the
registry has the tag. If the registry does not answer here, the command only warns: the node may still reach it.

If a GitOps controller writes spec.image, change the image in Git: the controller would restore the old image.
--force-conflicts changes spec.image anyway.

Without a name, the command upgrades one Chroma first, and then --parallel at a time. It waits until each new server is
ready and stays ready, and checks it again later. After the first failure, it starts no other upgrade. Run the same command
again to continue: it first checks all Chromas that have the image already.

The check sends no query, and the agent checks the data before the new version migrates it. So a ready server can still
answer wrongly. Upgrade one Chroma by its name first, and query it.

It skips distributed and hibernated Chromas. It also leaves a Chroma unchanged that is refused or not healthy, upgrades the
others, and then exits with 3.`,
		Example: `  kubectl chroma upgrade apply demo --image 1.5.9 --wait
  kubectl chroma upgrade apply -A --image 1.5.9 --dry-run=server
  kubectl chroma upgrade apply -A -l tier=test --image 1.5.9 --parallel 5`,
		Args: factory.Arguments(0, 1, "at most one name"),
		RunE: func(command *cobra.Command, args []string) error {
			if err := o.validate(command.Flags(), args); err != nil {
				return err
			}
			if len(args) == 0 {
				return o.runFleet(command.Context())
			}
			return o.Chroma(command.Context(), args[0], o.decide)
		},
	}
	flags := command.Flags()
	flags.StringVar(&o.image, "image", "", "the new image, or only its version, like 1.5.10")
	_ = command.MarkFlagRequired("image")
	flags.BoolVar(&o.registry, "check-registry", true, "look for the tag in the registry")
	flags.BoolVar(&o.backup, "backup", false, "back up first, and stop if the backup fails")
	o.AddForceFlag(flags)
	o.selection.AddFlags(flags, "upgrade")
	flags.IntVar(&o.parallel, "parallel", 1, "upgrades at a time, after the first")
	factory.OutputFlag(flags, &o.output)
	o.AddFlags(flags)
	o.AddFollowFlags(flags)
	flags.Lookup("timeout").Usage = "how long to wait for each Chroma, like 10m"
	return command
}

func (o *applyOptions) validate(flags *pflag.FlagSet, args []string) error {
	named, selected := len(args) == 1, o.selection.IsSet()
	invalid := o.selection.ValidateForChange(flags, "upgrade")
	switch {
	case named && (selected || flags.Changed("parallel") || o.output != ""):
		return exit.Errorf(exit.Usage, "a name cannot be used with --all, --all-namespaces, --selector, --parallel or --output")
	case named:
		return nil
	case invalid != nil:
		return invalid
	case o.image == "":
		return exit.Errorf(exit.Usage, "--image is empty")
	case !selected:
		return exit.Errorf(exit.Usage, "a name, --selector, --all or --all-namespaces is required")
	case o.parallel < 1:
		return exit.Errorf(exit.Usage, "--parallel must be at least 1, not %d", o.parallel)
	case flags.Changed("wait") && !o.Follow:
		return exit.Errorf(exit.Usage, "--wait=false needs a name: without one, the command waits to check each Chroma")
	}
	return nil
}

func (o *applyOptions) decide(ctx context.Context, v *live.View) (change.Action, error) {
	o.image = change.ImageOf(v, o.image)
	check, err := o.judge(ctx, v)
	if err != nil {
		return change.Action{}, err
	}
	return o.action(ctx, v, check)
}

// judge whether the image may change. With a refusal, the check has the reason.
func (o *applyOptions) judge(ctx context.Context, v *live.View) (v1.UpgradeCheck, error) {
	check, err := answer(ctx, o.Cluster, v, question{object: v.Object, image: o.image})
	if err != nil {
		return check, fmt.Errorf("cannot check %s: %w", change.Name(v.Object), err)
	}
	if !check.Allowed {
		text := fmt.Sprintf("nothing was changed (%s). %s", check.Reason, check.Message)
		for _, step := range check.NextSteps[:min(1, len(check.NextSteps))] {
			text += " " + step.String()
		}
		return check, exit.With(exit.Refused, errors.New(text))
	}
	// This comes last, because its advice is to commit the image.
	conflicts, err := o.Weigh(imageEdit(v.Object, o.image))
	if err != nil {
		return v1.UpgradeCheck{Reason: reasonGitOps}, err
	}
	check.Notes = append(check.Notes, conflicts...)
	return check, nil
}

// action that changes an allowed image, unless the API server would refuse the Pod or the registry lacks the tag.
func (o *applyOptions) action(ctx context.Context, v *live.View, check v1.UpgradeCheck) (change.Action, error) {
	action := change.Action{
		Explanation: fmt.Sprintf("From %s\nto   %s", check.From, check.To), Notes: check.Notes, Chroma: v.Object,
		Question: fmt.Sprintf("Replace the server of %s?", change.Name(v.Object)),
		Write: func(ctx context.Context) error {
			if o.backup {
				if err := backups.Create(ctx, &o.Options, v); err != nil {
					return fmt.Errorf("the image was not changed: %w", err)
				}
			}
			err := o.Write(o.Streams.Out, v.Object, "applied", "", func(dryRun bool) error {
				return applyImage(ctx, o.Cluster, v.Object, o.image, dryRun)
			})
			if apierrors.IsConflict(err) {
				return exit.With(exit.Refused, err)
			}
			return err
		},
	}
	switch check.From {
	case "": // No server was ready yet, so there is no way back either.
		action.Explanation = "To " + check.To
	case check.To:
		action.Explanation = "To " + check.To + ", the last image that was ready"
	}
	if check.From != "" && check.WayBack != "" {
		action.Explanation += "\nAbout a later return to " + check.From + ": " + check.WayBack
	}
	if live.IsServing(v.Pod) {
		action.Explanation += "\n" + v.ClientsDuring(0).Message
	}
	if controllers := controllersOf(v.Object, "storage"); controllers != "" && controllersOf(v.Object, "image") == "" {
		action.Notes = append(action.Notes, controllers+" manages this Chroma. Add spec.image to its source, or the source no longer says which version runs")
	}
	for _, check := range []func(context.Context, *live.View) (string, error){o.tryPod, o.findTag} {
		note, err := check(ctx, v)
		if err != nil {
			return change.Action{}, err
		}
		if note != "" {
			action.Notes = append(action.Notes, note)
		}
	}
	return action, nil
}

// controllersOf a field of the spec. Those of the storage manage the Chroma, also if their manifest omits the image.
func controllersOf(object *unstructured.Unstructured, field string) string {
	writers := change.WritersOf(object, "spec", field)
	return strings.Join(append(writers[change.Controller], writers[change.Program]...), " and ")
}

func imageEdit(of *unstructured.Unstructured, image string) change.Edit {
	edit := change.SpecEdit(of, "image", image)
	edit.Caution = change.RefuseInDoubt
	return edit
}

// applyImage takes the field from the writers that the command has seen. A writer that has come since is a conflict.
func applyImage(
	ctx context.Context, client *cluster.Client, of *unstructured.Unstructured, image string, dryRun bool,
) error {
	return client.ForChanges().Apply(ctx, intent(of, image), len(change.WritersOf(of, "spec", "image")) > 0, dryRun)
}

// intent is the only field that the plugin applies. The UID keeps it from changing another Chroma of the same name.
func intent(of *unstructured.Unstructured, image string) *unstructured.Unstructured {
	out := untyped.New(of.GroupVersionKind(), of.GetNamespace(), of.GetName(), map[string]any{"spec": map[string]any{"image": image}})
	out.SetUID(of.GetUID())
	return out
}
