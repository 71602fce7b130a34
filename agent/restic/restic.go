// Package restic runs the program restic. No other package knows its arguments, exit codes and messages.
package restic

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// PasswordVariable is restic's name for the password of a repository.
const PasswordVariable = "RESTIC_PASSWORD"

// A Client of one repository. The environment has its address and credentials, under restic's own names.
type Client struct {
	// Program is the path of restic.
	Program string
	// Scratch is a folder for the cache and other temporary files.
	Scratch string

	// password instead of the one in the environment.
	password string
	// compression of new data. Empty: the fastest one.
	compression string
	// allCPUs may be used, because no server runs.
	allCPUs bool
}

type connectDeadlineKey struct{}

// WithConnectTimeout ends restic's retries for an unreachable store after a time. Unlike a deadline, it interrupts no
// work with a store that answers.
func WithConnectTimeout(ctx context.Context, timeout time.Duration) context.Context {
	return context.WithValue(ctx, connectDeadlineKey{}, time.Now().Add(timeout))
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
	problems := &problems{giveUp: giveUp, connectBy: connectBy, refusals: map[string]int{}}
	//nolint:gosec // The caller names the program.
	command := exec.CommandContext(ctx, c.Program, append([]string{"--json"}, arguments...)...)
	command.Dir, command.Env, command.Stdout, command.Stderr = folder, environment, output, problems
	// An interrupted restic removes its lock from the repository.
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	command.WaitDelay = 20 * time.Second
	err = command.Run()
	if ended, ok := errors.AsType[*exec.ExitError](err); ok {
		text := cmp.Or(problems.hopeless, message(problems.all))
		if errors.Is(ctx.Err(), context.DeadlineExceeded) && (text == "" || strings.Contains(text, "context canceled")) {
			text = "the store did not answer in time"
		}
		return &Failure{
			Command: arguments[0], Code: ended.ExitCode(), Message: withoutCredentials(text, os.Environ()),
			noBucket: strings.Contains(withoutAddresses(text), "bucket does not exist"),
		}
	}
	if err != nil {
		return fmt.Errorf("cannot run restic: %w", err)
	}
	return nil
}

// Password of the repository, without the newline that a Secret can have. restic does the same with a file.
func Password() string { return strings.TrimSpace(os.Getenv(PasswordVariable)) }

func (c Client) environment() ([]string, error) {
	// The Secret can override these. With vectors, the fastest compression saves 15 % of the time, and needs 3 % more
	// space.
	environment := []string{"RESTIC_COMPRESSION=" + cmp.Or(c.compression, "fastest"), "RESTIC_PROGRESS_FPS=1"}
	if !c.allCPUs {
		// With two CPUs, restic is hardly faster, but on a small node a write of the server waits up to 0.8 s for it instead
		// of 0.3 s.
		environment = append(environment, "GOMAXPROCS=1")
	}
	environment = append(environment, os.Environ()...)
	environment = append(environment, "TMPDIR="+c.Scratch, "RESTIC_CACHE_DIR="+filepath.Join(c.Scratch, "cache"),
		PasswordVariable+"="+cmp.Or(c.password, Password()))
	if os.Getenv("SSL_CERT_FILE") != "" {
		return environment, nil
	}
	certificates := filepath.Join(c.Scratch, "certificates.pem")
	if err := writeRoots(certificates); err != nil {
		return nil, err
	}
	return append(environment, "SSL_CERT_FILE="+certificates), nil
}
