package restart

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/words"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/rollout"
)

// pending restarts the Chromas with an outdated agent. Only the cluster has the state, so a later run can continue.
type pending struct {
	*change.Options

	selection rollout.Selection
	// refused is the number of Chromas that keep their old agent.
	refused int64
}

// addPending adds the flag --pending to the command for one Chroma.
func addPending(command *cobra.Command, o *change.Options) {
	p, isSet, flags := &pending{Options: o}, false, command.Flags()
	flags.BoolVar(&isSet, "pending", false, "restart all Chromas of the namespace that have an outdated agent")
	p.selection.AddScopeFlags(flags, "with --pending, restart")
	flags.Lookup("timeout").Usage = "how long to wait for each Chroma, like 10m; 0 means no limit"
	needsName, restartOne := command.Args, command.RunE
	command.Args = func(command *cobra.Command, args []string) error {
		switch {
		case !isSet && (p.selection.AllNamespaces || flags.Changed("selector")):
			return exit.Errorf(exit.Usage, "--all-namespaces and --selector need --pending")
		case !isSet:
			return needsName(command, args)
		case len(args) > 0:
			return exit.Errorf(exit.Usage, "a name cannot be used with --pending")
		case flags.Changed("wait") && !o.Follow:
			return exit.Errorf(exit.Usage, "--wait=false needs a name: with --pending, the command waits for each Chroma")
		}
		return p.selection.ValidateForChange(flags, "restart")
	}
	command.RunE = func(command *cobra.Command, args []string) error {
		if isSet {
			return p.run(command.Context())
		}
		return restartOne(command, args)
	}
}

func (p *pending) sayf(format string, args ...any) {
	_, _ = fmt.Fprintf(p.Streams.ErrOut, format+"\n", args...)
}

func reasonOf(object *unstructured.Unstructured) finding.Reason {
	return finding.Reason(live.ConditionOf(object, string(finding.RestartPending)).Reason)
}

func (p *pending) run(ctx context.Context) error {
	chosen, err := p.choose(ctx)
	if err != nil {
		return err
	}
	if len(chosen) > 0 && !p.Dry() {
		question := fmt.Sprintf("Restart %s, one at a time?", words.Count(int64(len(chosen)), "Chroma"))
		if err := p.Confirm(ctx, question); err != nil {
			return err
		}
	}
	for i, object := range chosen {
		if err := p.restart(ctx, object, fmt.Sprintf("[%d/%d]", i+1, len(chosen))); err != nil {
			return exit.With(exit.CodeOf(err), fmt.Errorf(
				"stopped at %s. Correct the cause before you run the command again: %w", change.Name(object), err))
		}
	}
	if p.refused > 0 {
		return exit.Errorf(exit.Refused, "the restart is refused for %s", words.Count(p.refused, "Chroma"))
	}
	return nil
}

// choose the Chromas that can restart, and say what their clients will notice.
func (p *pending) choose(ctx context.Context) (chosen []*unstructured.Unstructured, err error) {
	client, namespace, err := p.ClientAndNamespace()
	if err != nil {
		return nil, err
	}
	p.Cluster = client
	objects, err := p.selection.List(ctx, client, namespace)
	if err != nil {
		return nil, err
	}
	for _, object := range objects {
		if reasonOf(object) == finding.SettingsOutdated {
			p.sayf("note: %s is distributed. To restart it: kubectl chroma restart %s", change.Name(object), change.Arguments(object))
		}
		if reasonOf(object) != finding.AgentOutdated {
			continue
		}
		v, action, err := p.decide(ctx, object)
		if err != nil {
			return nil, fmt.Errorf("cannot check %s, so nothing was restarted: %w", change.Name(object), err)
		}
		if v != nil {
			p.sayf("%s: %s", change.Name(object), action.Explanation)
			chosen = append(chosen, object)
		}
	}
	switch {
	case len(objects) == 0:
		p.sayf("%s", p.selection.NothingFound(namespace))
	case len(chosen) == 0 && p.refused == 0:
		p.sayf("No Chroma has an outdated agent.")
	}
	return chosen, nil
}

// decide on a listed Chroma as it is now. The view is nil if the Chroma needs no restart, or if that is refused.
func (p *pending) decide(ctx context.Context, listed *unstructured.Unstructured) (*live.View, change.Action, error) {
	object, err := p.Cluster.Find(ctx, cluster.Chroma(), listed.GetNamespace(), listed.GetName())
	if err != nil || object == nil || object.GetUID() != listed.GetUID() || !p.selection.Matches(object) {
		return nil, change.Action{}, err
	}
	v, err := live.Basis(ctx, p.Cluster, object, p.Now())
	if err == nil {
		err = cmp.Or(v.CompositeError(), v.PodError)
	}
	if err != nil || reasonOf(v.Reported()) != finding.AgentOutdated {
		return nil, change.Action{}, err
	}
	_, refusal := rollout.Trouble(v)
	if refusal == "" {
		action, err := change.Restart(ctx, p.Options, v)
		if err == nil || exit.CodeOf(err) != exit.Refused {
			return v, action, err
		}
		refusal = err.Error()
	}
	p.refused++
	p.sayf("%s is not restarted: %s", change.Name(object), refusal)
	return nil, change.Action{}, nil
}

// restart a Chroma. It can have changed during the question, and during the earlier restarts.
func (p *pending) restart(ctx context.Context, listed *unstructured.Unstructured, progress string) error {
	v, action, err := p.decide(ctx, listed)
	if err != nil {
		return err
	}
	if v == nil {
		p.sayf("%s %s is skipped", progress, change.Name(listed))
		return nil
	}
	if err := action.Write(ctx); err != nil || p.Dry() {
		return err
	}
	if err := p.await(ctx, v); err != nil {
		return err
	}
	p.sayf("%s %s runs with the new agent", progress, change.Name(listed))
	return nil
}

// await the server that follows the one of a view.
func (p *pending) await(ctx context.Context, before *live.View) error {
	var check rollout.StabilityCheck
	return p.WatchView(ctx, before, "a server that stays ready", func(_ context.Context, v *live.View) (string, bool, error) {
		if v.PodError != nil {
			return "", false, v.PodError
		}
		if v.Chroma.Spec.Hibernate {
			return "", false, exit.Errorf(exit.Refused, "the Chroma was hibernated, so its new server cannot be checked")
		}
		seen := sight(before, v)
		switch state := check.After(seen, time.Now()); {
		case state == rollout.Failing:
			return "", false, exit.With(exit.Unhealthy, errors.New(seen.Message))
		case seen.State == rollout.Working:
			return "ready, and must stay ready for " + rollout.StableFor.String(), state == rollout.Working, nil
		}
		return "waiting: " + seen.Reason, false, nil
	})
}

// sight the server after a restart. If the new agent does not start, the function starts the server without an agent.
func sight(before, now *live.View) rollout.Observation {
	var annotations map[string]string
	if now.Pod != nil {
		if now.Pod.GetUID() == before.Pod.GetUID() {
			return rollout.Observation{Reason: string(finding.PodTerminating)}
		}
		annotations = now.Pod.GetAnnotations()
	}
	seen := rollout.Sight(now, annotations[chroma.AnnotationWantedImage])
	lostCheck := rollout.IsChecked(before) && rollout.Unchecked(now) != ""
	if seen.State == rollout.Working && (lostCheck || annotations[chroma.AnnotationWantedAgent] == "") {
		seen.State, seen.Reason = rollout.Failing, string(finding.NotChecked)
		seen.Message = cmp.Or(rollout.Unchecked(now), "The new Pod has no agent.")
	}
	return seen
}
