package watch

import (
	"bufio"
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/agent/continuous"
	"github.com/function-chroma/function-chroma/internal/report"
)

// steps is the part of a continuous backup that runs beside the server.
type steps struct {
	source  continuous.Source
	exports continuous.Exports
	stopper *continuous.Stopper
	started time.Time
	// told is the last progress. It is not worth a write to the volume.
	told atomic.Pointer[report.Continuous]
}

func (s *steps) answer(response http.ResponseWriter, request *http.Request) {
	buffer := bufio.NewWriterSize(&sender{to: response}, 1<<16)
	if s.source.Answer(request.Context(), request.Body, buffer) == nil {
		_ = buffer.Flush() // The client sees that the checksum is missing.
	}
}

func (s *steps) hear(response http.ResponseWriter, request *http.Request) {
	told := &report.Continuous{}
	if err := json.NewDecoder(io.LimitReader(request.Body, 1<<12)).Decode(told); err != nil {
		http.Error(response, err.Error(), http.StatusBadRequest)
		return
	}
	// A new Pod has yet to read the repository.
	if last := s.told.Load(); last != nil && told.Until.IsZero() && !told.Lost {
		told.Until = last.Until
	}
	s.told.Store(told)
}

// progress at this moment. It is nil without a continuous backup.
func (s *steps) progress() *report.Continuous {
	if s == nil {
		return nil
	}
	now := ptr.Deref(s.told.Load(), report.Continuous{})
	now.DelaySeconds = time.Since(cmp.Or(now.Until, s.started)).Abs().Seconds()
	return &now
}
