package valdprobe

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
)

// A Start is the last start of an agent.
type Start struct {
	Time time.Time
	// Err says why the log cannot be read.
	Err   error
	found loading
	pod   *unstructured.Unstructured
	// restarts are those of the container in this Pod.
	restarts int32
}

// A loading is what an agent has found on its volume. Only its log tells: the API of Vald v1.8.0 does not, and its
// metric of broken indexes stays 0 with the defaults of the chart.
type loading int

const (
	unknown loading = iota
	// intact is the last save, which can be empty.
	intact
	nothing
	damaged
	// earlierSave has replaced a damaged one.
	earlierSave
)

// logHead is the number of bytes that are read of a log.
const logHead = 256 << 10

func (v Vald) startOf(ctx context.Context, client *cluster.Client, object *unstructured.Unstructured) (out Start) {
	var pod corev1.Pod
	_ = reconcile.Decode(object, &pod) // The API server has checked the types.
	name := v.Values.Agents().Name
	for _, container := range pod.Status.ContainerStatuses {
		if container.Name == name && container.State.Running != nil {
			out = Start{Time: container.State.Running.StartedAt.Time, pod: object, restarts: container.RestartCount}
		}
	}
	level := v.Values.Text("agent.logging.level", v.Values.Text("defaults.logging.level", "debug"))
	switch {
	case out.Time.IsZero():
	case v.Values.IndexPath() == "":
		out.found = nothing
	case v.Values.Flag("agent.ngt.enable_copy_on_write", false) && !slices.Contains([]string{"error", "fatal"}, level):
		out.found, out.Err = readLoading(ctx, client, cluster.Log{Pod: object, Container: name, Tail: -1})
	}
	return out
}

// loadingFromVectors replaces the log: only a saved index has vectors from before the start.
func (v Vald) loadingFromVectors(ctx context.Context, client *cluster.Client, start Start) loading {
	ctx, cancel := context.WithTimeout(ctx, client.Timeout())
	defer cancel()
	server, err := v.connect(ctx, client, "agent", start.pod)
	if err != nil {
		return unknown
	}
	defer server.Close()
	// A timeout proves no index either: an agent can have more new vectors than it lists in that time.
	hasOlder, _ := server.HasVectorBefore(ctx, start.Time)
	if hasOlder {
		return intact
	}
	return nothing
}

func readLoading(ctx context.Context, client *cluster.Client, of cluster.Log) (loading, error) {
	log, err := client.Read(ctx, of)
	if err != nil {
		return unknown, err
	}
	defer log.Close()
	head, err := io.ReadAll(io.LimitReader(log, logHead))
	if err != nil {
		return unknown, fmt.Errorf("cannot read the log: %w", err)
	}
	return loadingIn(string(head)), nil
}

var (
	failedSave = regexp.MustCompile(`failed to load vald (primary|secondary) index.*`)
	// Vald takes a save without vectors for an error. It then prints valid metadata.
	emptySave = regexp.MustCompile(`cannot read metadata from path.*\{0x[0-9a-f]+ \S+ false\}`)
)

func loadingIn(log string) loading {
	failures := failedSave.FindAllString(log, 2)
	isDamage := func(line string) bool {
		return !strings.Contains(line, "index path exists but no file") && !emptySave.MatchString(line) &&
			!strings.Contains(line, "index file does not exists")
	}
	hasDamage, isEmpty := slices.ContainsFunc(failures, isDamage), strings.Contains(log, "couldn't find any index")
	switch {
	case len(failures) == 0 && len(log) >= logHead: // The kubelet may have rotated the start away.
		return unknown
	case len(failures) == 0, emptySave.MatchString(failures[0]):
		return intact
	case hasDamage && isEmpty:
		return damaged
	case hasDamage:
		return earlierSave
	case isEmpty:
		return nothing
	}
	return intact
}

// UnreadLog names the first agent whose log cannot be read.
func UnreadLog(agents []Agent) error {
	for _, agent := range agents {
		if agent.Start.Err != nil {
			return fmt.Errorf("cannot see in the log of %s whether it has loaded its index: %w", agent.Name, agent.Start.Err)
		}
	}
	return nil
}
