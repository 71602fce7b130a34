package report

import (
	"context"
	"fmt"
	"io"
	"slices"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/function-chroma/function-chroma/internal/cluster"
)

// A log of a container, as a file of the report.
type log struct {
	cluster.Log
	name    string
	content []byte
	err     error
}

// logs of all containers. A log that breaks off is included too.
func (c *collector) logs(ctx context.Context, pods []*unstructured.Unstructured) []*log {
	var all []*log
	for _, pod := range pods {
		logs, err := logsOf(pod)
		c.note(err)
		all = append(all, logs...)
	}
	var group errgroup.Group
	group.SetLimit(16)
	for _, log := range all {
		group.Go(func() error {
			body, err := c.client.Read(ctx, log.Log)
			if err == nil {
				log.content, err = io.ReadAll(body)
				_ = body.Close()
			}
			log.err = err
			return nil
		})
	}
	_ = group.Wait()
	var out []*log
	for _, log := range all {
		if log.err != nil {
			c.note(fmt.Errorf("cannot read the log of container %s of Pod %s: %w", log.Container, log.Pod.GetName(), log.err))
		}
		if log.err == nil || len(log.content) > 0 {
			out = append(out, log)
		}
	}
	return out
}

// logsOf a Pod. A container that was restarted has a previous log too.
func logsOf(object *unstructured.Unstructured) ([]*log, error) {
	pod := corev1.Pod{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &pod); err != nil {
		return nil, fmt.Errorf("cannot read Pod %s: %w", object.GetName(), err)
	}
	restarted := map[string]bool{}
	for _, state := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
		restarted[state.Name] = state.RestartCount > 0
	}
	containers := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	var out []*log
	for _, container := range containers {
		file := "logs/" + pod.Name
		if len(containers) > 1 {
			file += "." + container.Name
		}
		of := cluster.Log{Pod: object, Container: container.Name, Tail: 5000}
		out = append(out, &log{Log: of, name: file + ".log"})
		if restarted[container.Name] {
			of.Previous = true
			out = append(out, &log{Log: of, name: file + ".previous.log"})
		}
	}
	return out, nil
}
