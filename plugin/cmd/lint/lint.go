// Package lint is kubectl chroma lint.
package lint

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/lint"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// New command.
func New(f factory.Factory) *cobra.Command {
	var files render.Files
	var output string
	command := &cobra.Command{
		Use:   "lint FILE...",
		Short: "Check files with Chromas and ValdOperatorReleases, without a cluster",
		Long: `Check files against the schema and rules of the API, and the rules of the function. Use it in pull requests and editors.
Each finding has its file and line. Warnings do not change the exit code. In a folder, a file that is plainly no manifest, like
Helm values, gets a warning.

For a ValdOperatorRelease, the command also finds values with which Vald crashes, searches badly or loses vectors.

With --previous, a change that the function would hold or refuse is an error, like a downgrade of a Chroma. The command has no
version record, so it assumes that only the earlier image has opened the data. To check an image against the real data,
use kubectl chroma upgrade check -f FILE.

` + render.InputHelp + "\n\n" + manifest.Limits(),
		Example: `  kubectl chroma lint chroma.yaml
  kubectl chroma lint -R deploy/ --input values.yaml -o json
  git show main:vald.yaml | kubectl chroma lint vald.yaml --previous -`,
		Args: files.TakeArguments,
		RunE: func(command *cobra.Command, _ []string) error {
			files.Stdin, files.Namespace = f.Streams.In, f.NamespaceFlag()
			findings, incomplete := lint.Run(command.Context(), files)
			if incomplete != nil && len(findings) == 0 {
				return incomplete
			}
			if err := errors.Join(incomplete, print(f, output, findings)); err != nil {
				return err
			}
			if slices.ContainsFunc(findings, func(finding v1.Finding) bool { return finding.Level == v1.LevelError }) {
				return exit.Silent(exit.Refused)
			}
			return nil
		},
	}
	files.AddFlags(command)
	files.AddPreviousFlag(command.Flags(), "the earlier version of the files")
	factory.OutputFlag(command.Flags(), &output)
	return command
}

func print(f factory.Factory, output string, findings []v1.Finding) error {
	if output != "" {
		return terminal.Document(f.Streams.Out, output, v1.LintResult{Header: v1.HeaderOf(v1.KindLintResult), Items: findings})
	}
	palette := f.Palette()
	var text strings.Builder
	for _, finding := range findings {
		if finding.Level == v1.LevelError && finding.Object == "" {
			continue // The error of the command names the files that cannot be read.
		}
		paint := palette.Bad
		if finding.Level == v1.LevelWarning {
			paint = palette.Warn
		}
		text.WriteString(paint(finding.Level) + ": " + lint.Text(finding) + "\n")
	}
	if len(findings) == 0 {
		text.WriteString(palette.Good("No problems found.") + "\n")
	}
	_, err := fmt.Fprint(f.Streams.Out, text.String())
	return err
}
