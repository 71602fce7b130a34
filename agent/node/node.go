// Package node has what the commands on a volume need from their Node: its boot, and its lock on the volume.
package node

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/internal/report"
)

// LockVolume for an init container.
func LockVolume(ctx context.Context, folder string, out io.Writer) (unlock func(), err error) {
	return volume.Lock(ctx, folder, sync.OnceFunc(func() {
		fmt.Fprintln(out, "Waiting until no other program uses the volume. "+
			"The server of a force-deleted Pod may still run on this node.")
		report.Log(out)(report.Progress{Step: report.StepWaitForVolume})
	}))
}

// BootID of the Node. If it is empty, the volume is checked completely.
func BootID() string {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return strings.TrimSpace(string(id))
}
