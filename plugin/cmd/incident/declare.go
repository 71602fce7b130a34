package incident

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

type declareOptions struct {
	change.Options
	version string
}

func newDeclare(f factory.Factory) *cobra.Command {
	o := &declareOptions{Factory: f}
	command := o.Command(&cobra.Command{
		Use:   "declare NAME --version VERSION",
		Short: "Declare the highest version that has run on the data",
		Long: `Declare the highest version that has run on the data. This ends the incident.

If in doubt, declare the higher version. If the version is too low, an older server can open data that a newer server has
written. The command refuses a version that is older than the recorded version.`,
		Example: `  # Chroma 1.5.9 is the highest version that has run
  kubectl chroma incident declare demo --version 1.5.9

  # After VecturaDB, name the product too
  kubectl chroma incident declare demo --version vecturadb:1.0.0-preview.3`,
	}, o.decide)
	command.Flags().StringVar(&o.version, "version", "", "the highest version that has run, like 1.5.9 or vecturadb:1.0.0-preview.3")
	_ = command.MarkFlagRequired("version")
	o.AddForceFlag(command.Flags())
	return command
}

func (o *declareOptions) decide(_ context.Context, v *live.View) (change.Action, error) {
	name := change.Name(v.Object)
	if v.Distributed() {
		return change.Action{}, exit.Errorf(exit.Refused, "%s is distributed: its database records the version itself, and there is nothing to declare", name)
	}
	record := ledger.FromStatus(v.Chroma.Status)
	if record == nil || !record.Unknown {
		return change.Action{}, exit.Errorf(exit.Refused, "%s has no open incident: the version of its data is known", name)
	}
	value := o.version + "/" + record.Incident
	if _, err := record.Declare(value); err != nil {
		return change.Action{}, exit.With(exit.Refused, err)
	}
	return o.WithEdit(change.Action{
		Explanation: "If this version is too low, an older server can open data that a newer server has written.",
		Question:    fmt.Sprintf("Declare %s as the highest version that has run on the data of %s (incident %s)?", o.version, name, record.Incident),
		Chroma:      v.Object,
	}, change.AnnotationEdit(v.Object, map[string]any{chroma.AnnotationDeclaredDataVersion: value})), nil
}
