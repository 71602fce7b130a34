package agent

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
)

// restic of a test. Its repositories have weak keys, because restic needs half a second for a strong one in each command.
// Only the restic that test/support/tools/build.sh builds has the flag.
func restic(t testing.TB) string {
	t.Helper()
	text := `#!/bin/sh
case "$*" in *init) set -- "$@" --insecure-kdf ;; esac
exec ` + program.Restic(t) + ` "$@"
`
	return resticScript(t, text)
}

// resticScript is a program that the agent runs in place of restic.
func resticScript(t testing.TB, text string) string {
	t.Helper()
	return program.Script(t, "restic", text)
}

// A watchedRestic also writes its errors into a log. Its flag is for the agent.
type watchedRestic struct{ flag, log string }

func watchRestic(t testing.TB) watchedRestic {
	t.Helper()
	log := filepath.Join(t.TempDir(), "log")
	script := resticScript(t, "#!/bin/bash\nexec "+restic(t)+` "$@" 2> >(tee -a `+log+" >&2)")
	return watchedRestic{flag: "--restic=" + script, log: log}
}

// retries so far, each with its pause and its cause.
func (w watchedRestic) retries() []string {
	text, _ := os.ReadFile(w.log) // It is missing until restic runs.
	return regexp.MustCompile(`retrying after .*`).FindAllString(string(text), -1)
}

// awaitRetry after a refused connection.
func (w watchedRestic) awaitRetry(t testing.TB) {
	t.Helper()
	must(t, wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, hangTimeout, true, func(context.Context) (bool, error) {
		return strings.Contains(strings.Join(w.retries(), "\n"), "connection refused"), nil
	}))
}

// A store for backups that speaks S3. It keeps its objects when it stops and starts again.
// In the quick tests it is only a folder, because the build of the server takes minutes.
type store struct {
	testing.TB

	program, folder, address string
	running                  *exec.Cmd
}

const storeKey, storeSecret = "ROOTCHROMA", "R00t.s3cret~c0de"

func startStore(t testing.TB) *store {
	t.Helper()
	s := &store{TB: t, folder: t.TempDir()}
	if !level.Includes(level.Merge) {
		return s
	}
	s.program, s.address = program.S3Server(t), server.FreeAddress(t)
	s.start()
	t.Cleanup(s.stop)
	return s
}

func (s *store) start() {
	s.Helper()
	for _, name := range []string{"buckets", "sidecar", "iam"} {
		if err := os.MkdirAll(filepath.Join(s.folder, name), 0o700); err != nil {
			s.Fatal(err)
		}
	}
	s.running = exec.Command(s.program, "--port", s.address, "--access", storeKey, "--secret", storeSecret, "--quiet", //nolint:noctx // stop ends it.
		"--iam-dir", filepath.Join(s.folder, "iam"), "posix", "--sidecar", filepath.Join(s.folder, "sidecar"), filepath.Join(s.folder, "buckets"))
	if err := s.running.Start(); err != nil {
		s.Fatal(err)
	}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		connection, err := (&net.Dialer{}).DialContext(s.Context(), "tcp", s.address)
		if err == nil {
			connection.Close()
			return
		}
		if time.Now().After(deadline) {
			s.Fatalf("the store does not start: %v", err)
		}
	}
}

func (s *store) stop() {
	_ = s.running.Process.Kill()
	_ = s.running.Wait() // It was killed.
}

// files of all repositories that match a pattern, like locks/*.
func (s *store) files(pattern string) int {
	found, err := filepath.Glob(filepath.Join(s.folder, "buckets", "*", "*", pattern))
	if err != nil {
		s.Fatal(err)
	}
	return len(found)
}

// create a repository, as users can. A backup needs longer for it, because another backup can do the same.
func (s *store) create(repository string) {
	s.Helper()
	plainRestic(s, s.secret(repository, password), "init")
}

// secret of a repository in the store, as environment variables.
func (s *store) secret(repository, password string) []string {
	if s.address == "" {
		return []string{"RESTIC_REPOSITORY=" + filepath.Join(s.folder, "buckets", "backups", repository), "RESTIC_PASSWORD=" + password}
	}
	return []string{
		"RESTIC_REPOSITORY=s3:http://" + s.address + "/backups/" + repository, "RESTIC_PASSWORD=" + password,
		"AWS_ACCESS_KEY_ID=" + storeKey, "AWS_SECRET_ACCESS_KEY=" + storeSecret,
	}
}
