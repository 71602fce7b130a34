// Package backup saves copies of a Chroma's database with restic, and finds and restores them.
package backup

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
	"regexp"
	"strings"
	"syscall"
	"time"
)

// Exit codes of restic.
const (
	// exitAbsent says that the store does not show the file config.
	exitAbsent = 10
	// exitLocked says that another program locks the repository.
	exitLocked = 11
	// exitPassword says that the password opens no key.
	exitPassword = 12
)

// Restic runs the program restic. The environment has the address and the credentials of the repository, under restic's own names.
type Restic struct {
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
	// ConnectBy is the time of the last retry if the store is unreachable. Zero: restic decides.
	ConnectBy time.Time
}

// A Failure of restic.
type Failure struct {
	Command string
	// Code is the exit code.
	Code int
	// Message of restic, without credentials.
	Message string
	// noBucket is from the original message: a short password can be a part of its words.
	noBucket bool
}

func (f *Failure) Error() string { return fmt.Sprintf("restic %s: %s", f.Command, f.Message) }

// run restic in a folder, and return its output.
func (r Restic) run(ctx context.Context, folder string, arguments ...string) ([]byte, error) {
	output := &bytes.Buffer{}
	err := r.stream(ctx, folder, output, arguments...)
	return output.Bytes(), err
}

// stream the output of restic while it runs in a folder.
func (r Restic) stream(ctx context.Context, folder string, output io.Writer, arguments ...string) error {
	environment, err := r.environment()
	if err != nil {
		return err
	}
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	problems := &problems{giveUp: giveUp, connectBy: r.ConnectBy, refusals: map[string]int{}}
	command := exec.CommandContext(ctx, r.Program, append([]string{"--json"}, arguments...)...) //nolint:gosec // The caller names the program.
	command.Dir, command.Env, command.Stdout, command.Stderr = folder, environment, output, problems
	// An interrupted restic removes its lock from the repository.
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	command.WaitDelay = 20 * time.Second
	err = command.Run()
	if ended := (*exec.ExitError)(nil); errors.As(err, &ended) {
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

// secret is the password without the newline that a Secret can have. restic does the same with a password in a file.
func (r Restic) secret() string {
	return cmp.Or(r.password, strings.TrimSpace(os.Getenv(PasswordVariable)))
}

func (r Restic) environment() ([]string, error) {
	// The Secret can override these. With vectors, the fastest compression saves 15 % of the time, and needs 3 % more space.
	environment := []string{"RESTIC_COMPRESSION=" + cmp.Or(r.compression, "fastest"), "RESTIC_PROGRESS_FPS=1"}
	if !r.allCPUs {
		// With two CPUs, restic is hardly faster, but on a small node a write of the server waits up to 0.8 s for it instead of 0.3 s.
		environment = append(environment, "GOMAXPROCS=1")
	}
	environment = append(environment, os.Environ()...)
	environment = append(environment, "TMPDIR="+r.Scratch, "RESTIC_CACHE_DIR="+filepath.Join(r.Scratch, "cache"), PasswordVariable+"="+r.secret())
	if os.Getenv("SSL_CERT_FILE") != "" {
		return environment, nil
	}
	certificates := filepath.Join(r.Scratch, "certificates.pem")
	if err := writeRoots(certificates); err != nil {
		return nil, err
	}
	return append(environment, "SSL_CERT_FILE="+certificates), nil
}

// retried is how restic reports a request that it repeats, the pause, and the cause.
var retried = regexp.MustCompile(`(.*) returned error, retrying after (\S+): (.+)`)

// message is the last thing that restic reports. If it was interrupted, it is why restic repeated a request.
func message(problems []byte) string {
	lines := strings.Split(strings.TrimSpace(string(problems)), "\n")
	last := lines[len(lines)-1]
	if repeated := retried.FindAllStringSubmatch(string(problems), -1); repeated != nil && strings.Contains(last, context.Canceled.Error()) {
		return repeated[len(repeated)-1][3]
	}
	first, _, _ := strings.Cut(strings.ReplaceAll(textOf(last), "Fatal: ", ""), "\n")
	return first
}

// query of a URL. Azure has its SAS token there.
var query = regexp.MustCompile(`\?[^\s"]+`)

// withoutCredentials removes the values of secret environment variables from a text, and the queries of URLs.
func withoutCredentials(text string, environment []string) string {
	text = query.ReplaceAllString(text, "?***")
	for _, variable := range environment {
		name, value, _ := strings.Cut(variable, "=")
		for _, word := range []string{"PASS", "SECRET", "KEY", "TOKEN"} {
			if strings.Contains(name, word) && value != "" {
				text = strings.ReplaceAll(text, value, "***")
			}
		}
	}
	return text
}
