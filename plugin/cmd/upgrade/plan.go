package upgrade

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/plugin/preview/trace"
	"github.com/function-chroma/function-chroma/plugin/render"
	"github.com/function-chroma/function-chroma/plugin/rollout"
)

type planOptions struct {
	factory   factory.Factory
	image     string
	output    string
	trace     bool
	selection rollout.Selection
	files     render.Files
}

func newPlan(f factory.Factory) *cobra.Command {
	o := &planOptions{factory: f}
	command := &cobra.Command{
		Use:   "plan ([NAME] --image IMAGE | -f FILE)",
		Short: "Preview an upgrade: its downtime, and how to go back",
		Long: `Preview an upgrade: its downtime, whether requests wait or fail, the new version record, how this change was tested, and
how to go back.

The command copies the objects into a simulated cluster and changes the image there. The real cluster does not change. The
downtime does not include the time to pull the image and migrate the data.

Without a name, the command prints a table of all Chromas of the namespace, or of those that --selector and
--all-namespaces select.

With -f, the command says whether the function would hold the ValdOperatorReleases in the files, and what they would lose.
It compares them with the cluster, and prints the annotation that allows a held change. With --previous, it compares them
with earlier files, and needs no cluster. It exits with 3 if a change is held.`,
		Example: `  kubectl chroma upgrade plan demo --image 1.5.9
  kubectl chroma upgrade plan demo --image 1.5.9 --trace     # each step
  kubectl chroma upgrade plan -A -l tier=test --image 1.5.9  # many Chromas
  kubectl chroma upgrade plan -f vald.yaml                   # a changed Vald`,
		Args: factory.Arguments(0, 1, "at most one name"),
		RunE: func(command *cobra.Command, args []string) error {
			switch has := command.Flags().Changed; {
			case has("filename") && (len(args) > 0 || has("image") || o.trace || o.selection.IsSet()):
				return exit.Errorf(exit.Usage, "-f cannot be used with a name, --image, --trace, --all, --all-namespaces or --selector")
			case has("composition") && !has("previous"):
				return exit.Errorf(exit.Usage, "--composition is for --previous. To compare a new Composition with the cluster, give it to -f")
			case has("filename"):
				return planVald(command.Context(), f, valdOptions{Files: o.files, Offline: has("previous"), Output: o.output})
			case has("previous"), has("recursive"), len(args) == 1 && target.IsVald(args[0]):
				return exit.Errorf(exit.Usage, "name the new manifest of the ValdOperatorRelease: kubectl chroma upgrade plan -f FILE")
			case !has("image"):
				return exit.Errorf(exit.Usage, `required flag(s) "image" not set`)
			case len(args) == 0:
				return o.runFleet(command.Context())
			case o.selection.IsSet():
				return exit.Errorf(exit.Usage, "a name cannot be used with --all, --all-namespaces or --selector")
			}
			return o.run(command.Context(), args[0])
		},
	}
	o.selection.AddFlags(command.Flags(), "preview")
	command.Flags().StringVar(&o.image, "image", "", "the new image, or only its version, like 1.5.10")
	o.files.AddSourceFlags(command.Flags(), "changed ValdOperatorReleases")
	o.files.AddPreviousFlag(command.Flags(), "the earlier version of the files of a Vald")
	command.Flags().BoolVar(&o.trace, "trace", false, "also print each reconciliation")
	factory.OutputFlag(command.Flags(), &o.output)
	return command
}

func (o *planOptions) run(ctx context.Context, argument string) error {
	client, view, err := live.Chroma(ctx, o.factory, argument)
	if err != nil {
		return err
	}
	if view.XR == nil || !view.SingleNode() {
		return exit.Errorf(exit.Usage, "cannot preview an upgrade of %s: it is distributed, or Crossplane has not composed it yet", change.Name(view.Object))
	}
	o.image = change.ImageOf(view, o.image)
	plan, err := o.simulate(ctx, client, view)
	if err != nil {
		return err
	}
	if err := o.print(plan); err != nil {
		return err
	}
	switch {
	case plan.Refused != "":
		return exit.Errorf(exit.Refused, "the function refuses the image: %s", plan.Refused)
	case plan.Replaced && plan.Up == nil:
		return exit.Errorf(exit.Unhealthy, "the server stops %s, and the new server does not become ready", soon(*plan.Down))
	}
	return nil
}

