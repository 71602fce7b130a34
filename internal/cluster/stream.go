package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
)

// A Log of a container.
type Log struct {
	Pod       *unstructured.Unstructured
	Container string
	// Previous container instead of the current one.
	Previous bool
	// Follow the log until the container ends. It can then be silent for any time.
	Follow bool
	// Tail is the number of lines from the end. Negative: all.
	Tail int64
	// Since is how old the first line may be. 0: there is no limit.
	Since time.Duration
}

// Read a log. It can take longer than one request may, as long as data arrives.
func (c *Client) Read(ctx context.Context, log Log) (io.ReadCloser, error) {
	query := url.Values{"container": {log.Container}, "previous": {strconv.FormatBool(log.Previous)}}
	if log.Tail >= 0 {
		query.Set("tailLines", strconv.FormatInt(log.Tail, 10))
	}
	if log.Since > 0 {
		query.Set("sinceSeconds", strconv.FormatInt(int64((log.Since+time.Second-1)/time.Second), 10))
	}
	if log.Follow {
		query.Set("follow", "true")
	}
	return c.stream(ctx, fmt.Sprintf("/api/v1/namespaces/%s/pods/%s/log?%s", log.Pod.GetNamespace(), log.Pod.GetName(), query.Encode()), log.Follow)
}

// Stream the answer of a path. It can take longer than one request may, as long as data arrives.
func (c *Client) Stream(ctx context.Context, path string) (io.ReadCloser, error) {
	return c.stream(ctx, path, false)
}

func (c *Client) stream(ctx context.Context, path string, canBeSilent bool) (io.ReadCloser, error) {
	c.login(ctx)
	ctx, cancel := context.WithCancelCause(ctx)
	out := &stream{ctx: ctx, cancel: cancel, timeout: c.timeout, alarm: time.AfterFunc(c.timeout, func() { cancel(errSilent) })}
	response, err := c.send(ctx, http.MethodGet, path, nil) //nolint:bodyclose // The caller closes the stream.
	if err != nil {
		defer cancel(nil)
		return nil, out.explain(err)
	}
	out.ReadCloser = response.Body
	if canBeSilent {
		out.alarm.Stop()
		out.timeout = math.MaxInt64
	}
	return out, nil
}

// errSilent is why a stream ended that gave no data for too long.
var errSilent = errors.New("no data")

// stream restarts its time limit with each read.
type stream struct {
	io.ReadCloser
	ctx     context.Context //nolint:containedctx // It tells why a read ended.
	cancel  context.CancelCauseFunc
	alarm   *time.Timer
	timeout time.Duration
}

func (s *stream) Read(into []byte) (int, error) {
	count, err := s.ReadCloser.Read(into)
	if count > 0 {
		s.alarm.Reset(s.timeout)
	}
	return count, s.explain(err)
}

func (s *stream) explain(err error) error {
	if err != nil && errors.Is(context.Cause(s.ctx), errSilent) {
		return exit.Errorf(exit.TimedOut, "no answer within %s", s.timeout)
	}
	return err
}

func (s *stream) Close() error {
	defer s.cancel(nil)
	s.alarm.Stop()
	return s.ReadCloser.Close() //nolint:wrapcheck // Nobody reads on.
}
