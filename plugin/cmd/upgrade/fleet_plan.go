package upgrade

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// runFleet previews the upgrade of each selected Chroma.
func (o *planOptions) runFleet(ctx context.Context) error {
	if o.trace {
		return exit.Errorf(exit.Usage, "--trace needs a name. For the steps of many Chromas, use --output json")
	}
	if err := o.selection.Validate(); err != nil {
		return err
	}
	client, namespace, err := o.factory.ClientAndNamespace()
	if err != nil {
		return err
	}
	selected, err := o.selection.List(ctx, client, namespace)
	if err != nil {
		return err
	}
	if len(selected) == 0 {
		_, _ = fmt.Fprintln(o.factory.Streams.ErrOut, o.selection.NothingFound(namespace))
	}
	objects, notes := singleNodes(selected, "has no plan")
	list := v1.UpgradePlanList{Header: v1.HeaderOf(v1.KindUpgradePlanList), Items: make([]v1.UpgradePlan, len(objects)), Notes: notes}
	errs := make([]error, len(objects))
	forEach(o.factory.Streams.ErrOut, "previewed", len(objects), func(i int) { list.Items[i], errs[i] = o.planOf(ctx, client, objects[i]) })
	if err := o.printFleet(list); err != nil {
		return err
	}
	switch err := errors.Join(errs...); {
	case err != nil:
		return exit.With(exit.Error, err)
	case slices.ContainsFunc(list.Items, neverReady):
		return exit.Silent(exit.Unhealthy)
	case slices.ContainsFunc(list.Items, func(plan v1.UpgradePlan) bool { return plan.Refused != "" }):
		return exit.Silent(exit.Refused)
	}
	return nil
}

func neverReady(plan v1.UpgradePlan) bool {
	return plan.Refused == "" && plan.Replaced && plan.Up == nil
}

// planOf one of several Chromas. It has the error too.
func (o *planOptions) planOf(ctx context.Context, client *cluster.Client, object *unstructured.Unstructured) (v1.UpgradePlan, error) {
	plan := v1.UpgradePlan{
		Header: v1.HeaderOf(v1.KindUpgradePlan), Namespace: object.GetNamespace(), Name: object.GetName(),
		From: live.Text(object, "status", "image"), To: o.image, Steps: []v1.PlanStep{},
	}
	view, err := live.Basis(ctx, client, object, o.factory.Now())
	if err == nil {
		one := planOptions{factory: o.factory, image: imageFor(view, o.image)}
		plan, err = one.simulate(ctx, client, view)
	}
	if err != nil {
		err = fmt.Errorf("cannot preview an upgrade of %s: %w", change.Name(object), err)
		plan.Error = err.Error()
	}
	return plan, err
}
