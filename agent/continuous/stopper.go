package continuous

import (
	"encoding/json"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/internal/report"
)

// A Stopper keeps the agent beside the server running until the continuous backup has saved the last step.
type Stopper struct {
	// stopping is closed when the Pod begins to stop, and due when stop is set.
	stopping <-chan struct{}
	due      chan struct{}
	stop     report.Stop
	results  chan report.LastStep
	over     atomic.Bool
}

// NewStopper of a Pod. The channel is closed when that Pod begins to stop.
func NewStopper(podUID string, stopping <-chan struct{}) *Stopper {
	return &Stopper{
		stopping: stopping, due: make(chan struct{}), stop: report.Stop{PodUID: podUID},
		results: make(chan report.LastStep, 1),
	}
}

// Wait for the end of the server and then for the last step, and describe the result. It also waits if no continuous
// backup is connected, because a drain can have evicted that Pod a moment ago.
func (s *Stopper) Wait(serverEnded <-chan struct{}) string {
	defer s.over.Store(true)
	select {
	case <-serverEnded:
		s.stop.Ended = true
	case <-time.After(requestsTimeout):
	}
	close(s.due)
	select {
	case result := <-s.results:
		return describeLastStep(result)
	case <-time.After(lastStepTimeout):
		return "Timed out waiting for the last step of the continuous backup. The volume has all writes."
	}
}

// Around adds the routes of a stop to those of the port for backups. After the last step it refuses all requests, so
// that the continuous backup does not take this agent for the next one.
func (s *Stopper) Around(others http.Handler) http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("POST "+report.PathStop, s.announce)
	routes.HandleFunc("POST "+report.PathLastStep, s.hear)
	routes.Handle("/", others)
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if s.over.Load() {
			http.Error(response, "the server has stopped", http.StatusServiceUnavailable)
			return
		}
		routes.ServeHTTP(response, request)
	})
}

// announce the stop. The client notices each failure, and connects again.
func (s *Stopper) announce(response http.ResponseWriter, request *http.Request) {
	_, _ = io.Copy(io.Discard, request.Body) // Only then does the context end with the connection.
	control := http.NewResponseController(response)
	_ = control.SetWriteDeadline(time.Time{})
	select {
	case <-s.stopping:
		_ = control.Flush()
	case <-request.Context().Done():
		return
	}
	select {
	case <-s.due:
		_ = json.NewEncoder(response).Encode(s.stop) //nolint:errchkjson // The client notices a failure.
	case <-request.Context().Done():
	}
}

func (s *Stopper) hear(response http.ResponseWriter, request *http.Request) {
	var result report.LastStep
	if err := json.NewDecoder(io.LimitReader(request.Body, 1<<12)).Decode(&result); err != nil {
		http.Error(response, err.Error(), http.StatusBadRequest)
		return
	}
	if !s.over.Swap(true) {
		s.results <- result
	}
}
