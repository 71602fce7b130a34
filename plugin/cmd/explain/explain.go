// Package explain is kubectl chroma explain: what a reason means, and how to fix it.
package explain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/status"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// New command.
func New(f factory.Factory) *cobra.Command {
	return &cobra.Command{
		Use:   "explain REASON | CONDITION | ALERT | NAME | vor/NAME",
		Short: "Explain a problem, a reason or an alert, and how to fix it",
		Long: `Explain a reason of a condition or an event, or an alert, and how to fix it. A reason also has the rare limits of our guarantees.
If you name a condition type, the command lists its reasons. If you name an object, it explains all conditions of the object.
For an HTTP status or a field, it says what it means, and where to read more. Only the name of an object needs a connection to the cluster.`,
		Example: `  # A reason
  kubectl chroma explain DowngradeChangesFormat

  # The type of a condition
  kubectl chroma explain UpgradeBlocked

  # An alert
  kubectl chroma explain ChromaBackupOverdue

  # The HTTP status that a client gets, or a field
  kubectl chroma explain 503
  kubectl chroma explain spec.backup

  # All conditions of a Chroma
  kubectl chroma explain demo`,
		Args: factory.Arguments(1, 1, "a reason or a name"),
		RunE: func(command *cobra.Command, args []string) error {
			found, err := find(command.Context(), f, args[0])
			if err != nil {
				return err
			}
			return print(f, found)
		},
		ValidArgsFunction: func(_ *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return names(func(name string) bool { return strings.HasPrefix(name, typed) }), cobra.ShellCompDirectiveNoFileComp
		},
	}
}

// An explanation of a reason, or of a condition type.
type explanation struct {
	reason string
	// conditions that can have the reason.
	conditions []string
	meaning    string
	nextSteps  []v1.NextStep
	// condition is the explained type, or the one of an object that has the reason and the message.
	condition, message string
	// isPlain says that the message is only the first sentence of the meaning.
	isPlain bool
	// holds says that the condition of an object is True.
	holds bool
	// reasons that the explained condition type can have.
	reasons []string
	// topic is the explained status code or field.
	topic string
}

// names of reasons and of condition types that match.
func names(match func(string) bool) []string {
	var all []string
	for _, entry := range slices.Concat(finding.Table(), others()) {
		all = append(all, string(entry.Reason))
	}
	for _, condition := range finding.Conditions() {
		all = append(all, string(condition.Type))
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(name string) bool { return !match(name) })
}

// find the explanations for an argument. Reasons begin with a capital letter, names of objects never do. A reason in lower case, a
// status code or a field is found if no object has the name.
func find(ctx context.Context, f factory.Factory, argument string) ([]explanation, error) {
	if argument == "" {
		return nil, exit.Errorf(exit.Usage, "name a reason or a Chroma")
	}
	found := names(func(name string) bool { return strings.EqualFold(name, argument) })
	if first := argument[0]; first >= 'A' && first <= 'Z' {
		if len(found) == 0 {
			const alike = 4
			near := names(func(name string) bool { return strings.HasPrefix(name, argument[:min(alike, len(argument))]) })
			return nil, exit.Errorf(exit.Usage, "unknown reason, condition or alert %q. Similar ones: %s", argument, cmp.Or(strings.Join(near, ", "), "none"))
		}
		return explainName(found[0]), nil
	}
	view, err := read(ctx, f, argument)
	switch {
	case err == nil:
		return conditionsOf(view)
	case len(found) > 0:
		return explainName(found[0]), nil
	}
	if topic, unknown := explainTopic(argument); len(topic) > 0 || unknown != nil {
		return topic, unknown
	}
	if errors.Is(err, factory.ErrNoKubeconfig) {
		return nil, fmt.Errorf("%w\n%q is no reason, condition or alert, so it counts as the name of an object. For a symptom, read %s",
			err, argument, troubleshooting)
	}
	return nil, err
}

// read the object that an argument names.
func read(ctx context.Context, f factory.Factory, argument string) (*live.View, error) {
	of, err := target.Parse(argument)
	if err != nil {
		return nil, err
	}
	client, namespace, err := f.ClientAndNamespace()
	if err != nil {
		return nil, err
	}
	view, err := live.Glance(ctx, client, of.Kind, namespace, of.Name, f.Now())
	if err == nil {
		view.ReadVolume(ctx, client) // Only the agent may know of a fault.
	}
	return view, err
}

// explainName of a reason, of a condition type, or of both: Completed is both.
func explainName(name string) []explanation {
	var out []explanation
	for _, entry := range slices.Concat(finding.Table(), others()) {
		if string(entry.Reason) == name {
			entry = entry.InGeneral()
			one := explanation{reason: name, meaning: strings.TrimSpace(entry.Message + " " + entry.Background), nextSteps: status.StepsOf(entry.Fixes)}
			one.nextSteps = append(one.nextSteps, sizingSteps(name)...)
			for _, condition := range entry.Conditions {
				one.conditions = append(one.conditions, string(condition))
			}
			out = append(out, one)
		}
	}
	kind := finding.ConditionType(name)
	if kind.Meaning() == "" {
		return out
	}
	one := explanation{condition: name, meaning: kind.Meaning()}
	for _, entry := range finding.Table() {
		if slices.Contains(entry.Conditions, kind) {
			one.reasons = append(one.reasons, string(entry.Reason))
		}
	}
	if len(one.reasons) > 0 {
		one.nextSteps = []v1.NextStep{{Why: "To explain a reason", Command: "kubectl chroma explain REASON"}}
	}
	return append(out, one)
}

