package fakeapi

import (
	"io"
	"net"
	"net/http"
	"path"
	"strings"

	"google.golang.org/grpc/test/bufconn"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
)

// forward serves a port-forward to a Pod of Vald or of Chroma, as the API server and the kubelet do.
func (s *Server) forward(w http.ResponseWriter, r *http.Request) bool {
	pod := path.Base(path.Dir(r.URL.Path))
	dial := func(address string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(r.Context(), "tcp", address)
	}
	switch isVald := strings.Contains(pod, "vald-"); {
	case path.Base(r.URL.Path) != "portforward":
		return false
	case !isVald && (s.Chroma != nil || s.AgentAddress != ""):
		open := ports{}
		if s.Chroma != nil {
			open["8000"] = func() (net.Conn, error) { return dial(s.Chroma(pod)) }
		}
		if s.AgentAddress != "" {
			open["8001"] = func() (net.Conn, error) { return dial(s.AgentAddress) }
		}
		forwardTo(w, r, open)
	case isVald && s.ValdAddress != nil:
		forwardTo(w, r, ports{"8081": func() (net.Conn, error) { return dial(s.ValdAddress(pod)) }})
	case !isVald, s.Vald == nil:
		Fail(w, apierrors.NewServiceUnavailable("error dialing backend"))
	default:
		listener, server := bufconn.Listen(1<<16), s.Vald.server(pod)
		go func() { _ = server.Serve(listener) }()
		defer server.Stop()
		forwardTo(w, r, ports{"8081": listener.Dial})
	}
	return true
}

// ports of a Pod, by their numbers.
type ports map[string]func() (net.Conn, error)

func forwardTo(w http.ResponseWriter, r *http.Request, open ports) {
	if _, err := httpstream.Handshake(r, w, []string{"portforward.k8s.io"}); err != nil {
		return
	}
	connection := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(stream httpstream.Stream, accepted <-chan struct{}) error {
		go func() {
			<-accepted
			relay(stream, open)
		}()
		return nil
	})
	if connection != nil {
		<-connection.CloseChan()
	}
}

func relay(stream httpstream.Stream, open ports) {
	defer stream.Close()
	dial := open[stream.Headers().Get(corev1.PortHeader)]
	if stream.Headers().Get(corev1.StreamType) != corev1.StreamTypeData || dial == nil {
		return
	}
	if server, err := dial(); err == nil {
		go func() {
			_, _ = io.Copy(server, stream)
			_ = server.Close()
		}()
		_, _ = io.Copy(stream, server)
	}
}
