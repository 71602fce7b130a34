package deprecated

import (
	"github.com/spf13/cobra"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/cmd/report"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// newReport with the files that status.yaml and version.txt replace.
func newReport(f factory.Factory) *cobra.Command {
	return report.NewWith(f, func(v *live.View) map[string]any {
		return map[string]any{
			"events.yaml":  v1.EventList{Header: v1.HeaderOf(v1.KindEventList), Items: v.Events},
			"version.yaml": clientVersion(),
		}
	})
}