// simulate the upgrade with a copy of the objects.
func (o *planOptions) simulate(ctx context.Context, client *cluster.Client, view *live.View) (v1.UpgradePlan, error) {
	plan := v1.UpgradePlan{
		Header: v1.HeaderOf(v1.KindUpgradePlan), Namespace: view.Namespace(), Name: view.Name(), From: view.Chroma.Status.Image, To: o.image,
		Unchanged: o.image == cmp.Or(view.Chroma.Spec.Image, view.Chroma.Status.DefaultImage), Steps: []v1.PlanStep{}, Notes: view.Notes,
	}
	// The copy has no quotas: their usage depends on all Pods of the namespace.
	decision, err := view.Ask(ctx, client, question{image: o.image}.apply)
	if err != nil {
		return plan, err
	}
	if blocked := decision.Condition(string(finding.UpgradeBlocked)); blocked.Finding.Reason == finding.PodRefused {
		plan.Refused, plan.Message, plan.Runs = blocked.Reason, blocked.Message, plan.From
		return plan, nil
	}
	verdict := change.VerdictIn(decision, view, o.image)
	refusal, notes := judgeSettings(ctx, client, view, verdict)
	plan.Notes = slices.Concat(plan.Notes, notes)
	if !refusal.None() {
		plan.Refused, plan.Message, plan.Runs = string(refusal.Reason), refusal.Text(), plan.From
		return plan, nil
	}
	run, err := copied(ctx, client, view, o.factory.Now())
	if err != nil {
		return plan, fmt.Errorf("cannot copy %s into a simulated cluster: %w", change.Name(view.Object), err)
	}
	if view.Chroma.Spec.Hibernate {
		plan.Notes = append(plan.Notes, "the Chroma is hibernated: the plan shows what happens when you wake it")
	}
	start := run.Now()
	if err := run.Edit(view.Object.GroupVersionKind(), view.Namespace(), view.Name(), cluster.Manager, func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedField(u.Object, o.image, "spec", "image")
		unstructured.RemoveNestedField(u.Object, "spec", "hibernate")
	}); err != nil {
		return plan, fmt.Errorf("cannot change the image in the simulated cluster: %w", err)
	}
	if err := run.Run(); err != nil {
		return plan, err
	}
	return withResult(plan, view, verdict, run, start)
}

// withResult adds what happened in the simulated cluster to a plan.
func withResult(plan v1.UpgradePlan, view *live.View, verdict change.Verdict, run *preview.Simulation, start time.Time) (v1.UpgradePlan, error) {
	plan.Steps = trace.Of(run.Steps, start)
	plan.Down, plan.Up = outage(run.Steps, chroma.PodName(view.Name()), start)
	plan.Replaced = plan.Down != nil
	xr := run.Get(view.XR.GroupVersionKind(), view.XR.GetNamespace(), view.XR.GetName())
	composite := &chroma.Chroma{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(xr.Object, composite); err != nil {
		return plan, fmt.Errorf("cannot read the upgraded %s: %w", change.Name(view.Object), err)
	}
	plan.Runs = composite.Status.Image
	if blocked := live.ConditionOf(xr, string(finding.UpgradeBlocked)); blocked.Status == "True" && !rollout.IsAboutSize(blocked.Reason) {
		plan.Refused, plan.Message = blocked.Reason, blocked.Message
		return plan, nil
	}
	if plan.Up != nil {
		plan.Clients = new(view.ClientsDuring(time.Duration((*plan.Up - *plan.Down) * float64(time.Second))))
	}
	if plan.Replaced && plan.Up == nil {
		plan.Message = live.ConditionOf(xr, string(finding.ServerReady)).Message
	}
	if !plan.Unchanged {
		compare(view, verdict, composite.Status, &plan)
	}
	return plan, nil
}

// compare the images of a plan, with the version record before and after the upgrade.
func compare(view *live.View, verdict change.Verdict, upgraded chroma.ChromaStatus, plan *v1.UpgradePlan) {
	plan.NextSteps = []v1.NextStep{toApply(view, plan.To)}
	if record := ledger.FromStatus(upgraded); record != nil && !record.Empty() {
		plan.Recorded = record.Versions[record.Last].Title()
	}
	plan.Notes = append(plan.Notes, protectionNotes(plan.From, verdict)...)
	if len(verdict.Crossings) == 0 {
		return
	}
	plan.Trial = trialOf(verdict.Crossings[0])
	if plan.Trial == "" && !slices.Contains(verdict.Data.Ahead, verdict.Data.Last) {
		plan.Trial = verdict.Version.Title() + " has already run on this data."
	}
	back, changes := verdict.Back(view.Chroma)
	if !changes {
		return
	}
	plan.WayBack = wayBack(view, back)
	if !back.Allowed && back.Finding().Reason != finding.Downgrade {
		plan.NextSteps = slices.Insert(plan.NextSteps, 0, v1.NextStep{Why: fmt.Sprintf("Back up PVC %s first.", chroma.PVCName(view.Name()))})
	}
}

// outage from the deletion of the server's Pod until the next one is ready, in seconds since the start.
func outage(steps []preview.Step, name string, start time.Time) (down, up *float64) {
	for _, step := range steps {
		at := trace.Seconds(step.At, start)
		if step.Pass != nil {
			for _, write := range step.Pass.Writes {
				if write.Role() == chroma.RolePod && write.Verb == "delete" && down == nil {
					down = &at
				}
			}
			continue
		}
		pod := step.Change.After
		if down != nil && step.Change.Key.GVK == cluster.Pod() && pod != nil && pod.GetName() == name &&
			pod.GetDeletionTimestamp() == nil && live.ConditionOf(pod, "Ready").Status == "True" {
			return down, &at
		}
	}
	return down, nil
}
