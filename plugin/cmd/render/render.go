// Package render is kubectl chroma render: what the function composes, without a cluster.
package render

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/printers"

	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/lint"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/preview/trace"
	"github.com/function-chroma/function-chroma/plugin/render"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

const formatName = "name"

type options struct {
	render.Files
	trace  bool
	output string
	// crossplaneFolder gets the files for Crossplane's CLI.
	crossplaneFolder string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{}
	command := &cobra.Command{
		Use:   "render FILE...",
		Short: "Print what the function composes, without a cluster",
		Long: `Run the function in a simulated cluster until nothing changes any more, and print the objects: those
that it composed, and those that provider-kubernetes created from them. The same files give the same output.

The simulated cluster has one node, a StorageClass whose volumes can grow, and every image. The agent has the image
of this release, unless the settings have agent.image.

With --for-crossplane, the command writes one folder for each object, and prints the folders. With their files,
crossplane composition render shows the same objects. The files have no value of a Secret.

` + render.InputHelp + "\n\n" + manifest.Limits(),
		Example: `  kubectl chroma render chroma.yaml                      # the objects
  kubectl chroma render chroma.yaml --trace              # each step
  kubectl chroma render chroma.yaml --required pvc.yaml  # with its PVC
  kubectl chroma render chroma.yaml --for-crossplane out # files for Crossplane`,
		Args: o.TakeArguments,
		RunE: func(command *cobra.Command, _ []string) error {
			o.Stdin, o.Namespace = f.Streams.In, f.NamespaceFlag()
			return o.run(command.Context(), f)
		},
	}
	o.AddFlags(command)
	flags := command.Flags()
	o.AddRequiredFlag(flags)
	flags.BoolVar(&o.trace, "trace", false, "print each reconciliation instead of the objects")
	factory.OneOf(flags, &o.output, "output", "o", "print the objects as `yaml|json|name`",
		terminal.YAML, terminal.JSON, formatName)
	flags.StringVar(&o.crossplaneFolder, "for-crossplane", "", "write the files for Crossplane's CLI into this `folder`")
	command.MarkFlagsMutuallyExclusive("for-crossplane", "trace")
	command.MarkFlagsMutuallyExclusive("for-crossplane", "output")
	return command
}

func (o *options) run(ctx context.Context, f factory.Factory) error {
	with := render.Details{Steps: o.trace}
	if o.crossplaneFolder != "" {
		with.CasesAt = f.Now()
	}
	cluster, err := o.Read()
	if err == nil {
		err = lint.Validate(ctx, cluster, f.Streams.ErrOut)
	}
	if err != nil {
		return err
	}
	result, err := cluster.Run(ctx, with)
	if err != nil {
		return err
	}
	switch {
	case o.trace:
		for _, steps := range result.Traces {
			trace.Print(f.Streams.Out, f.Palette(), steps)
		}
	case o.crossplaneFolder != "":
		for _, one := range result.Cases {
			folder, err := one.Write(o.crossplaneFolder)
			if err != nil {
				return err
			}
			fmt.Fprintln(f.Streams.Out, folder)
		}
	default:
		if err := o.print(f, result.Objects); err != nil {
			return fmt.Errorf("cannot print the objects: %w", err)
		}
	}
	return result.Verdict
}

func (o *options) print(f factory.Factory, objects []*unstructured.Unstructured) error {
	var printer printers.ResourcePrinter = &printers.NamePrinter{}
	switch o.output {
	case "", terminal.YAML:
		printer = &printers.YAMLPrinter{}
	case terminal.JSON:
		// One document, so that other programs can read it.
		list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "v1", "kind": "List"}}
		for _, object := range objects {
			list.Items = append(list.Items, *object)
		}
		return (&printers.JSONPrinter{}).PrintObj(list, f.Streams.Out)
	}
	for _, object := range objects {
		if err := printer.PrintObj(object, f.Streams.Out); err != nil {
			return err
		}
	}
	return nil
}
