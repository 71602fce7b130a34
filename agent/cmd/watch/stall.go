package watch

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/fault"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
)

// stallDelay is how long an entry of the log can wait before the agent asks the server why.
const stallDelay = 5 * time.Second

// unappliable matches the server's errors for an entry that it cannot apply. A damaged index has other errors.
var unappliable = regexp.MustCompile(`Error sending message to compactor|Failed to apply logs to the metadata segment`)

// A lagState is what the agent knows about an entry that the server has not applied.
type lagState int

const (
	lagNew lagState = iota
	// lagWaiting: the last look has found the entry too.
	lagWaiting
	// lagStalled: the server has said that it cannot apply the log.
	lagStalled
	// lagOther: the server has given another answer. Each question adds an entry to the log, so the agent asks only once.
	lagOther
)

// watchForStall until the Pod ends. A stalled server still answers the kubelet's probes.
func (s *sidecar) watchForStall(ctx context.Context, log func(error)) {
	known, looked := map[int64]lagState{}, time.Time{}
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(stallDelay):
		}
		now := time.Now()
		if err := s.lookForRestart(ctx, looked); err == nil {
			looked = now
		} else if ctx.Err() == nil {
			log(fmt.Errorf("cannot check whether the server has restarted: %w", err))
		}
		next, err := s.lookForStall(ctx, known)
		s.suspectAfter(err)
		if err == nil {
			known = next
		} else if ctx.Err() == nil {
			log(fmt.Errorf("cannot check whether the server applies its log: %w", err))
		}
	}
}

// lookForRestart of the server since the last look, and report it.
func (s *sidecar) lookForRestart(ctx context.Context, since time.Time) error {
	restart, err := keeper.FindRestart(ctx, s.Folder, since)
	if err != nil || restart == nil {
		return err
	}
	return s.locked(func() error { return restart.Report(s.Folder) })
}

// lookForStall reports the stalled collections, and returns the state of the first unapplied entry of each collection.
func (s *sidecar) lookForStall(ctx context.Context, known map[int64]lagState) (map[int64]lagState, error) {
	lags, err := keeper.Lagging(ctx, s.Folder)
	if err != nil {
		return nil, err
	}
	next, stalled := map[int64]lagState{}, []chromadb.Lag{}
	for i := range lags {
		state := known[lags[i].Entry]
		switch state {
		case lagNew:
			state = lagWaiting
		case lagWaiting:
			state, err = s.probe(ctx, &lags[i].Collection)
			if err != nil {
				return nil, err
			}
		case lagStalled, lagOther:
		}
		if state == lagStalled {
			stalled = append(stalled, lags[i])
		}
		next[lags[i].Entry] = state
	}
	if len(stalled) == 0 && len(lags) > 0 && len(known) == 0 {
		// This container can have restarted during a stall, which must stay until the server has answered again.
		return next, nil
	}
	return next, s.locked(func() error { return keeper.ReportStall(s.Folder, stalled) })
}

// probe deletes a record that does not exist. Only a write always makes the server apply the log of a collection.
func (s *sidecar) probe(ctx context.Context, c *chromadb.Collection) (lagState, error) {
	body := strings.NewReader(`{"ids":["` + rand.Text() + `"]}`)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.Server+pathOf(c)+"/delete", body)
	if err != nil {
		return lagWaiting, fmt.Errorf("cannot create the request: %w", err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := s.commits.RoundTrip(request)
	if _, isFault := errors.AsType[fault.Error](err); isFault { // The fault is reported, and explains the lag.
		return lagWaiting, nil
	}
	if err != nil {
		return lagWaiting, fmt.Errorf("cannot reach the server: %w", err)
	}
	answer, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return lagWaiting, fmt.Errorf("cannot read the answer of the server: %w", err)
	}
	if unappliable.Match(answer) {
		return lagStalled, nil
	}
	return lagOther, nil
}
