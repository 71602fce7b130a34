package upgrade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/rollout"
)

type checkOptions struct {
	factory   factory.Factory
	client    *cluster.Client
	namespace string

	name      string
	image     string
	filenames []string
	selection rollout.Selection
	output    string
}

func newCheck(f factory.Factory) *cobra.Command {
	o := &checkOptions{factory: f}
	command := &cobra.Command{
		Use:   "check [NAME] --image IMAGE",
		Short: "Check whether an image can run on the data",
		Long: `Check whether an image can run on the data, with the function's own rules. The command changes nothing.

The command needs a cluster, also with --filename, because only the cluster knows which versions have opened the data.
To compare two manifests without a cluster, use kubectl chroma lint FILE --previous OLD_FILE.

Without a name, the command checks all Chromas of the namespace. With --filename, it checks each Chroma in the files as it
would be after the next apply. The API server checks these files too, in a dry run.`,
		Example: `  kubectl chroma upgrade check demo --image 1.5.9

  # The whole cluster, or a part of it
  kubectl chroma upgrade check -A --image 1.5.9
  kubectl chroma upgrade check -A -l tier=test --image 1.5.9

  # The changes of a pull request
  kubectl chroma upgrade check -f chroma.yaml`,
		Args: factory.Arguments(0, 1, "at most one name"),
		RunE: func(command *cobra.Command, args []string) error {
			if err := o.complete(args); err != nil {
				return err
			}
			return o.run(command.Context())
		},
	}
	flags := command.Flags()
	flags.StringVar(&o.image, "image", "", "the image to check, or only its version, like 1.5.10")
	flags.StringSliceVarP(&o.filenames, "filename", "f", nil, "files and folders with Chromas; - reads standard input")
	o.selection.AddFlags(flags, "check")
	factory.OutputFlag(flags, &o.output)
	command.MarkFlagsOneRequired("image", "filename")
	return command
}

func (o *checkOptions) complete(args []string) error {
	err := o.selection.Validate()
	if err != nil {
		return err
	}
	if len(args) == 1 {
		o.name, err = target.Chroma(args[0])
		if err != nil {
			return err
		}
		if o.selection.IsSet() || len(o.filenames) > 0 {
			return exit.Errorf(exit.Usage, "a name cannot be used with --all, --all-namespaces, --selector or --filename")
		}
	}
	o.client, o.namespace, err = o.factory.ClientAndNamespace()
	if errors.Is(err, factory.ErrNoKubeconfig) {
		return fmt.Errorf("%w\nupgrade check needs a cluster, also with -f, because only the cluster knows which versions have opened the data.\n"+
			"To compare two manifests without a cluster: kubectl chroma lint FILE --previous OLD_FILE", err)
	}
	return err
}

func (o *checkOptions) run(ctx context.Context) error {
	questions, notes, err := o.questions(ctx)
	if err != nil {
		return err
	}
	list := v1.UpgradeCheckList{Header: v1.HeaderOf(v1.KindUpgradeCheck), Items: make([]v1.UpgradeCheck, len(questions)), Notes: notes}
	errs := make([]error, len(questions))
	forEach(o.factory.Streams.ErrOut, "checked", len(questions), func(i int) { list.Items[i], errs[i] = o.check(ctx, questions[i]) })
	if o.name != "" && errs[0] != nil {
		return errs[0]
	}
	isNote := func(item v1.UpgradeCheck) bool { return item.Name == "" }
	for _, item := range list.Items {
		if isNote(item) {
			list.Notes = append(list.Notes, item.Notes...)
		}
	}
	list.Items = slices.DeleteFunc(list.Items, isNote)
	if err := o.print(list); err != nil {
		return err
	}
	if err := errors.Join(errs...); err != nil {
		return exit.With(exit.Error, err)
	}
	if slices.ContainsFunc(list.Items, func(item v1.UpgradeCheck) bool { return !item.Allowed }) {
		return exit.Silent(exit.Refused)
	}
	return nil
}

// check returns only a note for the file of a distributed Chroma, unless the API server refuses it.
func (o *checkOptions) check(ctx context.Context, q question) (v1.UpgradeCheck, error) {
	out := v1.UpgradeCheck{
		Namespace: q.object.GetNamespace(), Name: q.object.GetName(),
		From: live.Text(q.object, "status", "image"), To: q.image,
	}
	object, tried, err := q.read(ctx, o.client)
	switch {
	case err != nil:
	case tried.refusal != "":
		out.From, out.To = live.Text(object, "status", "image"), specImage(object)
		out.Reason, out.Message = string(finding.WriteRefused), tried.refusal
	case q.isFile && isDistributed(object):
		why := "it is distributed, and has a version instead of an image. " +
			cmp.Or(tried.skipped, "The API server accepts its file")
		return v1.UpgradeCheck{Notes: []string{out.Namespace + "/" + out.Name + " is not checked: " + why}}, nil
	default:
		q.removed = tried.removed
		var view *live.View
		view, err = live.Basis(ctx, o.client, object, o.factory.Now())
		if err == nil {
			out, err = answer(ctx, o.client, view, q)
		}
	}
	if tried.skipped != "" {
		out.Notes = append(out.Notes, tried.skipped)
	}
	if err != nil {
		err = fmt.Errorf("cannot check %s: %w", change.Name(q.object), err)
		out.Error = err.Error()
	}
	return out, err
}
