package watch

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
)

const (
	// progressInterval is the time between two lines with the progress. Proxies and clients end a silent connection.
	progressInterval = time.Second
	// lineTimeout is how long a line can wait for its client. Other counts wait meanwhile.
	lineTimeout = 30 * time.Second
)

// history counts the writes in the log.
func (s *sidecar) history() http.Handler {
	return newCounter(func(ctx context.Context, period log.Period, found func(report.Activity) error) error {
		err := keeper.CountWrites(ctx, s.Folder, period, found)
		s.suspectAfter(err)
		return err
	})
}

// A counter runs one count at a time: the agent has little memory and CPU time, and may also be the proxy.
type counter struct {
	count   func(context.Context, log.Period, func(report.Activity) error) error
	running chan struct{}
}

func newCounter(count func(context.Context, log.Period, func(report.Activity) error) error) counter {
	return counter{count: count, running: make(chan struct{}, 1)}
}

func (c counter) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	query, err := history.ParseQuery(request.URL.RawQuery)
	if err != nil {
		http.Error(response, err.Error(), http.StatusBadRequest)
		return
	}
	response.Header().Set("Content-Type", "application/x-ndjson")
	ctx, stop := context.WithCancel(request.Context())
	answer, ticking := &historyAnswer{to: response}, sync.WaitGroup{}
	ticking.Go(func() {
		defer stop() // The client no longer reads.
		answer.repeatProgress(ctx)
	})
	end := history.End{}
	if err := c.countInTurn(ctx, query, answer); err != nil {
		end.Error = err.Error()
	}
	stop()
	ticking.Wait()
	_ = answer.write(history.Line{End: &end}) // The client notices that this line is missing.
}

func (c counter) countInTurn(ctx context.Context, query history.Query, answer *historyAnswer) error {
	answer.setProgress(history.Progress{Waiting: true})
	select {
	case c.running <- struct{}{}:
		defer func() { <-c.running }()
	case <-ctx.Done():
		return errStopping
	}
	answer.setProgress(history.Progress{})
	period := log.Period{
		Since: query.Since, Until: query.Until, Interval: query.Interval, Tenant: query.Tenant, Collection: query.Collection,
		Progress: func(done, total int) { answer.setProgress(history.Progress{Done: done, Total: total}) },
	}
	err := c.count(ctx, period, func(found report.Activity) error { return answer.write(history.Line{Activity: &found}) })
	switch {
	case ctx.Err() != nil:
		return errStopping
	case errors.Is(err, log.ErrTooManyIntervals):
		return log.ErrTooManyIntervals // Without the errors of the database around it.
	}
	return err
}

// errStopping is for a client that still reads, although its count was canceled.
var errStopping = errors.New("the agent is stopping")

// A historyAnswer takes lines from the count and from the clock.
type historyAnswer struct {
	mutex    sync.Mutex
	to       http.ResponseWriter
	progress history.Progress
}

func (a *historyAnswer) setProgress(progress history.Progress) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.progress = progress
}

// repeatProgress until the context ends or a write fails. One collection can take minutes, in which the count reports
// nothing.
func (a *historyAnswer) repeatProgress(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(progressInterval):
		}
		a.mutex.Lock()
		progress := a.progress
		a.mutex.Unlock()
		if a.write(history.Line{Progress: &progress}) != nil {
			return
		}
	}
}

// write a line. Counts wait in the buffer for the next progress, because there can be thousands.
func (a *historyAnswer) write(line history.Line) error {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	controller := http.NewResponseController(a.to)
	_ = controller.SetWriteDeadline(time.Now().Add(lineTimeout)) // It replaces the server's limit for the whole response.
	if err := json.NewEncoder(a.to).Encode(line); err != nil || line.Activity != nil {
		return err
	}
	return controller.Flush() //nolint:wrapcheck // Nobody can read this error.
}
