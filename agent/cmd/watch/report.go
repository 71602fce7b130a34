package watch

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// statusTimeout is how long either container waits for the other.
const statusTimeout = 5 * time.Second

// lossRepeatInterval is short, because no client is served meanwhile. The kubelet collects garbage once a minute, so it cannot remove
// both reports at once.
const lossRepeatInterval = 20 * time.Second

// Report ends to pass a changed status to the kubelet, which the proxy must not do. It gets the status from the memory
// of Watch, because a full disk cannot store that it is full. An abstract socket needs no file either.
type Report struct {
	termination.Relay
	arguments.Report

	Socket string `default:"@function-chroma-status" help:"Unix socket of the command watch."`
}

// A current status of the volume.
type current struct {
	// Message is nil if no agent has prepared the volume.
	Message json.RawMessage `json:"message,omitempty"`
	// Changed says that it is no longer the status that prepare has reported.
	Changed bool `json:"changed"`
}

// Run until the status has changed, or the Pod ends.
func (r Report) Run(ctx context.Context, out io.Writer) error {
	r.awaitChange(ctx, r.ask, func(err error) { fmt.Fprintln(out, err) })
	return nil
}

func (r Report) awaitChange(ctx context.Context, ask func(context.Context) current, log func(error)) {
	_ = wait.PollUntilContextCancel(ctx, termination.PollInterval, true, func(ctx context.Context) (bool, error) {
		switch now := ask(ctx); {
		case !r.InPod():
			return false, nil
		case loss.Memory(r.Relayed).HasLoss(): // Watch has reported it, and no status may replace that report.
			return r.Repeat(report.Message(report.Emptied()), lossRepeatInterval, log), nil
		default:
			return r.Pass(now.Message, now.Changed, log) || r.Repeat(now.Message, termination.RepeatInterval, log), nil
		}
	})
}

// ask for the status. While Watch restarts, there is none.
func (r Report) ask(ctx context.Context) (now current) {
	connection, err := (&net.Dialer{}).DialContext(ctx, "unix", r.Socket)
	if err != nil {
		return current{}
	}
	defer connection.Close()
	if connection.SetDeadline(time.Now().Add(statusTimeout)) != nil || json.NewDecoder(connection).Decode(&now) != nil {
		return current{}
	}
	return now
}

// serveStatus until the Pod ends.
func (s *sidecar) serveStatus(ctx context.Context, log func(error)) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "unix", s.Socket)
	if err != nil {
		log(fmt.Errorf("cannot report changes of the volume: %w", err))
		return
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	for ctx.Err() == nil {
		connection, err := listener.Accept()
		if err != nil {
			time.Sleep(exitPollInterval) // The process can lack file descriptors for a moment.
			continue
		}
		_ = connection.SetDeadline(time.Now().Add(statusTimeout))
		if err := json.NewEncoder(connection).Encode(s.current()); err != nil {
			log(fmt.Errorf("cannot pass on the status of the volume: %w", err))
		}
		_ = connection.Close()
	}
}

// current status of the volume, with what the volume cannot store.
func (s *sidecar) current() current {
	stored, _ := state.Read(s.Folder) // A disk that cannot be read soon has a fault.
	status := s.withFault(stored.Status())
	if status == nil {
		return current{}
	}
	isReadOnly := volume.HasTurnedReadOnly(s.Folder)
	if isReadOnly {
		status.Unwritable = v1alpha1.VolumeReadOnly
	}
	changed := stored.Changed || isReadOnly || status.Fault != "" || s.unprepared != nil && s.unprepared.Fault != ""
	return current{Message: report.Message(*status), Changed: changed}
}

// withFault returns a stored status, which can be nil, with the fault of this moment.
func (s *sidecar) withFault(stored *v1alpha1.VolumeStatus) *v1alpha1.VolumeStatus {
	now := s.faults.Status()
	if stored == nil && now.Cause == "" && s.unprepared == nil {
		return nil
	}
	status := ptr.Deref(stored, v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked})
	if s.unprepared != nil { // The volume still has the promise of an earlier Pod.
		status = report.UnlessAtRisk(status, report.Unprotected(s.unprepared.Message))
	}
	if now.Cause != "" {
		status.Fault, status.Restart = now.Cause, now.Restart
	}
	return &status
}
