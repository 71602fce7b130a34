package copying

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/release"
	"github.com/function-chroma/function-chroma/plugin/live/valdprobe"
)

// A vald has only its name until it is found.
type vald struct {
	*release.Vald

	name      release.Name
	addresses arguments.Vald
	// view is that of the Owner, if there is one.
	view *live.View
	// lost says that agents of the source have lost their index.
	lost finding.Finding
	// agentAway says that one of them could not be asked. The engine would wait for it, and it can return empty.
	agentAway bool
}

// parseVald takes an argument like vor/NAME or NAMESPACE/vor/NAME, and ignores others.
func (s *side) parseVald(ctx context.Context, f factory.Factory, argument string) {
	first, rest, _ := strings.Cut(argument, "/")
	namespace := ""
	if strings.Contains(rest, "/") && len(validation.IsDNS1123Label(first)) == 0 {
		namespace, argument = first, rest
		first, rest, _ = strings.Cut(argument, "/")
	}
	name, isVald := release.Parse(argument)
	if !isVald || len(validation.IsDNS1123Subdomain(rest)) > 0 {
		return
	}
	// A Chroma in a namespace called vor keeps its spelling.
	if client, err := f.InContext(s.context).Client(); err == nil && namespace == "" {
		if found, _ := client.Find(ctx, cluster.Chroma(), first, rest); found != nil {
			return
		}
	}
	s.namespace, s.vald = namespace, &vald{name: name}
}

func (o *options) validateValds(flags *pflag.FlagSet) error {
	forChroma := append(slices.Clone(o.choiceFlags), "all-tenants")
	for _, s := range o.sides() {
		switch {
		case s.vald == nil:
			return exit.Errorf(exit.Usage, "copy takes two Chromas or two Valds. "+
				"Give the %s as vor/NAME or NAMESPACE/vor/NAME too", s.role)
		case o.asJob && s.context != "":
			return exit.Errorf(exit.Usage, "--job cannot use --%s, because a Job reaches only the agents of its own "+
				"cluster. Choose that cluster with --context, or omit --job", s.flag(flagContext))
		}
		forChroma = append(forChroma,
			s.flag(flagTokenFile), s.flag(flagTokenSecret), s.flag(flagCAFile), s.flag(flagCASecret))
	}
	if i := slices.IndexFunc(forChroma, flags.Changed); i >= 0 {
		return exit.Errorf(exit.Usage, "--%s is only for Chroma. Omit it for a Vald", forChroma[i])
	}
	return nil
}

func (o *options) runValds(ctx context.Context) error {
	for _, s := range o.sides() {
		if err := s.findVald(ctx, o.Factory); err != nil {
			return err
		}
	}
	if o.source.vald.Release.GetUID() == o.target.vald.Release.GetUID() {
		return exit.Errorf(exit.Refused, "the source and the target are the same Vald. "+
			"Name another one, or choose its cluster with --source-context or --target-context")
	}
	if err := o.source.vald.findLoss(ctx, o.asJob); err != nil {
		return err
	}
	if lost := o.source.vald.lost; !lost.None() && o.deleteSurplus {
		return exit.Errorf(exit.Refused, "--delete could remove the last copy of vectors that the source has lost. "+
			"Omit it, or repair the source. %s", o.source.vald.lossMessage())
	}
	if err := o.target.refuseOtherIndex(ctx, o.Streams.ErrOut); err != nil {
		return err
	}
	if o.asJob {
		return o.inCluster(ctx)
	}
	say := o.sayer()
	source, err := o.source.openVald(ctx, say)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := o.target.openVald(ctx, say)
	if err != nil {
		return err
	}
	defer target.Close()
	from, to := valdstore.Sides(source, target)
	return o.transfer(ctx, from, to, say)
}

func (s *side) findVald(ctx context.Context, f factory.Factory) (err error) {
	v, at := s.vald, release.Place{Namespace: s.namespace, Context: s.context, Flag: s.flag(flagContext)}
	if v.Vald, err = release.Find(ctx, f, v.name, at); err != nil {
		return fmt.Errorf("cannot find the %s: %w", s.role, err)
	}
	s.namespace = v.Release.GetNamespace()
	if v.Owner != nil && live.RestoreOf(v.Owner).LacksData() {
		return s.unrestored(v.Status())
	}
	if v.addresses, err = v.Addresses(ctx); err != nil {
		return fmt.Errorf("cannot reach the %s %s: %w", s.role, s, err)
	}
	if v.Owner != nil {
		v.view, err = live.Basis(ctx, v.Client, v.Owner, f.Now())
	}
	return err
}

// probe asks the agents as status does.
func (v *vald) probe(ctx context.Context) (running *valdprobe.Vald, _ []valdprobe.Agent, err error) {
	running = &valdprobe.Vald{Values: v.Values()}
	if running.Pods, err = v.Pods(ctx); err != nil {
		return nil, nil, err
	}
	return running, running.Agents(ctx, v.Client), nil
}

func (s *side) refuseOtherIndex(ctx context.Context, warnings io.Writer) error {
	running, agents, err := s.vald.probe(ctx)
	if err != nil {
		return err
	}
	return running.RefuseOtherIndex(warnings, agents, fmt.Sprintf("the %s %s", s.role, s))
}

