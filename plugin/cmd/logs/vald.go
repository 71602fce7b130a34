package logs

import (
	"context"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/live/release"
)

func (o *options) runVald(ctx context.Context, name release.Name) error {
	vald, err := release.Find(ctx, o.factory, name, release.Place{Flag: "context"})
	if err != nil {
		return err
	}
	var workloads []string
	if of := vald.Values(); o.component != "" {
		one, err := findComponent([]chart.Component{
			{Name: "agent", Workload: of.Agents().Name},
			{Name: "gateway", Workload: of.Gateway().Name},
			{Name: "discoverer", Workload: of.Text("discoverer.name", "vald-discoverer")},
			{Name: "indexer", Workload: of.Text("manager.index.name", "vald-manager-index")},
		}, o.component)
		if err != nil {
			return err
		}
		workloads = []string{one.Workload}
	}
	pods, err := vald.Pods(ctx, workloads...)
	if err != nil {
		return err
	}
	if len(pods) == 0 {
		return exit.Errorf(exit.Unhealthy, "%s has no such Pod at the moment. To see why: %s", name, vald.Status())
	}
	return o.print(ctx, vald.Client, pods)
}