// conditionsOf an object, explained, with the fixes for this object. A condition that is good needs no fix.
func conditionsOf(view *live.View) ([]explanation, error) {
	var out []explanation
	conditions, _ := view.WithFault(live.Conditions(view.Object))
	for _, condition := range status.WorstFirst(view, conditions) {
		// Two conditions with the same message have the same finding, and only the function's own answer has it as data.
		if answer := view.Answer.Condition(condition.Type); answer.Reason == condition.Reason && answer.Message == condition.Message {
			condition = answer
		}
		entry := finding.Lookup(status.FindingOf(view, condition).Reason) // A phase of Vald has a more exact reason there.
		if entry.Message == "" {
			continue
		}
		one := explanation{
			reason: string(entry.Reason), condition: condition.Type, message: condition.Message, meaning: entry.Background, holds: condition.Status == "True",
		}
		if entry.Level != finding.Good {
			var parts finding.Parts
			parts, one.nextSteps = status.Describe(view, condition)
			one.message = parts.Text
		}
		// Other facts than those of every object are in the message of the condition.
		if plain := status.FindingOf(view, v1.Condition{Reason: one.reason}); plain.HasFacts() {
			one.meaning, one.isPlain = strings.TrimSpace(plain.Text()+" "+one.meaning), condition.Message == plain.Text()
		}
		out = grouped(out, one)
	}
	if len(out) == 0 {
		return nil, exit.Errorf(exit.Error, "%s %s has no conditions of the function yet. To see what Crossplane says: kubectl describe %[3]s %[2]s -n %[4]s",
			view.Object.GetKind(), view.Name(), strings.ToLower(view.Object.GetKind()), view.Namespace())
	}
	return out, nil
}

// grouped adds an explanation after the last one with its reason, so that the reason is explained once.
func grouped(all []explanation, one explanation) []explanation {
	for i, other := range slices.Backward(all) {
		if other.reason == one.reason {
			return slices.Insert(all, i+1, one)
		}
	}
	return append(all, one)
}

func print(f factory.Factory, found []explanation) error {
	limits, err := Limits()
	if err != nil {
		return err
	}
	palette, text := f.Palette(), ""
	isGood := func(one explanation) bool { return finding.Lookup(finding.Reason(one.reason)).Level == finding.Good }
	isWell := slices.ContainsFunc(found, func(one explanation) bool { return one.holds && one.condition == string(finding.ServerReady) }) &&
		!slices.ContainsFunc(found, func(one explanation) bool { return !isGood(one) })
	if isWell {
		text = "Nothing is wrong.\n"
	}
	var good []string
	found = slices.DeleteFunc(found, func(one explanation) bool {
		if !isGood(one) || !one.isPlain && !(isWell && one.holds) {
			return false
		}
		if !slices.Contains(good, one.reason) {
			good = append(good, one.reason)
		}
		return true
	})
	for i, one := range found {
		// A reason that several conditions have is explained once.
		if i == 0 || found[i-1].reason != one.reason {
			if text != "" {
				text += "\n"
			}
			text += palette.Strong(cmp.Or(one.reason, one.condition, one.topic)) + "\n" + palette.Fields("Conditions", strings.Join(one.conditions, ", "))
		}
		if one.message != "" && !one.isPlain {
			text += palette.Fields("Now", one.condition+": "+one.message)
		}
		if i+1 < len(found) && found[i+1].reason == one.reason {
			continue
		}
		text += palette.Fields("Meaning", one.meaning, "Reasons", strings.Join(one.reasons, ", "))
		if needsNothing(one) {
			text += palette.Fields("Fix", "Nothing needs to be done.")
		}
		text += palette.Steps(one.nextSteps, terminal.DefaultWidth)
		if one.condition == "" { // The conditions of an object would be lost among the limits.
			text += listOfLimits(palette, limits[finding.Reason(one.reason)])
		}
	}
	if len(good) > 0 {
		text = strings.TrimPrefix(text+"\nGood: "+strings.Join(good, ", ")+"\n", "\n")
	}
	_, err = fmt.Fprint(f.Streams.Out, text)
	return err
}

// needsNothing says whether neither the table nor the message has advice.
func needsNothing(one explanation) bool {
	entry := finding.Lookup(finding.Reason(one.reason))
	hasAdvice := len(one.nextSteps) > 0 || finding.AdvisesCommand.In(one.message)
	return one.reason != "" && !hasAdvice && (entry.Level == finding.Good || len(entry.Fixes) == 0)
}
