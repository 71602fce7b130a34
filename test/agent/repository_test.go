package agent

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// behind a proxy, which calls a function before each request. It returns the Secret of the repository demo.
func (s *store) behind(before func(*http.Request)) []string {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: s.address})
	front := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		before(request)
		proxy.ServeHTTP(response, request)
	}))
	s.Cleanup(front.Close)
	return append(s.secret("demo", password), "RESTIC_REPOSITORY=s3:"+front.URL+"/backups/demo")
}

// saveRandom data as a snapshot of a host.
func (s *store) saveRandom(host string) {
	s.Helper()
	folder := s.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "data"), []byte(rand.Text()), 0o600); err != nil {
		s.Fatal(err)
	}
	plainRestic(s, s.secret("demo", password), "backup", "--host="+host, folder)
}

// recorded runs the real restic. The function returns the commands so far.
func recorded(t *testing.T) (program repository.Repository, commands func() []string) {
	t.Helper()
	log := filepath.Join(t.TempDir(), "log")
	script := resticScript(t, "#!/bin/sh\necho $2 >>"+log+"\nexec "+restic(t)+` "$@"`)
	return repository.Flags{Restic: script}.Open(t.TempDir()), func() []string {
		text, _ := os.ReadFile(log)
		return strings.Fields(string(text))
	}
}

// TestPruneIsNoDamage: another Chroma deletes its backups after the check has read the index, and before it lists the files.
func TestPruneIsNoDamage(t *testing.T) {
	skip.Below(t, level.All)
	s := startStore(t)
	s.create("demo")
	s.saveRandom("apps/demo")
	s.saveRandom("apps/other")
	prune := exec.CommandContext(t.Context(), restic(t), "forget", "--prune", "--host=apps/other", "--unsafe-allow-remove-all")
	prune.Env = append(prune.Environ(), s.secret("demo", password)...)
	pruneOnce := sync.OnceValue(prune.Run)
	fixture{TB: t}.environment(s.behind(func(request *http.Request) {
		if strings.HasPrefix(request.URL.Query().Get("prefix"), "demo/data") {
			_ = pruneOnce() // The test checks the result.
		}
	}))
	program, commands := recorded(t)
	damaged, err := program.Prepare(t.Context(), catalog.Source{UID: "demo"})
	if err := errors.Join(err, pruneOnce()); damaged || err != nil {
		t.Errorf("want no damage, got %t, %v", damaged, err)
	}
	if diff := cmp.Diff([]string{"init", "unlock", "check", "check"}, commands()); diff != "" {
		t.Errorf("commands of restic: -want, +got:\n%s", diff)
	}
}

// TestCheckWithoutLockHasNoResult, even if the repository is damaged.
func TestCheckWithoutLockHasNoResult(t *testing.T) {
	skip.Below(t, level.All)
	s := startStore(t)
	s.create("demo")
	s.saveRandom("apps/demo")
	if err := os.RemoveAll(filepath.Join(s.folder, "buckets", "backups", "demo", "data")); err != nil {
		t.Fatal(err)
	}
	fixture{TB: t}.environment(s.secret("demo", password))
	other := exec.CommandContext(t.Context(), restic(t), "backup", "--stdin") // It has its lock until its input ends.
	input, err := other.StdinPipe()
	if err != nil || other.Start() != nil {
		t.Fatalf("cannot start restic: %v", err)
	}
	for s.files("locks/*") == 0 && t.Context().Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	program, _ := recorded(t)
	short, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	defer cancel()
	if damaged, err := program.Prepare(short, catalog.Source{UID: "demo"}); damaged || err == nil {
		t.Errorf("without the lock: want an error and no damage, got %t, %v", damaged, err)
	}
	_ = input.Close()
	_ = other.Wait() // It has nothing to save.
	if damaged, err := program.Prepare(t.Context(), catalog.Source{UID: "demo"}); !damaged || err != nil {
		t.Errorf("with the lock: want damage, got %t, %v", damaged, err)
	}
}

// addUser without any permission.
func (s *store) addUser(key, secret string) {
	s.Helper()
	command := exec.CommandContext(s.Context(), s.program, "admin", "--access", storeKey, "--secret", storeSecret,
		"--endpoint-url", "http://"+s.address, "create-user", "--access", key, "--secret", secret, "--role", "user")
	if output, err := command.CombinedOutput(); err != nil {
		s.Fatalf("cannot create a user: %v:\n%s", err, output)
	}
}

