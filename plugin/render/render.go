// Package render is kubectl chroma render: what the function composes, without a cluster.
package render

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	yaml "go.yaml.in/yaml/v2"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/printers"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/terminal"
	"github.com/function-chroma/function-chroma/plugin/trace"
)

const formatName = "name"

type options struct {
	Files
	trace  bool
	output string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{}
	command := &cobra.Command{
		Use:   "render FILE...",
		Short: "Print what the function composes, without a cluster",
		Long: `Run the function in a simulated cluster until nothing changes any more, and print the objects: those that it composed, and
those that provider-kubernetes created from them. The same files give the same output.

The simulated cluster has one node, a StorageClass whose volumes can grow, and every image. The agent has the image of this release, unless
the settings have agent.image.

` + InputHelp + "\n\n" + manifest.Limits(),
		Example: `  kubectl chroma render chroma.yaml                      # the objects
  kubectl chroma render chroma.yaml --trace              # each step
  kubectl chroma render chroma.yaml --required pvc.yaml  # with its PVC`,
		Args: o.TakeArguments,
		RunE: func(command *cobra.Command, _ []string) error {
			o.Stdin, o.Namespace = f.Streams.In, f.NamespaceFlag()
			return o.run(command.Context(), f)
		},
	}
	o.AddFlags(command)
	flags := command.Flags()
	flags.StringSliceVar(&o.required, "required", nil, "files with other objects that exist already, like PVCs, Nodes and StorageClasses")
	flags.StringSliceVar(&o.observed, "observed", nil, "files with composed objects that exist already")
	_ = flags.MarkHidden("observed")
	flags.BoolVar(&o.trace, "trace", false, "print each reconciliation instead of the objects")
	factory.OneOf(flags, &o.output, "output", "o", "print the objects as `yaml|json|name`", terminal.YAML, terminal.JSON, formatName)
	return command
}

func (o *options) run(ctx context.Context, f factory.Factory) error {
	if len(o.observed) > 0 {
		_, _ = fmt.Fprintln(f.Streams.ErrOut, "warning: --observed is deprecated. Use --required with the output of kubectl get -o yaml --show-managed-fields.")
	}
	s, err := o.scene()
	if err != nil {
		return err
	}
	if err := s.validate(f); err != nil { //nolint:contextcheck // Validator.Validate is a released name without a context. Its rules have a cost limit.
		return err
	}
	outcomes, err := s.render(ctx, o.trace)
	if err != nil {
		return err
	}
	if o.trace {
		for _, one := range outcomes {
			trace.Print(f.Streams.Out, f.Palette(), one.steps)
		}
	} else if err := o.print(f, objectsOf(outcomes)); err != nil {
		return fmt.Errorf("cannot print the objects: %w", err)
	}
	return verdictOf(outcomes)
}

func (o *options) print(f factory.Factory, objects []*unstructured.Unstructured) error {
	var printer printers.ResourcePrinter = &printers.NamePrinter{}
	switch o.output {
	case "", terminal.YAML:
		return printYAML(f.Streams.Out, objects)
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

// printYAML prints what kubectl's printer would. That printer converts each object to JSON and back, which takes twice as long.
func printYAML(to io.Writer, objects []*unstructured.Unstructured) error {
	separator := ""
	for _, object := range objects {
		text, err := yaml.Marshal(object.Object)
		if err != nil {
			return fmt.Errorf("cannot encode %s %s: %w", object.GetKind(), object.GetName(), err)
		}
		if _, err := fmt.Fprintf(to, "%s%s", separator, text); err != nil {
			return err
		}
		separator = "---\n"
	}
	return nil
}

// validate the files as the API server would, and print the warnings.
func (s *scene) validate(f factory.Factory) error {
	findings := s.findings
	for _, object := range s.objects {
		problems, err := s.problems(object)
		if err != nil {
			return err
		}
		findings = append(findings, problems...)
	}
	var refused []error
	for _, finding := range findings {
		if finding.Level == v1.LevelError {
			refused = append(refused, errors.New(Text(finding)))
		} else {
			_, _ = fmt.Fprintln(f.Streams.ErrOut, "warning: "+Text(finding))
		}
	}
	if s.incomplete != nil {
		return s.incomplete
	}
	for _, object := range s.observed {
		if object.GetAnnotations()[annotationRole] == "" {
			refused = append(refused, fmt.Errorf("%s: a composed object needs the annotation %s. Give other objects with --required", object, annotationRole))
		}
	}
	return exit.With(exit.Refused, errors.Join(refused...))
}
