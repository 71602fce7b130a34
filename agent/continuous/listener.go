package continuous

import (
	"context"
	"encoding/json"
	"io"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/internal/report"
)

// reconnectPause is short, because a server that stops again waits for the connection.
const reconnectPause = time.Second

// A Connection to the agent beside the server.
type Connection interface {
	Post(ctx context.Context, path string, value any) (io.ReadCloser, error)
	Close() error
}

// A listener waits for one stop of the server. It connects in advance, because a deleted Chroma loses its Service and
// its NetworkPolicy at once.
type listener struct {
	// connected says that a server runs, and stopping that its Pod has begun to stop.
	connected, stopping atomic.Bool
	// stopped is closed when the last step is due. Only then are connection and stop set.
	stopped    chan struct{}
	connection Connection
	stop       report.Stop
}

func listen(ctx context.Context, connect func(context.Context) (Connection, error)) *listener {
	l := &listener{stopped: make(chan struct{})}
	var attempt wait.ConditionWithContextFunc = func(ctx context.Context) (bool, error) {
		connection, err := connect(ctx)
		return err == nil && l.keep(ctx, connection), nil // The steps report an agent that cannot be reached.
	}
	go func() {
		if wait.PollUntilContextCancel(ctx, reconnectPause, true, attempt) == nil {
			close(l.stopped)
		}
	}()
	return l
}

// keep a connection, and say whether it has lasted until the stop.
func (l *listener) keep(ctx context.Context, connection Connection) bool {
	if l.hear(ctx, connection) == nil {
		l.connection = connection
		return true
	}
	l.connected.Store(false)
	l.stopping.Store(false)
	_ = connection.Close() // It has failed.
	return false
}

func (l *listener) hear(ctx context.Context, connection Connection) error {
	l.connected.Store(true)
	answer, err := connection.Post(ctx, report.PathStop, nil)
	if err != nil {
		return err
	}
	defer answer.Close()
	l.stopping.Store(true)
	return json.NewDecoder(answer).Decode(&l.stop)
}

func (l *listener) hasStopped() bool {
	select {
	case <-l.stopped:
		return true
	default:
		return false
	}
}

func (l *listener) await(timeout time.Duration) {
	select {
	case <-l.stopped:
	case <-time.After(timeout):
	}
}

// interrupting runs some work with a context that ends when the last step is due.
func (l *listener) interrupting(ctx context.Context, work func(context.Context)) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-l.stopped:
			cancel()
		case <-ctx.Done():
		}
	}()
	work(ctx)
}
