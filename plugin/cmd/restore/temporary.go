package restore

import (
	"context"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/replace"
)

// longestLife of a temporary Chroma whose command was killed.
const longestLife = 12 * time.Hour

// A temporary Chroma has a copy of all data, so it must not outlive its command.
type temporary struct {
	*change.Options

	namespace, name string
}

// limitLife gives the Chroma an owner that Kubernetes deletes by itself: a Job without Pods, which ends at its deadline.
func (t temporary) limitLife(ctx context.Context, beside *live.View, object *unstructured.Unstructured) {
	timer, err := t.createTimer(ctx, beside)
	if err != nil {
		fmt.Fprintf(t.Streams.ErrOut, "note: if this command is killed, the temporary Chroma stays: %v\nTo delete it then: %s\n", err, t.deleteCommand())
		return
	}
	object.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: timer.GetAPIVersion(), Kind: timer.GetKind(), Name: timer.GetName(), UID: timer.GetUID()}})
}

func (t temporary) createTimer(ctx context.Context, beside *live.View) (_ *unstructured.Unstructured, err error) {
	pod := job.NewTransfer("never")
	pod.Namespace, pod.Labels = t.namespace, map[string]string{chroma.LabelTemporary: chroma.AnnotationTrue}
	if pod.Agent, err = job.FindAgent(ctx, t.Cluster, "", beside); err != nil {
		return nil, err
	}
	timer := pod.Object(&arguments.Report{}, t.Now())
	timer.SetName(t.name)
	maps.Copy(untyped.At[map[string]any](timer, "spec"),
		map[string]any{"parallelism": int64(0), "activeDeadlineSeconds": int64(longestLife.Seconds()), "ttlSecondsAfterFinished": int64(0)})
	if err := t.Cluster.Create(ctx, timer, false); err != nil {
		return nil, err
	}
	return t.Cluster.Get(ctx, cluster.Job(), t.namespace, t.name)
}

func (t temporary) deleteCommand() string {
	return fmt.Sprintf("kubectl delete -n %s --ignore-not-found chroma/%s job/%[2]s pvc/%s", t.namespace, t.name, chroma.PVCName(t.name))
}

// remove the Chroma with its PVC and its timer, if they exist. It leaves a user's own objects of these names alone.
func (t temporary) remove(ctx context.Context) error {
	object, err := t.own(ctx, cluster.Chroma())
	if object != nil {
		err = t.removeChroma(ctx, object)
	}
	if timer, _ := t.own(ctx, cluster.Job()); timer != nil && err == nil { // A user who cannot read Jobs has created none.
		err = t.discard(ctx, timer)
	}
	if err != nil {
		return fmt.Errorf("cannot delete the temporary Chroma: %w\nTo delete it: %s", err, t.deleteCommand())
	}
	return nil
}

func (t temporary) own(ctx context.Context, kind schema.GroupVersionKind) (*unstructured.Unstructured, error) {
	object, err := t.Cluster.Find(ctx, kind, t.namespace, t.name)
	if object == nil || object.GetLabels()[chroma.LabelTemporary] == "" {
		return nil, err
	}
	return object, nil
}

// removeChroma deletes the PVC itself, because a new PVC gets its owner only after some seconds.
func (t temporary) removeChroma(ctx context.Context, object *unstructured.Unstructured) error {
	pvc, _ := t.Cluster.Find(ctx, cluster.PersistentVolumeClaim(), t.namespace, chroma.PVCName(t.name)) // The same read follows below.
	volume, _ := replace.VolumeOf(ctx, t.Cluster, pvc)                                                  // It is only for advice.
	if err := t.discard(ctx, object); err != nil {
		return err
	}
	pvc, err := t.Cluster.Find(ctx, cluster.PersistentVolumeClaim(), t.namespace, chroma.PVCName(t.name))
	if pvc != nil {
		err = t.discard(ctx, pvc)
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(t.Streams.ErrOut, "The temporary Chroma %s and its PVC are deleted.\n", t.name)
	if live.Text(volume.PV, "spec", "persistentVolumeReclaimPolicy") == string(corev1.PersistentVolumeReclaimRetain) {
		fmt.Fprintf(t.Streams.ErrOut, "note: PersistentVolume %s has the policy Retain, so it keeps a copy of all data until you delete its disk\n",
			volume.PV.GetName())
	}
	return nil
}

// discard an object, and wait until it is gone.
func (t temporary) discard(ctx context.Context, object *unstructured.Unstructured) error {
	if err := t.Cluster.Delete(ctx, object, false); err != nil && !apierrors.IsNotFound(err) {
		return err
	}
	return t.Wait(ctx, t.Timeout, "the deletion of "+change.Name(object), func(ctx context.Context) (bool, error) {
		now, err := t.Cluster.Find(ctx, object.GroupVersionKind(), t.namespace, object.GetName())
		return err == nil && (now == nil || now.GetUID() != object.GetUID()), err
	})
}
