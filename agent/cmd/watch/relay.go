package watch

import (
	"context"
	"encoding/json"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
)

// passStatus of a volume to the kubelet, and say whether the container must end for it.
func (w Watch) passStatus(folder string, log func(error)) (end bool) {
	if !w.InPod() || loss.Memory(w.Relayed).HasLoss() { // No status may replace the report of a loss.
		return false
	}
	message, changed := keeper.Changed(folder)
	var status v1alpha1.VolumeStatus
	if volume.HasTurnedReadOnly(folder) && json.Unmarshal(message, &status) == nil { // The volume cannot store that.
		status.Unwritable = v1alpha1.VolumeReadOnly
		message, changed = report.Message(status), true
	}
	return w.Pass(message, changed, log)
}

// awaitChange returns when the container must end for a new status, or when the Pod ends.
func (w Watch) awaitChange(ctx context.Context, folder string, log func(error)) {
	changed := func(context.Context) (bool, error) { return w.passStatus(folder, log), nil }
	_ = wait.PollUntilContextCancel(ctx, termination.PollInterval, true, changed)
}
