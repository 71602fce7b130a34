package agent

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestFailedBackupLeavesServerAlone(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 1000)
	secret := f.store.secret("demo", password)
	last := fmt.Sprintf("\nchroma_last_backup_timestamp_seconds %g\n", float64(f.mustBackup(t, secret).Time.Unix()))
	cases := map[string]struct {
		reason    string
		secret    []string
		arguments []string
		before    func(*testing.T)
		want      string
	}{
		"OtherRepository": {
			reason: "The Secret got another password, but the repository has the old one.", secret: f.store.secret("demo", "wrong-horse"),
			before: func(*testing.T) { f.knows("wrong-horse") }, want: "wrong password",
		},
		"OtherSecret": {reason: "The agent does not know the password.", secret: f.store.secret("other", "wrong-horse"), want: "needs the token"},
		"NoSecret": {
			reason: "To wait for the agent would not help.", secret: []string{}, arguments: []string{"--agent=https://127.0.0.1:1"}, want: "has no RESTIC_PASSWORD",
		},
		"FullVolume": {reason: "The copy does not fit.", arguments: []string{"--folder=" + smallVolume(t)}, want: "no space left on device"},
		"NoAgent":    {reason: "The server is stopped.", arguments: []string{"--agent=https://127.0.0.1:1"}, want: "cannot reach the agent"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.secret == nil {
				tc.secret = secret
			}
			if tc.before != nil {
				tc.before(t)
				defer f.knows(password)
			}
			message, succeeded := f.backup(t, tc.secret, append(tc.arguments, "--patience=0s")...)
			if succeeded || !strings.Contains(message, tc.want) {
				t.Errorf("\n%s\nwant %q, got %q", tc.reason, tc.want, message)
			}
			if count, err := f.chroma.Count(t.Context(), f.collection); err != nil || count != 1000 {
				t.Errorf("want all records, got %d: %v", count, err)
			}
			if metrics := scrape(t, f.agent); !strings.Contains(metrics, last) {
				t.Errorf("want the metric of the successful backup%sgot\n%s", last, metrics)
			}
		})
	}
	f.mustBackup(t, secret)
}

// outageAtUpload returns the Secret of a store that refuses connections from the first upload of data on.
// The function ends the outage.
func (s *store) outageAtUpload() (secret []string, end func()) {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: s.address})
	address := server.FreeAddress(s)
	serve := func(front *http.Server) {
		listener, err := (&net.ListenConfig{}).Listen(s.Context(), "tcp", address)
		must(s, err)
		go front.Serve(listener)
		s.Cleanup(func() { _ = front.Close() })
	}
	first := &http.Server{}
	first.Handler = http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.Method == http.MethodPut && strings.Contains(request.URL.Path, "/data/") {
			_ = first.Close()
			return
		}
		proxy.ServeHTTP(response, request)
	})
	serve(first)
	secret = append(s.secret("demo", password), "RESTIC_REPOSITORY=s3:http://"+address+"/backups/demo")
	return secret, func() { serve(&http.Server{Handler: proxy}) }
}

// TestArchivedFilesAreNamed has the answer of S3 for each file that a lifecycle rule has moved to an archive.
func TestArchivedFilesAreNamed(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 500)
	f.mustBackup(t, f.store.secret("demo", password))
	all, err := filepath.Glob(filepath.Join(f.store.folder, "buckets/backups/demo/data/*/*"))
	must(t, err)
	size := func(file string) int64 {
		info, err := os.Stat(file)
		must(t, err)
		return info.Size()
	}
	largest := slices.MaxFunc(all, func(a, b string) int { return int(size(a) - size(b)) })
	// Some rules spare small files, like those with restic's trees.
	for _, archived := range [][]string{{largest}, all} {
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: f.store.address})
		front := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
			isFile := func(file string) bool { return filepath.Base(file) == filepath.Base(request.URL.Path) }
			if request.Method != http.MethodGet || !slices.ContainsFunc(archived, isFile) {
				proxy.ServeHTTP(response, request)
				return
			}
			response.WriteHeader(http.StatusForbidden)
			_, _ = io.WriteString(response, "<Error><Code>InvalidObjectState</Code>"+
				"<Message>The operation is not valid for the object's storage class</Message></Error>")
		}))
		t.Cleanup(front.Close)
		secret := append(f.store.secret("demo", password), "RESTIC_REPOSITORY=s3:"+front.URL+"/backups/demo")
		ofBackup, _ := f.backup(t, secret)
		ofRestore, _ := run(t, secret, "restore", "--folder="+t.TempDir(), "--of=demo")
		for _, message := range []string{ofBackup, ofRestore} {
			if !strings.Contains(message, "archive storage class") {
				t.Errorf("with %d archived files, want the storage class as the cause, got %s", len(archived), message)
			}
		}
	}
	if message, succeeded := run(t, f.store.secret("demo", password), "restore", "--folder="+t.TempDir(), "--of=demo"); !succeeded {
		t.Errorf("the files are back, but: %s", message)
	}
}

