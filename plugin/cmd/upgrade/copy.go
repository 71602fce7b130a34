package upgrade

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/settings"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/preview"
)

// copied objects of a Chroma in a simulated cluster, after everything has settled.
func copied(ctx context.Context, client *cluster.Client, v *live.View, now time.Time) (*preview.Simulation, error) {
	with, err := settings.Parse(v.Input(), settings.Environment{})
	if err != nil {
		return nil, err
	}
	run, err := preview.New(preview.Setting{
		Claims: v.XR != v.Object, Inputs: map[schema.GroupVersionKind]map[string]any{v.XR.GroupVersionKind(): v.Input()}, Start: now.UTC(),
	})
	if err != nil {
		return nil, err
	}
	objects := []*unstructured.Unstructured{
		preview.ProviderConfig(v.Namespace(), with.PVCs.ProviderConfig),
		// The Objects of the cluster refer to this one.
		preview.ProviderConfig("", settings.ProviderConfig{Kind: "ClusterProviderConfig", Name: manifests.Name}),
	}
	for _, object := range preview.Prerequisites(v.Object) {
		// Classes and Secrets come from the real cluster. One that is missing there is missing here too.
		if kind := object.GroupVersionKind(); kind.Kind != "Namespace" {
			found, err := client.Find(ctx, kind, object.GetNamespace(), object.GetName())
			if err == nil && found == nil {
				continue
			}
			if err == nil {
				object = found
			}
		}
		objects = append(objects, object)
	}
	if node := live.Text(v.Pod, "spec", "nodeName"); node != "" {
		objects = append(objects, preview.Node(node))
	}
	run.Faults, err = faultsOf(run.Faults, v.Pod)
	if err != nil {
		return nil, err
	}
	if err := run.Place(objects...); err != nil {
		return nil, err
	}
	if err := run.Place(v.Objects()...); err != nil {
		return nil, err
	}
	err = run.Run()
	run.Steps = nil
	return run, err
}
