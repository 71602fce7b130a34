package watch

import (
	"context"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
)

// passStatus of a volume to the kubelet, and say whether the container must end for it.
func (w Watch) passStatus(folder string, log func(error)) (end bool) {
	if !w.InPod() || loss.Memory(w.Relayed).HasLoss() { // No status may replace the report of a loss.
		return false
	}
	message, changed := keeper.Changed(folder)
	return w.Pass(message, changed, log)
}

// awaitChange returns when the container must end for a new status, or when the Pod ends.
func (w Watch) awaitChange(ctx context.Context, folder string, log func(error)) {
	changed := func(context.Context) (bool, error) { return w.passStatus(folder, log), nil }
	_ = wait.PollUntilContextCancel(ctx, termination.PollInterval, true, changed)
}
