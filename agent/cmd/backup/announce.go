package backup

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// Announce the events of a continuous backup to the function.
type Announce struct {
	termination.Log
	arguments.Announce
}

// Run until there are new events.
func (a Announce) Run(ctx context.Context, out io.Writer) error {
	relay := termination.Relay{TerminationLog: a.TerminationLog, Relayed: filepath.Join(a.Folder, "announced.json")}
	log := func(err error) { fmt.Fprintln(out, err) }
	_ = wait.PollUntilContextCancel(ctx, termination.PollInterval, true, func(context.Context) (bool, error) {
		message, _ := os.ReadFile(filepath.Join(a.Folder, fileEvents)) // It is missing until the first event.
		return relay.Pass(message, true, log) || relay.Repeat(message, termination.RepeatInterval, log), nil
	})
	return nil
}
