package status

import (
	"bytes"
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// A Query selects the objects to describe.
type Query struct {
	factory.Factory
	Cluster *cluster.Client
	// Namespace is empty for a list of all namespaces.
	Namespace string
	Target    target.Target
	Detail    Detail
}

// Detail is how much of a status is printed. Problems are printed with each.
type Detail int

const (
	// Brief has what a user looks for each day.
	Brief Detail = iota
	// Headline has only the state.
	Headline
	// Verbose has everything.
	Verbose
)

// Read returns the status of the target.
func (q Query) Read(ctx context.Context) (Model, error) {
	read := live.Glance
	if q.Detail == Verbose {
		read = live.Gather
	}
	view, err := read(ctx, q.Cluster, q.Target.Kind, q.Namespace, q.Target.Name, q.Now())
	if err != nil {
		return Model{}, q.absent(ctx, err)
	}
	view.ReadVolume(ctx, q.Cluster)
	view.ReadProgress(ctx, q.Cluster)
	if needsFrontend(view) {
		view.ReadFrontend(ctx, q.Cluster)
	}
	view.ReadClients(ctx, q.Cluster)
	view.ReadPolicies(ctx, q.Cluster)
	stalled := view.StalledCollections(ctx, q.Cluster)
	model := Of(view)
	model.StalledCollections = stalled
	return withVald(ctx, q.Cluster, view, model), nil
}

// needsFrontend says whether the status of a distributed Chroma has parts that only a frontend shows.
func needsFrontend(v *live.View) bool {
	return v.Distributed() && (v.Chroma.EffectiveAccess() != nil || v.Chroma.Spec.Gateway != nil || len(v.Chroma.Status.StalledCollections) > 0)
}

// absent adds to the error that a ValdOperatorRelease has the name, if one does.
func (q Query) absent(ctx context.Context, err error) error {
	if !apierrors.IsNotFound(err) || q.Target.Kind != cluster.Chroma() {
		return err
	}
	release, failed := q.Cluster.Find(ctx, cluster.ValdOperatorRelease(), q.Namespace, q.Target.Name)
	if failed != nil || release == nil {
		return err
	}
	return fmt.Errorf("%w\nTo see the ValdOperatorRelease of that name: kubectl chroma status vor/%s -n %s", err, q.Target.Name, q.Namespace)
}

// Text returns the status as users read it.
func (q Query) Text(status Model) string {
	printer := newPrinter(terminal.Width(q.Streams.Out), q.Palette(), q.Now(), q.Detail)
	return printer.print(status)
}

// Report prints a view for a bug report, as text with every detail and as YAML.
func Report(view *live.View) (text, document []byte, err error) {
	model := Of(view)
	var programs bytes.Buffer
	if err := terminal.Document(&programs, terminal.YAML, model.Status); err != nil {
		return nil, nil, err
	}
	printer := newPrinter(terminal.DefaultWidth, terminal.Palette{}, view.Now, Verbose)
	return []byte(printer.print(model)), programs.Bytes(), nil
}
