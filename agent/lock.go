package main

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/procfs"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/openfiles"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/internal/report"
)

// untilServerEnded is how often watch looks for the sockets of a server that is stopping.
const untilServerEnded = 50 * time.Millisecond

// The next Pod waits while the server exits and the agent syncs. The sync of one file cannot be interrupted.
const longestExit, longestSync = 3 * time.Second, 15 * time.Second

// lockVolume for an init container.
func lockVolume(ctx context.Context, folder string, out io.Writer) (unlock func(), err error) {
	return volume.Lock(ctx, folder, sync.OnceFunc(func() {
		fmt.Fprintln(out, "Waiting until no other program uses the volume. The server of a force-deleted Pod may still run on this node.")
		report.Log(out)(report.Progress{Step: report.StepWaitForVolume})
	}))
}

// outliveServer returns when the server has no socket left. It stops listening at SIGTERM, but still writes for its open requests.
func (w Watch) outliveServer() {
	server, err := url.Parse(w.Server)
	if err != nil {
		return
	}
	for hasSocket(server.Port()) {
		time.Sleep(untilServerEnded)
	}
}

// syncIndexes once no process can write them. Without that, the next start is only slower.
func (w Watch) syncIndexes(ctx context.Context, files *openfiles.Raiser, log func(error)) {
	ended := func(context.Context) (bool, error) { return files.Unused(), nil }
	if files.Limit() == 0 || wait.PollUntilContextTimeout(ctx, untilServerEnded, longestExit, true, ended) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, longestSync)
	defer cancel()
	if err := w.locked(func() error { return volume.SyncIndexes(ctx, w.Folder, bootID()) }); err != nil {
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
		if socket.Inode != 0 && strconv.FormatUint(socket.LocalPort, 10) == port { // Without an inode, only the kernel has it.
			return true
		}
	}
	return false
}
