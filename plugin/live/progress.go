package live

import (
	"context"
	"encoding/json"
	"io"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/report"
)

// The end of a log that is searched for the progress. Other lines can follow it.
const progressLines, progressBytes = 10, 64 << 10

// ReadProgress from the log of the agent's init container that runs now. Without one, or without a line in its log, Progress stays nil.
func (v *View) ReadProgress(ctx context.Context, client *cluster.Client) {
	containers := v.InitContainers()
	working := slices.IndexFunc(containers, func(c corev1.ContainerStatus) bool {
		return c.State.Running != nil && (c.Name == objects.Restore || c.Name == objects.Prepare)
	})
	if working < 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, agentPatience)
	defer cancel()
	body, err := client.Read(ctx, cluster.Log{Pod: v.Pod, Container: containers[working].Name, Tail: progressLines})
	if apierrors.IsForbidden(err) {
		v.note(err)
	}
	if err != nil {
		return
	}
	defer body.Close()
	log, _ := io.ReadAll(io.LimitReader(body, progressBytes)) // A log that breaks off can still have a line.
	v.Progress = report.LastProgress(string(log))
}

// Prepared is what the agent in the Pod has reported before the server's start. Nil: nothing yet.
func (v *View) Prepared() *chroma.VolumeStatus {
	for _, container := range v.InitContainers() {
		status, ended := &chroma.VolumeStatus{}, container.State.Terminated
		if container.Name == objects.Prepare && ended != nil && json.Unmarshal([]byte(ended.Message), status) == nil {
			return status
		}
	}
	return nil
}

// CompactRequest that the agent in the Pod was given. Empty: none.
func (v *View) CompactRequest() string {
	agent := objects.AgentOf(podOf(v.Pod))
	if agent == nil {
		return ""
	}
	told, _ := arguments.Parse[arguments.Prepare](agent.Args) // The agent reports a wrong value itself.
	return told.Compact
}

// InitContainers of the server's Pod.
func (v *View) InitContainers() []corev1.ContainerStatus {
	return podOf(v.Pod).Status.InitContainerStatuses
}
