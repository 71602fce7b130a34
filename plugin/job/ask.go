package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
)

// A Job that only answers a question ends after the timeout, and Kubernetes deletes it after the lifetime.
const (
	answerTimeout  = 10 * time.Minute
	answerLifetime = time.Minute
)

// CreateWithin creates a Job that only answers a question, within some time. It gets no retry.
func CreateWithin(
	ctx context.Context, client *cluster.Client, job *unstructured.Unstructured, left time.Duration,
) error {
	spec, _ := job.Object["spec"].(map[string]any)
	spec["backoffLimit"], spec["ttlSecondsAfterFinished"] = int64(0), int64(answerLifetime.Seconds())
	if deadline, found := ctx.Deadline(); found {
		left = min(left, time.Until(deadline))
	}
	spec["activeDeadlineSeconds"] = max(1, int64(math.Ceil(left.Seconds())))
	return client.Create(ctx, job, false)
}

// Ask runs a short Job once, prints nothing, and returns the last line of JSON in its log. Kubernetes stops the Job
// at the deadline of the context and deletes it, so the user needs no permission for that.
func Ask(
	ctx context.Context, client *cluster.Client, job *unstructured.Unstructured, container string,
) (string, error) {
	if err := CreateWithin(ctx, client, job, answerTimeout); err != nil {
		return "", err
	}
	var log strings.Builder
	f := follower{Options: &change.Options{Cluster: client}, job: job, container: container}
	f.Streams.ErrOut = &log
	last := "waiting for the API server"
	err := wait.PollUntilContextCancel(ctx, time.Second/2, true, func(ctx context.Context) (bool, error) {
		state, done, err := f.look(ctx)
		switch {
		case ctx.Err() != nil:
		case err == nil:
			last = state
		case factory.IsTransient(err):
			last = err.Error()
			return f.document != "", nil
		}
		return done || f.document != "", err
	})
	switch {
	case f.document != "":
		return f.document, nil
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return "", exit.Errorf(exit.TimedOut, "Job %s timed out: %s", job.GetName(), last)
	case err != nil:
		return "", fmt.Errorf("cannot follow Job %s: %w", job.GetName(), err)
	}
	cause := cmp.Or(strings.TrimSpace(log.String()), f.end.Message)
	return "", fmt.Errorf("no answer from Job %s: %s", job.GetName(), cause)
}
