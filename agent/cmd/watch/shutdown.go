package watch

import (
	"context"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/procfs"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/node"
	"github.com/function-chroma/function-chroma/agent/openfiles"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
)

// exitPollInterval is how often watch looks for the sockets of a server that is stopping.
const exitPollInterval = 50 * time.Millisecond

// The next Pod waits while the server exits and the agent syncs. The sync of one file cannot be interrupted.
const exitTimeout, syncTimeout = 3 * time.Second, 15 * time.Second

// outliveServer returns when the server has no socket left. It stops listening at SIGTERM, but still writes for its
// open requests.
func (s *sidecar) outliveServer() {
	server, err := url.Parse(s.Server)
	if err != nil {
		return
	}
	for hasSocket(server.Port()) {
		time.Sleep(exitPollInterval)
	}
}

// serverEnded is closed when the server can acknowledge no more writes.
func (s *sidecar) serverEnded() <-chan struct{} {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		s.outliveServer()
	}()
	return ended
}

// syncIndexes once no process can write them. Without that, the next start is only slower.
func (s *sidecar) syncIndexes(ctx context.Context, files *openfiles.Raiser, log func(error)) {
	ended := func(context.Context) (bool, error) { return files.Unused(), nil }
	if files.Limit() == 0 || wait.PollUntilContextTimeout(ctx, exitPollInterval, exitTimeout, true, ended) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	if err := s.locked(func() error { return keeper.SyncIndexes(ctx, s.Folder, node.BootID()) }); err != nil {
		log(err)
	}
}

// hasSocket says whether a process of the Pod listens on a port, or has a connection that it accepted there.
func hasSocket(port string) bool {
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return false
	}
	// A node can lack either kind of address.
	four, _ := proc.NetTCP() //nolint:staticcheck // Netlink would be faster, but a Pod has few sockets.
	six, _ := proc.NetTCP6() //nolint:staticcheck // The same.
	for _, socket := range slices.Concat(four, six) {
		// Without an inode, only the kernel has it.
		if socket.Inode != 0 && strconv.FormatUint(socket.LocalPort, 10) == port {
			return true
		}
	}
	return false
}
