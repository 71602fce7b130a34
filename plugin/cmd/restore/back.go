package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// RemovalTime is how long the command tries to delete its temporary Chroma, also after Ctrl-C.
const RemovalTime = 2 * time.Minute

// A Copier copies records between two Chromas of the current namespace, and prints the result. It deletes none.
type Copier func(ctx context.Context, with change.Options, source, target string, choice arguments.Choice, overwrite bool) error

// bringBack restores a time into a temporary Chroma, and copies its records into the running one.
func (o *options) bringBack(ctx context.Context, snapshot string) error {
	if err := cmp.Or(checkSnapshot(snapshot), o.choice.Validate()); err != nil {
		return err
	}
	if target.IsVald(o.into) {
		return exit.Errorf(exit.Usage, "--at does not work for a Vald: %s", noHistory)
	}
	of := o.of
	o.Follow = false // The action itself waits.
	return o.Chroma(ctx, o.into, func(_ context.Context, v *live.View) (change.Action, error) {
		o.of = cmp.Or(of, v.Name())
		return o.decideBringBack(v, snapshot)
	})
}

func (o *options) decideBringBack(into *live.View, snapshot string) (change.Action, error) {
	name := change.Name(into.Object)
	switch server := live.ConditionOf(into.Reported(), "Ready"); {
	case into.SingleNode() && into.Chroma.Spec.Hibernate:
		return change.Action{}, exit.Errorf(exit.Refused, "the server of %s is stopped, and the restore writes to it. To start the server: kubectl chroma wake %s",
			name, change.Arguments(into.Object))
	case server.Status != "True":
		return change.Action{}, exit.Errorf(exit.Refused, "%s is not ready, and the restore writes to it. %s", name, seeStatus(into))
	case into.Chroma.Spec.Backup == nil && o.of == into.Name() && o.secret == "":
		return change.Action{}, exit.Errorf(exit.Refused, "%s has no spec.backup, and a restore needs one. Add it now: the first backup also has the history", name)
	}
	// A run with the same time and the same choice finds what an earlier one has left. Other runs do not disturb it.
	o.name = fmt.Sprintf("%.30s-at-%.8s", into.Name(), protocol.Hash([]any{into.Name(), o.of, snapshot, o.rewind.at, o.choice.Choice}))
	action, gets := change.Action{}, "the records that it lacks"
	if o.overwrite {
		gets = "the records that it lacks or that differ, and the metadata of their collections"
		action.Question = fmt.Sprintf("Overwrite what differs in %s? The later changes of those records and that metadata are lost.", name)
	}
	action.Explanation = fmt.Sprintf("First, the data of %s is restored into the temporary Chroma %s. From there, %s gets %s. "+
		"Its server keeps running.", coverage.Text(o.rewind.at), o.name, name, gets)
	action.Write = func(ctx context.Context) error { return o.viaTemporary(ctx, into, snapshot) }
	return action, nil
}

func (o *options) viaTemporary(ctx context.Context, into *live.View, snapshot string) (err error) {
	result := o.Options
	o.Streams.Out = o.Streams.ErrOut // Only the copy has the result.
	t := temporary{Options: &o.Options, namespace: into.Namespace(), name: o.name}
	if !o.Dry() {
		if err := t.remove(ctx); err != nil {
			return err
		}
	}
	restore, err := o.decide(ctx, snapshot)
	if err != nil {
		return err
	}
	object := restore.Chroma
	asTemporary(object)
	if o.Dry() {
		return restore.Write(ctx)
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), RemovalTime)
		defer cancel()
		err = errors.Join(err, t.remove(ctx))
	}()
	t.limitLife(ctx, into, object)
	if err := restore.Write(ctx); err != nil {
		return err
	}
	if err := restore.Result(status.Follow(ctx, o.Factory, o.Cluster, object, o.Timeout, restore.Failure)); err != nil {
		return err
	}
	return o.copy(ctx, result, o.name, into.Name(), o.choice.Choice, o.overwrite)
}

// asTemporary changes the copy of a Chroma so that only this command can use it, and so that its PVC is deleted with it.
func asTemporary(object *unstructured.Unstructured) {
	object.SetLabels(map[string]string{chroma.LabelTemporary: chroma.AnnotationTrue})
	setField(object, "access", withOwnTokens(nil, "").access)
	setField(object, "pvcDeletionPolicy", new(chroma.PVCDelete))
	unstructured.RemoveNestedField(object.Object, "spec", "gateway")
	unstructured.RemoveNestedField(object.Object, "spec", "telemetry")
}
