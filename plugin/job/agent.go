package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/settings"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
)

// ImageUsage is the help of the flag with the user's image.
const ImageUsage = "`image` of the agent for a Job (default: that of the function)"

// FindAgent for a Job beside some objects. The user's image can be empty.
//
// The function's image comes before that of a Pod: an upgrade restarts no server, so a Pod can have an agent without the command.
func FindAgent(ctx context.Context, client *cluster.Client, image string, beside ...*live.View) (workload.Agent, error) {
	function, input, unread := functionOf(ctx, client, beside)
	with, err := settings.Parse(input, settings.Environment{})
	if err != nil {
		return workload.Agent{}, fmt.Errorf("cannot read the settings of the function: %w", err)
	}
	agent := workload.Agent{Image: cmp.Or(image, with.Agent.Image), PullSecrets: with.Agent.PullSecrets, Security: with.Security}
	if name := live.Text(function, "status", "currentRevision"); name != "" && agent.Image == "" {
		var revision *unstructured.Unstructured
		revision, unread = client.Find(ctx, cluster.FunctionRevision(), "", name)
		agent.Image = live.Text(revision, "status", "resolvedImage")
	}
	for _, v := range beside {
		for _, pod := range podsOf(v) {
			agent = like(agent, pod, function == nil)
		}
		if v.Distributed() { // It can have no Pod with the agent.
			for _, secret := range v.Chroma.Spec.ImagePullSecrets {
				agent.PullSecrets = append(agent.PullSecrets, secret.Name)
			}
		}
	}
	if agent.Image == "" {
		return workload.Agent{}, errors.Join(unread,
			errors.New("cannot find the image of the agent for the Job. It is the image of the function: name it with --agent-image"))
	}
	return agent, nil
}

// functionOf some objects with its settings, or else the one in the cluster. Nil: it cannot be read.
func functionOf(ctx context.Context, client *cluster.Client, of []*live.View) (function *unstructured.Unstructured, input map[string]any, err error) {
	for _, v := range of {
		if input = v.Input(); v.Machinery.Function != nil {
			return v.Machinery.Function, input, nil
		}
	}
	all, err := client.List(ctx, cluster.Function(), "", "")
	for _, function := range all {
		if pipeline.IsFunction(function.GetName()) {
			installed, err := settings.DecodeInput(function.GetAnnotations()[manifests.AnnotationInput])
			return function, settings.Overlay(installed, input), err
		}
	}
	return nil, input, err
}

// podsOf an object that can have the agent: that of its backups, and that of its server.
func podsOf(v *live.View) []corev1.PodSpec {
	var pods []corev1.PodSpec
	for _, object := range v.Objects() {
		if content, found, _ := unstructured.NestedMap(object.Object, "spec", "jobTemplate", "spec", "template", "spec"); found {
			pods = append(pods, *reconcile.Convert[corev1.PodSpec](content))
		}
	}
	if v.Pod != nil {
		pods = append(pods, *reconcile.Convert[corev1.PodSpec](v.Pod.Object["spec"]))
	}
	return pods
}

// like completes an agent from a Pod, if that has one.
func like(a workload.Agent, pod corev1.PodSpec, takeSecurity bool) workload.Agent {
	containers := slices.Concat(pod.InitContainers, pod.Containers)
	at := slices.IndexFunc(containers, func(c corev1.Container) bool { return slices.Contains(c.Command, workload.AgentProgram) })
	if at < 0 {
		return a
	}
	a.Image = cmp.Or(a.Image, containers[at].Image)
	for _, secret := range pod.ImagePullSecrets {
		a.PullSecrets = append(a.PullSecrets, secret.Name)
	}
	if ids := pod.SecurityContext; takeSecurity && ids != nil {
		a.Security = settings.Security{RunAsUser: ids.RunAsUser, RunAsGroup: ids.RunAsGroup, FSGroup: ids.FSGroup}
	}
	return a
}
