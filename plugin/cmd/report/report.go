// Package report is kubectl chroma report: everything for a bug report, in one zip file.
package report

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
)

// New command.
func New(f factory.Factory) *cobra.Command {
	var name string
	var logs bool
	command := &cobra.Command{
		Use:   "report NAME | vor/NAME",
		Short: "Collect everything for a bug report in a zip file",
		Long: `Collect everything for a bug report in a zip file: the object and all that belongs to it, events, logs, and the versions and
settings of Crossplane and the function. notes.txt lists what could not be read.

The report does not contain the data of Secrets, the values of environment variables, or the credentials of Postgres and
the bucket. Without permission to read these Secrets, it contains no logs. Read the report before you publish it: arguments,
messages, names and addresses are unchanged.`,
		Example: `  kubectl chroma report demo -f demo.zip`,
		Args:    factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error {
			of, err := target.Parse(args[0])
			if err != nil {
				return err
			}
			client, namespace, err := f.ClientAndNamespace()
			if err != nil {
				return err
			}
			view, err := live.Gather(command.Context(), client, of.Kind, namespace, of.Name, f.Now())
			if err != nil {
				return err
			}
			view.ReadVolume(command.Context(), client)
			view.ReadClients(command.Context(), client)
			if name == "" {
				name = fmt.Sprintf("chroma-report-%s-%s.zip", namespace, of.Name)
			}
			c := &collector{client: client, view: view, notes: view.Notes}
			if err := write(command.Context(), f, c, name, logs); err != nil {
				return fmt.Errorf("cannot write the report: %w", err)
			}
			return nil
		},
	}
	command.Flags().StringVarP(&name, "filename", "f", "", "the new file; - for standard output (default chroma-report-<namespace>-<name>.zip)")
	command.Flags().BoolVar(&logs, "logs", true, "include the logs of the Pods")
	return command
}

// write the report to a new file. An existing file is not overwritten: for other commands, -f names a manifest.
func write(ctx context.Context, f factory.Factory, c *collector, name string, logs bool) error {
	var content bytes.Buffer
	if err := c.collect(ctx, &content, logs); err != nil {
		return err
	}
	if name == "-" {
		_, err := content.WriteTo(f.Streams.Out)
		return err
	}
	const ownerOnly = 0o600
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, ownerOnly) //nolint:gosec // The user names it.
	if err != nil {
		return err
	}
	_, err = content.WriteTo(file)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	_, err = fmt.Fprintf(f.Streams.Out, "%s: read it before you publish it.\n", name)
	return err
}
