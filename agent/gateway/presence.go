package gateway

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy"
)

const (
	// untilProbe is the time between two probes while the server is away, and untilCheck while it answers.
	untilProbe, untilCheck = 100 * time.Millisecond, 5 * time.Second
	// longestProbe is long, because a busy server must not count as away.
	longestProbe = 30 * time.Second
	// mostProbes at a time. They overlap, so that one to an old address does not delay the next.
	mostProbes = int(longestDial/untilProbe) + 1
	// untilLogged is the time between two lines in the log while the server is away.
	untilLogged = 30 * time.Second
)

// errNoServer is the answer of the agent when it runs without the server.
var errNoServer = errors.New("the agent in the server's Pod gets no answer from the server")

// A probe returns the status of the server's heartbeat.
type probe func(context.Context) (status int, err error)

func heartbeatOf(server *url.URL, transport http.RoundTripper) probe {
	return func(ctx context.Context) (int, error) {
		ctx, cancel := context.WithTimeout(ctx, longestProbe)
		defer cancel()
		request := &http.Request{Method: http.MethodGet, URL: server.ResolveReference(&url.URL{Path: proxy.Heartbeat}), Header: http.Header{}}
		response, err := transport.RoundTrip(request.WithContext(ctx))
		if err != nil {
			return 0, err //nolint:wrapcheck // The log says what was tried.
		}
		defer response.Body.Close()
		switch response.StatusCode {
		case http.StatusOK, http.StatusServiceUnavailable: // Or hibernated.
			return response.StatusCode, nil
		case http.StatusBadGateway:
			return 0, errNoServer
		}
		return 0, fmt.Errorf("the heartbeat has the status %d: the server may need TLS", response.StatusCode)
	}
}

// The presence of the server. One goroutine looks for it, so that a thousand held requests cost nothing.
type presence struct {
	probe probe
	// forget the connections to the server. After a failure, all can be to a Pod that no longer exists.
	forget func()
	log    *slog.Logger

	mutex sync.Mutex
	// back is closed when the server answers again. Nil: it answers.
	back chan struct{}
	lost chan struct{}
	life context.Context //nolint:containedctx // It is a signal, for context.AfterFunc.
	end  context.CancelFunc
	// reached says that a probe has ever succeeded, and up that the last one had the status 200.
	reached, up atomic.Bool
}

func newPresence(probe probe, forget func(), log *slog.Logger) *presence {
	p := &presence{probe: probe, forget: forget, log: log, back: make(chan struct{}), lost: make(chan struct{}, 1)}
	p.life, p.end = context.WithCancel(context.Background())
	return p
}

// away returns nil while the server answers, and otherwise a channel that is closed when it is back.
func (p *presence) away() <-chan struct{} {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.back
}

// current ends when a server answers after a probe has failed. An open request is then probably at a Pod that no longer exists.
func (p *presence) current() context.Context {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.life
}

// markAway holds all requests until a probe succeeds.
func (p *presence) markAway() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.back == nil {
		p.back = make(chan struct{})
		p.lost <- struct{}{}
	}
}

func (p *presence) watch(ctx context.Context) {
	for wasAway := false; ; wasAway = p.checkUntilLost(ctx) {
		wasAway = p.search(ctx) || wasAway
		if ctx.Err() != nil {
			return
		}
		p.forget()
		p.reached.Store(true)
		p.mutex.Lock()
		if wasAway {
			p.end()
			p.life, p.end = context.WithCancel(ctx) //nolint:fatcontext // It is replaced, not nested.
		}
		close(p.back)
		p.back = nil
		p.mutex.Unlock()
	}
}

// search until a probe succeeds or the context ends, and say whether a probe has failed.
func (p *presence) search(ctx context.Context) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		status int
		err    error
	}
	results, running := make(chan result, mostProbes), 0
	began, next, logged := time.Now(), time.NewTimer(0), time.Time{}
	for {
		select {
		case <-ctx.Done():
			return true
		case <-next.C:
			next.Reset(untilProbe)
			if running < mostProbes {
				running++
				go func() { status, err := p.probe(ctx); results <- result{status, err} }()
			}
		case found := <-results:
			running--
			p.up.Store(found.status == http.StatusOK)
			if found.err == nil {
				if !logged.IsZero() {
					p.log.InfoContext(ctx, "the server answers", slog.Int("status", found.status), slog.Duration("after", time.Since(began)))
				}
				return !logged.IsZero()
			}
			if time.Since(logged) > untilLogged {
				logged = time.Now()
				p.log.WarnContext(ctx, "the server does not answer", slog.String("error", found.err.Error()))
			}
		}
	}
}

// checkUntilLost notices a lost server also while no client sends a request. It says whether its probe has failed.
func (p *presence) checkUntilLost(ctx context.Context) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	failed := atomic.Bool{}
	for {
		select {
		case <-ctx.Done():
			return false
		case <-p.lost:
			return failed.Load()
		case <-time.After(untilCheck):
			go func() {
				if status, err := p.probe(ctx); ctx.Err() == nil {
					p.up.Store(status == http.StatusOK)
					if err != nil {
						failed.Store(true)
						p.markAway()
					}
				}
			}()
		}
	}
}

// unlessAway is a transport that fails at once while the server is away.
type unlessAway struct {
	server *presence
	next   http.RoundTripper
}

func (u unlessAway) RoundTrip(request *http.Request) (*http.Response, error) {
	if u.server.away() != nil {
		return nil, errAway
	}
	return u.next.RoundTrip(request) //nolint:wrapcheck // The caller ignores it.
}
