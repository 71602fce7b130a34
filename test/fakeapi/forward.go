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
	"k8s.io/apimachinery/pkg/util/httpstream"
	"k8s.io/apimachinery/pkg/util/httpstream/spdy"
)

// forward serves a port-forward to a Pod of Vald or of Chroma, as the API server and the kubelet do.
func (s *Server) forward(w http.ResponseWriter, r *http.Request) bool {
	pod := path.Base(path.Dir(r.URL.Path))
	switch isVald := strings.Contains(pod, "vald-"); {
	case path.Base(r.URL.Path) != "portforward", !isVald && s.Chroma == nil:
		return false
	case !isVald:
		forwardTo(w, r, "8000", func() (net.Conn, error) { return (&net.Dialer{}).DialContext(r.Context(), "tcp", s.Chroma(pod)) })
	case s.Vald == nil:
		Fail(w, apierrors.NewServiceUnavailable("error dialing backend"))
	default:
		listener, server := bufconn.Listen(1<<16), s.Vald.server(pod)
		go func() { _ = server.Serve(listener) }()
		defer server.Stop()
		forwardTo(w, r, "8081", listener.Dial)
	}
	return true
}

func forwardTo(w http.ResponseWriter, r *http.Request, port string, dial func() (net.Conn, error)) {
	if _, err := httpstream.Handshake(r, w, []string{"portforward.k8s.io"}); err != nil {
		return
	}
	connection := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(stream httpstream.Stream, accepted <-chan struct{}) error {
		go func() {
			<-accepted
			relay(stream, port, dial)
		}()
		return nil
	})
	if connection != nil {
		<-connection.CloseChan()
	}
}

func relay(stream httpstream.Stream, port string, dial func() (net.Conn, error)) {
	defer stream.Close()
	if stream.Headers().Get(corev1.StreamType) != corev1.StreamTypeData || stream.Headers().Get(corev1.PortHeader) != port {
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
