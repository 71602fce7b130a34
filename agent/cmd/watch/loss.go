package watch

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/continuous"
	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/internal/report"
)

// lossPollInterval is shorter than the restart of a container.
const lossPollInterval = time.Second / 2

var errLost = errors.New("the volume has lost its database")

// watchForLoss until the Pod ends. It notes a loss again and again, because the deletion of the files can go on.
func (s *sidecar) watchForLoss(ctx context.Context) {
	announce := sync.OnceFunc(func() { close(s.lost) })
	wait.UntilWithContext(ctx, func(context.Context) {
		if s.witness.SeesLoss() {
			_ = s.witness.Note() // reportLoss logs the error once.
			announce()
		}
	}, lossPollInterval)
}

// reportLoss returns when the container must end for the report, or when the Pod ends. The proxy ends once: it has
// nothing left to serve, and only a new container mounts a folder that has replaced the volume's.
func (s *sidecar) reportLoss(ctx context.Context, log func(error)) {
	log(errors.Join(errLost, s.witness.Note()))
	if !s.Pass(report.Message(report.Emptied()), true, log) {
		<-ctx.Done()
	}
}

// unlessLost keeps clients from a new database. The probes still pass, so that the kubelet kills no server.
func (s *sidecar) unlessLost(server *url.URL, next http.Handler) http.Handler {
	lost := proxy.ForBrowsers(server, http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
		proxy.Refuse(response, http.StatusServiceUnavailable,
			"The data is unavailable, because the volume has lost its database. Run kubectl chroma status.")
	}))
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.URL.EscapedPath() != proxy.Heartbeat && s.witness.SeesLoss() {
			lost.ServeHTTP(response, request)
			return
		}
		next.ServeHTTP(response, request)
	})
}

// backupsUnlessLost keeps an empty backup from becoming the latest one.
func (s *sidecar) backupsUnlessLost(next http.Handler) http.Handler {
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		switch {
		case !s.witness.SeesLoss(), request.URL.Path == report.PathContinuous:
			next.ServeHTTP(response, request)
		case request.URL.Path == report.PathStep: // After another error, the last step would delay the end of the Pod.
			_ = continuous.Refuse(response, errLost) // The client sees that the answer is incomplete.
		default:
			http.Error(response, errLost.Error(), http.StatusConflict)
		}
	})
}
