package volume

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// users by PVC: Chromas, Objects of provider-kubernetes, and running Pods.
type users map[string][]string

func (u users) of(namespace, pvc string) []string {
	return slices.Sorted(slices.Values(u[namespace+"/"+pvc]))
}

func (u users) add(namespace, pvc, user string) {
	u[namespace+"/"+pvc] = append(u[namespace+"/"+pvc], user)
}

// usersIn a namespace; an empty one means all. The notes say what could not be read.
func usersIn(ctx context.Context, client *cluster.Client, namespace string) (out users, notes []string, err error) {
	out = users{}
	chromas, err := client.List(ctx, cluster.Chroma(), namespace, "")
	if err != nil {
		return nil, nil, err
	}
	for _, object := range chromas {
		if live.Text(object, "spec", "mode") != string(chroma.ModeDistributed) {
			out.add(object.GetNamespace(), chroma.PVCName(object.GetName()), "Chroma "+object.GetName())
		}
	}
	pods, err := client.List(ctx, cluster.Pod(), namespace, "")
	if err != nil {
		return nil, nil, err
	}
	for _, pod := range pods {
		out.addPod(pod)
	}
	// An Object in another namespace can manage the PVC too.
	objects, err := client.List(ctx, cluster.Object(), "", "")
	if apierrors.IsForbidden(err) && namespace != "" {
		notes = append(notes, fmt.Sprintf("cannot tell whether Objects of other namespaces use a PVC: %v", err))
		objects, err = client.List(ctx, cluster.Object(), namespace, "")
	}
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, nil, err
	}
	for _, object := range objects {
		out.addObject(object)
	}
	return out, notes, nil
}

func (u users) addPod(pod *unstructured.Unstructured) {
	if phase := live.Text(pod, "status", "phase"); phase == "Succeeded" || phase == "Failed" {
		return
	}
	for volume := range untyped.Items(pod, "spec", "volumes") {
		if pvc, found, _ := unstructured.NestedString(volume, "persistentVolumeClaim", "claimName"); found {
			u.add(pod.GetNamespace(), pvc, "Pod "+pod.GetName())
		}
	}
}

func (u users) addObject(object *unstructured.Unstructured) {
	managed := protocol.Manifest(object)
	if managed.GetKind() != cluster.PersistentVolumeClaim().Kind {
		return
	}
	namespace, user := cmp.Or(managed.GetNamespace(), object.GetNamespace()), object.GetName()
	if namespace != object.GetNamespace() {
		user = object.GetNamespace() + "/" + user
	}
	u.add(namespace, managed.GetName(), "Object "+user)
}
