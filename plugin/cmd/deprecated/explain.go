package deprecated

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/cmd/explain"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/status"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// The kinds of objects in an explanation.
const (
	ofSingleNode  = chroma.Kind + ", single-node"
	ofDistributed = chroma.Kind + ", distributed"
)

// newExplain is explain with the old names of reasons, and with --output.
func newExplain(f factory.Factory) *cobra.Command {
	current := renamer(f)
	command := explain.NewWith(f, current)
	withOutput(command, "For the conditions and fixes of an object, use: kubectl chroma status NAME -o json", func(ctx context.Context, args []string, format string) error {
		items, err := explanations(ctx, f, current(args[0]), current)
		if err != nil {
			return err
		}
		return terminal.Document(f.Streams.Out, format, v1.ExplanationList{Header: v1.HeaderOf(v1.KindExplanationList), Items: items})
	})
	return command
}

// explanations of a reason, or of the conditions of an object. Only reasons begin with a capital letter.
func explanations(ctx context.Context, f factory.Factory, argument string, current func(string) string) ([]v1.Explanation, error) {
	if argument != "" && argument[0] >= 'A' && argument[0] <= 'Z' {
		found := explanationsOf(argument)
		if len(found) == 0 {
			return nil, exit.Errorf(exit.Usage, "unknown reason %q", argument)
		}
		return found, nil
	}
	of, err := target.Parse(argument)
	if err != nil {
		return nil, err
	}
	client, namespace, err := f.ClientAndNamespace()
	if err != nil {
		return nil, err
	}
	object, err := client.Get(ctx, of.Kind, namespace, of.Name)
	if err != nil {
		return nil, err
	}
	kind := ofSingleNode
	switch {
	case object.GetKind() == vald.Kind:
		kind = vald.Kind
	case live.Text(object, "spec", "mode") == string(chroma.ModeDistributed):
		kind = ofDistributed
	}
	var out []v1.Explanation
	for _, condition := range live.Conditions(object) {
		for _, one := range explanationsOf(current(condition.Reason)) {
			one.Of, one.Condition, one.Message = []string{kind}, condition.Type, condition.Message
			out = append(out, one)
		}
	}
	if len(out) == 0 {
		return nil, exit.Errorf(exit.Error, "%s has no conditions of the function yet", change.Name(object))
	}
	return out, nil
}

// explanationsOf a reason: one, or none if the reason is unknown.
func explanationsOf(reason string) []v1.Explanation {
	for _, entry := range finding.Table() {
		if !strings.EqualFold(string(entry.Reason), reason) {
			continue
		}
		entry = entry.InGeneral()
		out := v1.Explanation{Reason: string(entry.Reason), Of: kindsWith(entry.Reason), Meaning: strings.TrimSpace(entry.Message + " " + entry.Background)}
		for _, condition := range entry.Conditions {
			out.Conditions = append(out.Conditions, string(condition))
		}
		var fixes []string
		for _, step := range status.StepsOf(entry.Fixes) {
			fixes = append(fixes, step.String())
		}
		out.Remedy = cmp.Or(strings.Join(fixes, "\n"), "Nothing needs to be done.")
		return []v1.Explanation{out}
	}
	return nil
}

// kindsWith a reason, by the table that has it. The reasons about Crossplane and the definitions are for all kinds.
func kindsWith(reason finding.Reason) []string {
	in := func(tables ...[]finding.Entry) bool {
		return slices.ContainsFunc(slices.Concat(tables...), func(entry finding.Entry) bool { return entry.Reason == reason })
	}
	switch {
	case in(finding.SingleNode(), finding.Volume(), finding.Gateway(), finding.Data()):
		return []string{ofSingleNode}
	case in(finding.Distributed()):
		return []string{ofDistributed}
	case in(finding.Vald()):
		return []string{vald.Kind}
	}
	return []string{ofSingleNode, ofDistributed, vald.Kind}
}
