package main

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// program of a test: test/support/tools/build.sh builds it, or a variable names it.
func program(t testing.TB, name, variable string) string {
	t.Helper()
	if path := os.Getenv(variable); path != "" {
		return path
	}
	path, err := filepath.Abs("../.cache/bin/" + name)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(path); err != nil {
		skip.CannotRunf(t, "there is no %[1]s: run test/support/tools/build.sh .cache/bin %[1]s, or name it in %[2]s", name, variable)
	}
	return path
}

// restic of a test. Its repositories have weak keys, because restic needs half a second for a strong one in each command.
// Only the restic that test/support/tools/build.sh builds has the flag.
func restic(t testing.TB) string {
	t.Helper()
	text := `#!/bin/sh
case "$*" in *init) set -- "$@" --insecure-kdf ;; esac
exec ` + program(t, "restic", "RESTIC") + ` "$@"
`
	script := filepath.Join(t.TempDir(), "restic")
	if err := os.WriteFile(script, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
	return script
}

// A store for backups that speaks S3. It keeps its objects when it stops and starts again.
type store struct {
	testing.TB

	program, folder, address string
	running                  *exec.Cmd
}

const storeKey, storeSecret = "ROOTCHROMA", "R00t.s3cret~c0de"

func startStore(t testing.TB) *store {
	t.Helper()
	s := &store{TB: t, program: program(t, "versitygw", "VERSITYGW"), folder: t.TempDir(), address: server.FreeAddress(t)}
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
	return []string{
		"RESTIC_REPOSITORY=s3:http://" + s.address + "/backups/" + repository, backup.PasswordVariable + "=" + password,
		"AWS_ACCESS_KEY_ID=" + storeKey, "AWS_SECRET_ACCESS_KEY=" + storeSecret,
	}
}
