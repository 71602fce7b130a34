package backup

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/agent/adminport"
	"github.com/function-chroma/function-chroma/agent/continuous"
	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
)

// fileEvents in the folder of a continuous backup has its report.ContinuousEvents.
const fileEvents = "events.json"

// Continuous saves the writes of a running server in steps.
type Continuous struct {
	termination.Log
	repository.Flags
	arguments.Continuous

	Address string `default:":8001" help:"Address at which to answer the readiness probe."`
	Secret  string `default:"/repository" help:"Folder with the Secret of the repository. The agent ends when it changes."`
}

// Run until the Pod ends, or until the container needs the new variables of its Secret.
func (c Continuous) Run(ctx context.Context, out io.Writer) error {
	interval := ptr.Deref(c.Interval, v1alpha1.DefaultContinuousInterval)
	if interval <= 0 {
		return fmt.Errorf("--interval must be positive, not %s", interval)
	}
	log := func(err error) { fmt.Fprintln(out, err) }
	repo, steps, err := c.OpenWithFolder(filepath.Join(c.Folder, "steps"))
	if err != nil {
		return err
	}
	full := Backup{Flags: c.Flags, Backup: c.Backup, RetryTimeout: time.Minute, unscheduled: true}
	full.Folder, full.Keep = filepath.Join(c.Folder, "full"), nil
	_ = os.RemoveAll(full.Folder) // A killed container leaves its copy.
	health := c.health(interval, log)
	routes := http.NewServeMux()
	routes.HandleFunc("GET "+report.PathCurrent, func(response http.ResponseWriter, _ *http.Request) {
		if !health.IsCurrent(time.Now()) {
			http.Error(response, "the continuous backup is delayed", http.StatusServiceUnavailable)
		}
	})
	go adminport.Serve(ctx, log, c.Address, routes, nil)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		defer stop()
		c.awaitNewSecret(ctx, out)
	}()
	(&continuous.Shipper{
		Repository: repo, Of: catalog.Source{UID: c.UID, Namespace: c.Namespace, Name: c.Name}, Folder: steps,
		Interval: interval, Post: full.agent().Post, Health: health, Out: out,
		Connect: func(ctx context.Context) (continuous.Connection, error) { return full.agent().Connect(ctx) },
		BackUp: func(ctx context.Context) (*v1alpha1.BackupStatus, error) {
			defer debug.FreeOSMemory()
			defer os.RemoveAll(full.Folder)
			return full.run(ctx, out)
		},
	}).Run(ctx)
	return nil
}

func (c Continuous) health(interval time.Duration, log func(error)) *continuous.Health {
	file := filepath.Join(c.Folder, fileEvents)
	health := &continuous.Health{
		Tolerated: report.ToleratedDelay(interval),
		Publish: func(events report.ContinuousEvents) {
			if err := writeEvents(file, events); err != nil {
				log(fmt.Errorf("cannot report to the function: %w", err))
			}
		},
	}
	var last report.ContinuousEvents
	if text, err := os.ReadFile(file); err == nil && json.Unmarshal(text, &last) == nil {
		health.Resume(last)
	}
	return health
}

// writeEvents replaces the file at once, because announce can read it at any time.
func writeEvents(file string, events report.ContinuousEvents) error {
	text, err := json.Marshal(events)
	if err != nil {
		return err
	}
	if err := os.WriteFile(file+".new", text, 0o600); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}

// awaitNewSecret returns when the kubelet has changed the files of the Secret. Variables change only with a restart.
func (c Continuous) awaitNewSecret(ctx context.Context, out io.Writer) {
	version := func() string {
		target, _ := os.Readlink(filepath.Join(c.Secret, "..data")) // Without a Pod, it never changes.
		return target
	}
	first := version()
	changed := func(context.Context) (bool, error) { return version() != first, nil }
	if wait.PollUntilContextCancel(ctx, termination.PollInterval, false, changed) == nil {
		fmt.Fprintln(out, "The Secret of the repository has changed, so the container restarts.")
	}
}
