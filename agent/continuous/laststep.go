package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/internal/report"
)

// Together, these times fit into the 30 seconds that the kubelet gives both Pods.
const (
	// drainSkew is how long this Pod waits at its end whether the server stops too. A drain evicts them in any order.
	drainSkew = 3 * time.Second
	// requestsTimeout is how long the last step waits for the server's open requests.
	requestsTimeout = 15 * time.Second
	// lastStepTimeout is how long the last step can delay the end of a Pod.
	lastStepTimeout = 10 * time.Second
)

// lastStepPause is the time between two attempts.
const lastStepPause = time.Second / 4

var errStopping = errors.New("no full backup starts during a stop")

// A stoppedServer has asked for a last step, and no server has answered since.
type stoppedServer struct {
	report.Stop

	at time.Time
	// fetched is the time of its last answer. Zero: it has given none.
	fetched time.Time
	// failure of the last step.
	failure error
}

// leave saves one more step at the end of this Pod, because the next Pod may find no Node.
func (s *Shipper) leave(ctx context.Context, server *listener) {
	s.full.held = true
	if s.full.running != nil && !server.stopping.Load() {
		s.full.cancel() // This Pod can no longer report it, so the next Pod creates one.
	}
	if server.connected.Load() {
		server.await(drainSkew)
	}
	if !server.stopping.Load() && s.chain != nil && (server.connected.Load() || !s.chain.isSaved()) {
		server.interrupting(ctx, func(ctx context.Context) {
			ctx, cancel := context.WithTimeout(ctx, lastStepTimeout-drainSkew)
			defer cancel()
			if err := s.step(ctx); err != nil {
				s.logf("The step at the end of this Pod has failed: %v", err)
			}
		})
	}
	if server.stopping.Load() {
		server.await(requestsTimeout)
	}
	if server.hasStopped() {
		s.lastStep(ctx, server)
	}
}

// lastStep saves the writes of a server that has stopped, and then lets its Pod end.
func (s *Shipper) lastStep(ctx context.Context, server *listener) {
	ctx, cancel := context.WithTimeout(ctx, lastStepTimeout)
	defer cancel()
	defer server.connection.Close()
	post := s.Post
	s.Post, s.full.held = server.connection.Post, true
	defer func() { s.Post, s.full.held = post, false }()

	s.stopped = &stoppedServer{Stop: server.stop, at: time.Now()}
	s.stopped.failure = s.saveRest(ctx)
	result := s.lastStepResult()
	s.logf("%s", describeLastStep(result))
	if answer, err := s.Post(ctx, report.PathLastStep, result); err == nil { // Otherwise the agent's own wait ends.
		_ = answer.Close()
	}
}

// saveRest tries until the context ends, unless waiting cannot help.
func (s *Shipper) saveRest(ctx context.Context) error {
	if s.chain != nil {
		_ = s.fetch(ctx) // A silent store must not keep the writes from this Pod. The step repeats a failure.
	}
	var last error
	for {
		err := s.step(ctx)
		switch {
		case s.hasSavedRest():
			return nil
		case ctx.Err() != nil:
			return cmp.Or(last, err)
		case errors.Is(err, errStopping), isRefusal(err) && isRefusal(last):
			return err
		}
		last = err
		s.pause(ctx, lastStepPause)
	}
}

func isRefusal(err error) bool { return errors.As(err, new(*refusal)) }

// hasSavedRest is false until the steps follow the newest full backup, which a restore would choose.
func (s *Shipper) hasSavedRest() bool {
	return !s.stopped.fetched.IsZero() && s.progress.Until.Equal(s.stopped.fetched) && !s.listAt.IsZero()
}

func (s *Shipper) lastStepResult() report.LastStep {
	result := report.LastStep{PodUID: s.stopped.PodUID, Until: s.progress.Until}
	switch {
	case !s.hasSavedRest():
		result.Cause = fmt.Sprintf("%.300s", cmp.Or(s.stopped.failure, errUnusable))
	case !s.stopped.Ended:
		result.Cause = "the server still had open requests"
	default:
		result.Saved = true
	}
	return result
}

// reportLastStep if the server stays away. Each report restarts a container, so an ordinary restart of the server has
// none.
func (s *Shipper) reportLastStep(serverRuns bool) {
	switch {
	case serverRuns: // After a reboot of its Node, it can be the same Pod.
		s.stopped = nil
		s.Health.setLastStep(report.LastStep{})
	case s.stopped != nil && time.Since(s.stopped.at) >= reportDelay:
		s.Health.setLastStep(s.lastStepResult())
	}
}

func describeLastStep(result report.LastStep) string {
	if result.Saved {
		return "The last step has saved all writes."
	}
	return "The last step has failed: " + result.Cause
}