// restic alone would repeat most of these requests for 15 minutes.
func TestRefusalOfStoreEndsQuickly(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	f := start(t, 100)
	f.store.addUser("GUESTCHROMA", "Gu3st.s3cret")
	untrusted := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(untrusted.Close)
	repository := func(address string) []string { return []string{"RESTIC_REPOSITORY=s3:" + address} }
	closed := repository("http://" + server.FreeAddress(t) + "/backups/demo")
	for name, tc := range map[string]struct {
		change []string
		// want in the message, in lower case.
		want string
		// backsUp: the first backup creates what is missing.
		backsUp bool
	}{
		"WrongKey":     {change: []string{"AWS_ACCESS_KEY_ID=NOSUCHKEY"}, want: "access key"},
		"WrongSecret":  {change: []string{"AWS_SECRET_ACCESS_KEY=wr0ng.s3cret"}, want: "signature"},
		"Denied":       {change: []string{"AWS_ACCESS_KEY_ID=GUESTCHROMA", "AWS_SECRET_ACCESS_KEY=Gu3st.s3cret"}, want: "access denied"},
		"NoBucket":     {change: repository("http://" + f.store.address + "/missing/demo"), want: "bucket does not exist", backsUp: true},
		"NoRepository": {change: repository("http://" + f.store.address + "/backups/missing"), want: "does not exist", backsUp: true},
		"NoTLS":        {change: repository("https://" + f.store.address + "/backups/demo"), want: "http response"},
		"Untrusted":    {change: repository(untrusted.URL + "/backups/demo"), want: "certificate"},
		"Closed":       {change: closed, want: "connection refused"},
		// With a region, the S3 client repeats each request before restic does.
		"ClosedRegion": {change: []string{closed[0], "AWS_DEFAULT_REGION=eu"}, want: "connection refused"},
	} {
		secret := append(f.store.secret("demo", password), tc.change...)
		commands := [][]string{{"snapshots", "--of=apps/demo"}, {"restore", "--of=demo", "--folder=" + t.TempDir()}, f.arguments(t)}
		if tc.want == "connection refused" {
			commands = slices.Delete(commands, 1, 2) // A restore waits for the store.
		}
		for _, arguments := range commands {
			if tc.backsUp && arguments[0] == "backup" {
				continue
			}
			t.Run(name+"/"+arguments[0], func(t *testing.T) {
				t.Parallel()
				watched := watchRestic(t)
				message, succeeded := run(t, secret, append(arguments, watched.flag)...)
				if succeeded || !strings.Contains(strings.ToLower(message), tc.want) {
					t.Errorf("want %q, got: %s", tc.want, message)
				}
				// restic doubles its pauses, and begins with about a second.
				most := 4
				if name == "Closed" && arguments[0] == "backup" { // It waits for the NetworkPolicies of its new Pod, like a restore.
					most = 6
				}
				if retries := watched.retries(); len(retries) > most {
					t.Errorf("want the agent to stop restic within %d pauses, got %q", most, retries)
				}
			})
		}
	}
}

// TestRevokedKeyEndsBackup that has begun, and has restic's lock.
func TestRevokedKeyEndsBackup(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 100)
	revoked, mutex := false, sync.Mutex{}
	secret := f.store.behind(func(request *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		if revoked = revoked || request.Method == http.MethodPut && strings.Contains(request.URL.Path, "/data/"); revoked {
			request.Header.Set("Authorization", strings.Replace(request.Header.Get("Authorization"), storeKey, "REVOKED", 1))
		}
	})
	message, succeeded := f.backup(t, secret)
	if succeeded || !strings.Contains(strings.ToLower(message), "access key") {
		t.Errorf("want the cause, got: %s", message)
	}
}

// TestListWaitsForStore for a moment: a NetworkPolicy can refuse the first connections of a new Pod.
func TestListWaitsForStore(t *testing.T) {
	skip.Below(t, level.All)
	s := startStore(t)
	s.create("demo")
	s.stop()
	watched, output := watchRestic(t), &strings.Builder{}
	list := agent(t, "snapshots", "--of=apps/demo", watched.flag, "--termination-log="+os.DevNull)
	list.Env, list.Stdout = append(list.Env, s.secret("demo", password)...), output
	must(t, list.Start())
	watched.awaitRetry(t)
	s.start()
	if err := list.Wait(); err != nil {
		t.Errorf("%v: %s", err, output)
	}
}

// No user may be waiting for a restore, so it outlasts a restart of the store.
func TestRestoreWaitsForStore(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := startStore(t)
	s.create("demo")
	s.stop()
	started := make(chan struct{})
	time.AfterFunc(12*time.Second, func() {
		defer close(started)
		s.start()
	})
	message, _ := run(t, s.secret("demo", password), "restore", "--of=demo", "--folder="+t.TempDir())
	if !strings.Contains(message, "has no backup of demo") {
		t.Errorf("want the answer of the empty repository, got: %s", message)
	}
	<-started
}
