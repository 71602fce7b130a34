// Package restic runs the program restic. No other package knows its arguments, exit codes and messages.
package restic

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"
)

// A Client of one repository. The environment has its address and credentials, under restic's own names.
type Client struct {
	// Program is the path of restic.
	Program string
	// Scratch is a folder for the cache and other temporary files.
	Scratch string

	// password instead of the one in the environment.
	password string
	// secret is a folder instead of secretFolder.
	secret string
	// compression of new data. Empty: the fastest one.
	compression string
	// allCPUs may be used, because no server runs.
	allCPUs bool
	// frugal makes restic collect its garbage early.
	frugal bool
}

type connectDeadlineKey struct{}

// WithConnectTimeout ends restic's retries for an unreachable store after a time. Unlike a deadline, it interrupts no
// work with a store that answers.
func WithConnectTimeout(ctx context.Context, timeout time.Duration) context.Context {
	return context.WithValue(ctx, connectDeadlineKey{}, time.Now().Add(timeout))
}

type watchKey struct{}

// A watch is for a user who waits for restic. The zero value changes nothing.
type watch struct {
	patience time.Duration
	log      io.Writer
}

// WithWatch is WithConnectTimeout for a user who waits. It also logs why restic repeats a request, and stops restic when one request has
// failed for that time, whatever the cause. restic itself would go on for 15 minutes, with pauses of a minute.
func WithWatch(ctx context.Context, patience time.Duration, log io.Writer) context.Context {
	return context.WithValue(WithConnectTimeout(ctx, patience), watchKey{}, watch{patience: patience, log: log})
}

func watchOf(ctx context.Context) watch {
	found, _ := ctx.Value(watchKey{}).(watch)
	return found
}

// run restic, and return its output.
func (c Client) run(ctx context.Context, arguments ...string) ([]byte, error) {
	output := &bytes.Buffer{}
	err := c.stream(ctx, c.Scratch, output, arguments...)
	return output.Bytes(), err
}

// stream the output of restic while it runs in a folder.
func (c Client) stream(ctx context.Context, folder string, output io.Writer, arguments ...string) error {
	environment, err := c.environment()
	if err != nil {
		return err
	}
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	connectBy, _ := ctx.Value(connectDeadlineKey{}).(time.Time)
	problems := &problems{
		giveUp: giveUp, connectBy: connectBy, refusals: map[string]int{},
		watch: watchOf(ctx), environment: environment, failingSince: map[string]time.Time{},
	}
	leftLock := c.leftLock()
	if leftLock != "" { // That lock never ends.
		arguments = append(slices.Clip(arguments), "--retry-lock=0")
	}
	//nolint:gosec // The caller names the program.
	command := exec.CommandContext(ctx, c.Program, append([]string{"--json"}, arguments...)...)
	command.Dir, command.Env, command.Stdout, command.Stderr = folder, environment, output, problems
	// An interrupted restic removes its lock from the repository.
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	command.WaitDelay = 20 * time.Second
	err = command.Run()
	refused := refusedDeletion(problems.all)
	refused.cause = withoutCredentials(refused.cause, environment)
	if refused.ofLock {
		c.rememberLeftLock(refused.cause)
	}
	if err == nil {
		return nil
	}
	ended, ok := errors.AsType[*exec.ExitError](err)
	if !ok {
		return fmt.Errorf("cannot run restic: %w", err)
	}
	text := cmp.Or(problems.hopeless, message(problems.all))
	timedOut := errors.Is(ctx.Err(), context.DeadlineExceeded) &&
		(text == "" || strings.Contains(text, "context canceled"))
	if timedOut {
		text = "the store did not answer in time"
	}
	if timedOut || ended.ExitCode() == exitLocked { // restic reads all locks before it begins.
		refused.cause = cmp.Or(refused.cause, leftLock)
	}
	return &Failure{
		Command: arguments[0], Code: ended.ExitCode(), Message: withoutCredentials(text, environment),
		original: withoutAddresses(text), undeleted: refused.cause, outlasted: problems.outlasted,
	}
}