// backUpIntoOutage returns when restic repeats an upload that the store has refused.
func (f fixture) backUpIntoOutage(t *testing.T) (command *exec.Cmd, terminationLog string, endOutage func()) {
	t.Helper()
	secret, endOutage := f.store.outageAtUpload()
	watched := watchRestic(t)
	terminationLog = filepath.Join(t.TempDir(), "message")
	command = agent(t, append(f.arguments(t), watched.flag, "--termination-log="+terminationLog)...)
	command.Env = append(command.Env, secret...)
	must(t, command.Start())
	watched.awaitRetry(t)
	return command, terminationLog, endOutage
}

func TestBackupContinuesWhenStoreReturns(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	f := start(t, 1000)
	command, log, endOutage := f.backUpIntoOutage(t)
	time.Sleep(12 * time.Second) // The outage lasts so long that a list would give up.
	endOutage()
	err := command.Wait()
	message, _ := os.ReadFile(log)
	var status v1alpha1.BackupStatus
	if err != nil || json.Unmarshal(message, &status) != nil || status.Warnings() != "" {
		t.Fatalf("want a backup without problems, got %v: %s", err, message)
	}
	restored := t.TempDir()
	if message, succeeded := run(t, f.store.secret("demo", password), "restore", "--folder="+restored, "--of=demo"); !succeeded {
		t.Fatal(message)
	}
	f.wantRecords(t, restored, 1000)
}

// TestBackupWithoutStore ends when Kubernetes stops it, and says why it did not succeed.
func TestBackupWithoutStore(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	f := start(t, 1000)
	command, log, _ := f.backUpIntoOutage(t)
	if err := command.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := command.Wait(); err == nil {
		t.Error("the backup succeeded without its store")
	}
	message, err := os.ReadFile(log)
	if want := "connection refused"; err != nil || !strings.Contains(string(message), want) {
		t.Errorf("want %q, got %q, %v", want, message, err)
	}
	if count, err := f.chroma.Count(t.Context(), f.collection); err != nil || count != 1000 {
		t.Errorf("want all records, got %d: %v", count, err)
	}
}

// TestLostFilesAreSavedAgain after a lifecycle rule of the bucket has deleted data that a new backup shares with an old one. The
// backups report the damage for as long as the repository has it.
func TestLostFilesAreSavedAgain(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 1000)
	secret := f.store.secret("demo", password)
	f.mustBackup(t, secret)
	if err := os.RemoveAll(filepath.Join(f.store.folder, "buckets", "backups", "demo", "data")); err != nil {
		t.Fatal(err)
	}
	if status := f.mustSave(t, secret); !strings.HasPrefix(status.RepositoryDamage, "restic check: ") {
		t.Errorf("the first backup is lost: want a failed check, got %+v", status)
	}
	restored := t.TempDir()
	if message, succeeded := run(t, secret, "restore", "--folder="+restored, "--of=demo"); !succeeded {
		t.Fatal(message)
	}
	f.wantRecords(t, restored, 1000)
	if status := f.mustSave(t, secret); status.RepositoryDamage != "" || !strings.Contains(status.Message, "passes it now") {
		t.Errorf("the retention has deleted the lost backup: want only a message, got %+v", status)
	}
	f.mustBackup(t, secret)
}

func TestKilledRestoreStartsAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	f := start(t, 1000)
	secret, folder := f.store.secret("demo", password), t.TempDir()
	f.mustBackup(t, secret)
	// A server without data has left its journal.
	if err := os.WriteFile(filepath.Join(folder, sqlite.Database+"-wal"), []byte("part"), 0o600); err != nil {
		t.Fatal(err)
	}
	for delay := 100 * time.Millisecond; delay < time.Second; delay += 100 * time.Millisecond {
		restore := agent(t, "restore", "--folder="+folder, "--of=demo", "--restic="+restic(t), "--termination-log="+os.DevNull)
		lose(t, restore, secret, func() { time.Sleep(delay) })
		if _, err := os.Stat(filepath.Join(folder, sqlite.Database)); err == nil {
			if _, err := snapshot.Verify(t.Context(), folder); err != nil {
				t.Fatalf("killed after %v: the volume has a part of the data: %v", delay, err)
			}
		}
	}
	if message, succeeded := run(t, secret, "restore", "--folder="+folder, "--of=demo"); !succeeded {
		t.Fatal(message)
	}
	f.wantRecords(t, folder, 1000)
}

// TestLostNodeStopsNoBackups after it took a backup with it. restic's locks stay in the repository.
func TestLostNodeStopsNoBackups(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 1000)
	secret, restic := f.store.secret("new", password), restic(t)
	backup := func() *exec.Cmd {
		return agent(t, append(f.arguments(t), "--restic="+restic, "--termination-log="+os.DevNull)...)
	}
	untilLocked := func() {
		for deadline := time.Now().Add(time.Minute); f.store.files("locks/*") == 0 && time.Now().Before(deadline); {
			time.Sleep(time.Millisecond)
		}
	}
	lose(t, backup(), secret, untilLocked) // It creates the repository.
	f.mustBackup(t, secret)
	// Like the deletion of old backups, a check locks the repository for itself.
	lose(t, exec.CommandContext(t.Context(), restic, "check"), secret, untilLocked)
	for _, delay := range []time.Duration{300 * time.Millisecond, time.Second, 2 * time.Second} {
		lose(t, backup(), secret, func() { time.Sleep(delay) })
	}
	f.mustBackup(t, secret)
	if count, err := f.chroma.Count(t.Context(), f.collection); err != nil || count != 1000 {
		t.Errorf("want all records, got %d: %v", count, err)
	}
}

// TestTwoFirstBackups create the same repository: the second one finds none yet, and replaces the configuration of the first one.
func TestTwoFirstBackups(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 100)
	restic, aside, secret := restic(t), t.TempDir(), f.store.secret("shared", password)
	second := agent(t, append(f.arguments(t), "--uid=other", "--restic="+restic, "--termination-log="+os.DevNull)...)
	text := `#!/bin/sh
case "$*" in *" unlock")
	[ -e ` + aside + `/config ] || (cd ` + f.store.folder + `/buckets/backups/shared && mv config keys ` + aside + ` &&
	` + strings.Join(second.Args, " ") + ` && mv ` + aside + `/keys/* keys) >&2 || exit ;;
esac
exec ` + restic + ` "$@"
`
	t.Setenv("RESTIC", resticScript(t, text))
	f.mustBackup(t, secret)
	for _, check := range []string{"check --read-data", "snapshots"} {
		command := exec.CommandContext(t.Context(), restic, strings.Fields(check)...)
		command.Env = append(command.Environ(), secret...)
		if output, err := command.CombinedOutput(); err != nil || check == "snapshots" && !strings.Contains(string(output), "2 snapshots") {
			t.Errorf("want two backups, and no damage, got %v:\n%s", err, output)
		}
	}
}

// lose a process and its children, after a wait.
func lose(t testing.TB, command *exec.Cmd, secret []string, wait func()) {
	t.Helper()
	command.Env = append(command.Environ(), secret...)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	// For restic, a killed process holds its lock until its parent has waited for it. So this process adopts the children.
	adoptOrphans(t)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	wait()
	_ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL) // It can have ended.
	_ = command.Wait()                                      // It was killed.
	for err := error(nil); err == nil || errors.Is(err, syscall.EINTR); {
		_, err = syscall.Wait4(-command.Process.Pid, nil, 0, nil)
	}
}

// smallVolume is too small for a copy. Only root can mount one.
func smallVolume(t testing.TB) string {
	t.Helper()
	folder := t.TempDir()
	if output, err := exec.CommandContext(t.Context(), "mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", folder).CombinedOutput(); err != nil {
		skip.CannotRunf(t, "cannot mount a small volume: %s", output)
	}
	t.Cleanup(func() { _ = exec.Command("umount", folder).Run() }) //nolint:noctx // The context of the test has ended.
	return folder
}
