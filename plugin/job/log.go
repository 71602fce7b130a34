package job

import (
	"context"
	"fmt"
	"strings"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/change"
)

// A Log prints the logs of the Pods that the function starts one after the other, each line once.
type Log struct {
	follower follower
	// run identifies the container whose log is read. The server's Pod keeps its name.
	run string
}

// NewLog of the containers with a name.
func NewLog(o *change.Options, container string) *Log {
	return &Log{follower: follower{Options: o, container: container, omitsSuccess: true}}
}

// Print the new lines of a Pod. If a warning says why the Pod does not start, it returns that. The log is only
// progress, so errors are left to the next call.
func (l *Log) Print(ctx context.Context, namespace, pod string) (waiting string) {
	if pod == "" {
		return ""
	}
	f := &l.follower
	now := attempt{container: f.container}
	now.object, _ = f.Cluster.Find(ctx, cluster.Pod(), namespace, pod)
	if now.object == nil || reconcile.Decode(now.object, &now.pod) != nil || now.isLost() {
		return ""
	}
	if !now.started() {
		if warning := now.startNote(ctx, f.Cluster); warning != "" && now.status().RestartCount == 0 {
			return "waiting for Pod " + pod + warning
		}
		return ""
	}
	if run := fmt.Sprint(pod, now.pod.UID, now.status().RestartCount); run != l.run {
		l.run, *f = run, follower{Options: f.Options, container: f.container, pod: pod, omitsSuccess: true}
	}
	_ = f.print(ctx, now, false)
	return ""
}

// EndsWith says whether the last printed line is that of a message. The caller then need not repeat the message.
func (l *Log) EndsWith(message string) bool {
	last := l.follower.lastLine
	return last != "" && strings.HasSuffix("\n"+message, "\n"+last)
}
