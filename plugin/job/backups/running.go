package backups

import (
	"context"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// AwaitRunning waits for the end of a Chroma's running backups, and says whether there were any.
func AwaitRunning(ctx context.Context, o *change.Options, v *live.View) (waited bool, err error) {
	selector := labels.Set(workload.Selector(v.Name(), chroma.ComponentBackup)).String()
	err = o.Watch(ctx, o.Timeout, "the running backup", func(ctx context.Context) (string, bool, error) {
		pods, err := o.Cluster.List(ctx, cluster.Pod(), v.Namespace(), selector)
		running := slices.IndexFunc(pods, isRunning)
		if running < 0 {
			return "", err == nil, err
		}
		waited = true
		return fmt.Sprintf("waiting for a running backup, which can delete older ones. To stop it: "+
			"kubectl delete job -n %s %s", v.Namespace(), pods[running].GetLabels()[batchv1.JobNameLabel]), false, nil
	})
	return waited, err
}

func isRunning(object *unstructured.Unstructured) bool {
	pod := *reconcile.Convert[corev1.Pod](object.Object)
	return protocol.ContainerStatus(pod, chroma.ComponentBackup).State.Running != nil && !nodes.IsMarked(pod)
}