// findLoss is needed because, to the engine, an agent without its index is just empty.
func (v *vald) findLoss(ctx context.Context, forJob bool) error {
	running, agents, err := v.probe(ctx)
	if err != nil {
		return err
	}
	fails := func(agent valdprobe.Agent) bool { // A Job also works where the plugin can forward no port.
		return errors.Is(agent.Err, valdprobe.ErrNotReady) || agent.Err != nil && !forJob
	}
	v.agentAway = len(agents) < len(v.addresses.Agents) || slices.ContainsFunc(agents, fails)
	if v.view != nil {
		v.lost = v.view.LostIndex(ctx, v.Client, running, agents)
		return nil
	}
	// The owner is elsewhere, or there is none. The other signs of a restart work without the PVCs.
	pvcs, _ := v.Client.List(ctx, cluster.PersistentVolumeClaim(), v.Release.GetNamespace(),
		values.LabelApp+"="+v.Values().Agents().Name)
	v.lost = running.LostIndex(ctx, v.Client, agents, valdprobe.Past{Annotations: v.Release.GetAnnotations(), PVCs: pvcs})
	return nil
}

// suspicion of a source after findLoss.
func (v *vald) suspicion() transfer.Suspicion {
	switch {
	case !v.lost.None():
		return transfer.Suspicion{Cause: "an agent has restarted without its index"}
	case v.agentAway:
		return transfer.Suspicion{Cause: "an agent did not answer at the start of the copy"}
	}
	return transfer.Suspicion{}
}

// lossMessage says how to repair or accept the loss.
func (v *vald) lossMessage() string {
	if v.view != nil {
		return v.lost.Message()
	}
	return fmt.Sprintf("%s To accept that, in its cluster: kubectl annotate valdrelease %s -n %s --overwrite %s=%s",
		v.lost.Text(), v.Release.GetName(), v.Release.GetNamespace(), valdv1.AnnotationLossHandled, v.lost.Facts["lost-at"])
}

// openVald says once for each server that the copy waits for it.
func (s *side) openVald(ctx context.Context, say func(string)) (*valdstore.Store, error) {
	if err := s.tryVald(ctx); err != nil {
		return nil, fmt.Errorf("cannot reach the %s %s: %w", s.role, s, err)
	}
	store, err := valdstore.Open(s.vald.addresses)
	if err != nil {
		return nil, err
	}
	var away sync.Map
	store.Through(func(ctx context.Context, address string) (net.Conn, error) {
		connection, err := s.vald.Dial(ctx, address)
		if err == nil {
			away.Delete(address)
		} else if _, wasAway := away.Swap(address, true); !wasAway && ctx.Err() == nil {
			say(fmt.Sprintf("waiting for the %s: %v", s.role, err))
		}
		return connection, err
	}, s.vald.LookupAgents)
	return store, nil
}

// tryVald fails at once where the engine would try for minutes. A target needs all servers, and a source one agent.
func (s *side) tryVald(ctx context.Context) error {
	needed := append([]string{s.vald.addresses.Gateway}, s.vald.addresses.Agents...)
	if s.role == roleSource {
		agents, err := s.vald.ReadyPods(ctx, s.vald.Values().Agents())
		if err != nil {
			return err
		}
		needed = []string{agents[0].GetName()}
	}
	for _, address := range needed {
		connection, err := s.vald.Dial(ctx, address)
		if err != nil {
			return err
		}
		_ = connection.Close()
	}
	return nil
}

// valdJob needs no Secret, so it also reaches other namespaces.
func (o *options) valdJob(ctx context.Context, t *job.Transfer, command *arguments.Copy) (err error) {
	var views []*live.View
	for _, s := range o.sides() {
		if s.namespace != t.Namespace {
			continue
		}
		t.Nodes.NodeSelector, t.Nodes.Tolerations = s.vald.Values().GatewayNodes()
		if view := s.vald.view; view != nil {
			views, t.Name = append(views, view), chroma.CronJobName(view.Name(), "-copy")
			t.Labels = workload.ValdLabels(view.Name(), chroma.ComponentTransfer)
		}
	}
	if t.Agent, err = job.FindAgent(ctx, o.Cluster, o.agentImage, views...); err != nil {
		return err
	}
	from, to := o.source.vald.addresses, o.target.vald.addresses
	command.SourceVald, command.TargetVald = from, to
	first := func(agents []string) []string { return agents[:min(1, len(agents))] }
	t.WarnOfPolicies(ctx, o.Cluster, o.Streams.ErrOut,
		slices.Concat(first(from.Agents), first(to.Agents), []string{to.Gateway})...)
	return nil
}

// judgeValds adds what only the plugin knows to the result of the engine.
func (o *options) judgeValds(report transfer.Report, failure error) error {
	if report.Refused() {
		return exit.Errorf(exit.Refused, "the target cannot hold the vectors, so nothing was written")
	}
	for i := range report.Collections {
		warnings := &report.Collections[i].Warnings
		if !o.target.vald.Values().Volume().Exists() {
			*warnings = append(*warnings, "The agents of the target have no volumes, so a restart loses the vectors.")
		}
	}
	if !o.source.vald.lost.None() {
		return errors.Join(failure,
			exit.Errorf(exit.Unhealthy, "the source may lack vectors. %s", o.source.vald.lossMessage()))
	}
	return failure
}
