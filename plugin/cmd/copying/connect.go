package copying

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"unicode"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/internal/trust"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// idleConnections to one server are more than the engine uses at a time.
const idleConnections = 16

// ownToken returns the token that the user has given for a side, if any.
func (s *side) ownToken(ctx context.Context, getenv func(string) string) (string, error) {
	token, err := s.token.read(ctx, s.cluster, s.namespace)
	if err != nil {
		return "", fmt.Errorf("cannot read the token of the %s: %w", s.role, err)
	}
	if token = cmp.Or(token, strings.TrimSpace(getenv(s.variable()))); strings.ContainsFunc(token, unicode.IsControl) {
		return "", fmt.Errorf("the token of the %s has several lines or a control character. Give only the token", s.role)
	}
	return token, nil
}

// connect to the server of a side. The user's token comes before that of a named Chroma.
func (s *side) connect(ctx context.Context, config chromaapi.Config, getenv func(string) string, say func(string)) (
	_ *chromaapi.Server, disconnect func(), err error,
) {
	if config.Token, err = s.ownToken(ctx, getenv); err != nil {
		return nil, nil, err
	}
	config.Waiting = func(cause error) { say(fmt.Sprintf("waiting for the %s: %s", s.role, printable(cause.Error()))) }
	transport := &http.Transport{MaxIdleConnsPerHost: idleConnections}
	config.Transport = transport
	if s.url != nil {
		err = s.toURL(ctx, &config, transport)
	} else {
		err = s.toPod(ctx, &config, transport, say)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("cannot reach the %s %s: %w", s.role, s, err)
	}
	return chromaapi.New(config), transport.CloseIdleConnections, nil
}

func (s *side) toURL(ctx context.Context, config *chromaapi.Config, transport *http.Transport) error {
	config.URL, transport.Proxy = s.url.String(), http.ProxyFromEnvironment
	if s.url.Scheme != "https" {
		return nil
	}
	authority, err := s.authority.read(ctx, s.cluster, s.namespace)
	if err == nil {
		transport.TLSClientConfig, err = trust.Config(nil, []byte(authority))
	}
	return err
}

// toPod forwards a port, which no NetworkPolicy blocks.
func (s *side) toPod(ctx context.Context, config *chromaapi.Config, transport *http.Transport, say func(string)) error {
	// The client would try for minutes, also without a permission.
	pod, connection, err := s.dial(ctx)
	if err != nil {
		return err
	}
	_ = connection.Close()
	access := live.AccessOf(pod)
	config.Backlog = distributed.Backlog(s.view.Chroma.Spec)
	config.CompactorMemory = distributed.CompactorMemory(s.view.Chroma.Spec)
	if config.Token == "" && access.RequiresTokens() {
		if _, config.Token, err = live.Token(ctx, s.cluster, pod); err != nil {
			return fmt.Errorf("%w. You can also give a token with --%s or %s", err, s.flag(flagTokenFile), s.variable())
		}
	}
	config.URL = fmt.Sprintf("%s://%s.%s:%d", access.Scheme(), s.name, s.namespace, workload.Port)
	transport.TLSClientConfig = &tls.Config{InsecureSkipVerify: true} //nolint:gosec // The API server and the kubelet prove which Pod answers.
	var away atomic.Bool
	transport.DialContext = func(dialing context.Context, _, _ string) (net.Conn, error) {
		_, connection, err := s.dial(dialing)
		if wasAway := away.Swap(err != nil); err != nil && !wasAway && ctx.Err() == nil {
			say(fmt.Sprintf("waiting for the %s: %v", s.role, err))
		}
		return connection, err
	}
	return nil
}

// dial the Pod that serves now. After a restart, that is another one.
func (s *side) dial(ctx context.Context) (*unstructured.Unstructured, net.Conn, error) {
	pod, err := s.readyPod(ctx)
	if err != nil {
		return nil, nil, err
	}
	connection, err := s.cluster.Dial(ctx, pod, workload.Port)
	return pod, connection, err
}

func (s *side) readyPod(ctx context.Context) (*unstructured.Unstructured, error) {
	pod, err := live.ServerPod(ctx, s.cluster, s.view.Object)
	if exit.CodeOf(err) == exit.Unhealthy || err == nil && (!live.IsServing(pod) || pod.GetDeletionTimestamp() != nil) {
		err = exit.With(exit.Unhealthy, errors.New("no Pod is ready. To see why: "+s.command("status")))
	}
	return pod, err
}

// unready returns the error of connect for a named side without a ready Pod. It explains other failures.
func (o *options) unready(ctx context.Context) error {
	for _, s := range o.sides() {
		if s.view == nil {
			continue
		}
		if _, err := s.readyPod(ctx); exit.CodeOf(err) == exit.Unhealthy {
			return fmt.Errorf("cannot reach the %s %s: %w", s.role, s, err)
		}
	}
	return nil
}
