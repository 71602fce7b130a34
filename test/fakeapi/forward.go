package fakeapi

import (
	"io"
	"net/http"
	"path"
	"strings"

	"google.golang.org/grpc/test/bufconn"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/httpstream"
	"k8s.io/apimachinery/pkg/util/httpstream/spdy"
)

// forward serves a port-forward to a Pod of Vald, as the API server and the kubelet do.
func (s *Server) forward(w http.ResponseWriter, r *http.Request) bool {
	pod := path.Base(path.Dir(r.URL.Path))
	if path.Base(r.URL.Path) != "portforward" || !strings.Contains(pod, "vald-") {
		return false
	}
	if s.Vald == nil {
		Fail(w, apierrors.NewServiceUnavailable("error dialing backend"))
		return true
	}
	if _, err := httpstream.Handshake(r, w, []string{"portforward.k8s.io"}); err != nil {
		return true
	}
	listener, server := bufconn.Listen(1<<16), s.Vald.server(pod)
	go func() { _ = server.Serve(listener) }()
	defer server.Stop()
	connection := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(stream httpstream.Stream, accepted <-chan struct{}) error {
		go func() {
			<-accepted
			relay(stream, listener)
		}()
		return nil
	})
	if connection != nil {
		<-connection.CloseChan()
	}
	return true
}

func relay(stream httpstream.Stream, to *bufconn.Listener) {
	defer stream.Close()
	if stream.Headers().Get(corev1.StreamType) != corev1.StreamTypeData || stream.Headers().Get(corev1.PortHeader) != "8081" {
		return
	}
	if server, err := to.Dial(); err == nil {
		go func() { _, _ = io.Copy(server, stream) }()
		_, _ = io.Copy(stream, server)
	}
}
