package watch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/procfs"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/node"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/retry"
)

// exitPollInterval is how often watch looks for the sockets of a server that is stopping.
const exitPollInterval = 50 * time.Millisecond

// The next Pod waits while the server exits and the agent syncs. The sync of one file cannot be interrupted.
const exitTimeout, syncTimeout = 3 * time.Second, 15 * time.Second

// stopTimeout is longer than the grace period of the Pod. After it, the signal was for this container alone.
const stopTimeout = 40 * time.Second

// outliveServer says whether the server has closed its last socket in time. It stops listening at SIGTERM, but still
// writes for its open requests.
func (s *sidecar) outliveServer() bool {
	for began := time.Now(); hasSocket(s.server.Port()); time.Sleep(exitPollInterval) {
		if time.Since(began) > stopTimeout {
			return false
		}
	}
	return true
}

// serverEnded is closed when the server can acknowledge no more writes.
func (s *sidecar) serverEnded() <-chan struct{} {
	ended := make(chan struct{})
	go func() {
		if s.outliveServer() {
			close(ended)
		}
	}()
	return ended
}

// syncIndexes once no process can write them. Without that, the next start is only slower.
func (s *sidecar) syncIndexes(ctx context.Context, log func(error)) {
	ended := func(context.Context) (bool, error) { return s.files.Unused(), nil }
	if s.files.Limit() == 0 || wait.PollUntilContextTimeout(ctx, exitPollInterval, exitTimeout, true, ended) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	if err := s.locked(func() error { return keeper.SyncIndexes(ctx, s.Folder, node.BootID()) }); err != nil {
		log(err)
	}
}

// stop after the server. An error or a kill tells the function that the database is still in WAL mode, so the agent
// tries to end that mode for longer than the usual grace period.
func (s *sidecar) stop(ctx context.Context, log func(error)) error {
	if !s.outliveServer() {
		return errors.New("timed out waiting for the server to stop")
	}
	s.syncIndexes(ctx, log)
	if s.witness.SeesLoss() {
		return nil
	}
	logOnce := sync.Once{}
	return retry.Policy{Timeout: stopTimeout, Pause: exitPollInterval}.Do(ctx, func() (bool, error) {
		err := s.locked(func() error { return keeper.LeaveWAL(ctx, s.Folder) })
		if err != nil && !sqlite.IsBusy(err) { // The agent's own connections need a moment to close.
			logOnce.Do(func() { log(fmt.Errorf("cannot end SQLite's WAL mode yet: %w", err)) })
		}
		return true, err
	})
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
