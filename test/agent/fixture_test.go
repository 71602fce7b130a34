package agent

import (
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const (
	version  = "1.5.9"
	password = "correct-horse"
)

// A fixture is a Chroma with its agent, and a store for its backups.
type fixture struct {
	testing.TB

	store *store
	// version of the server.
	version string
	// folder of the volume.
	folder string
	// agent is its URL for the plugin, and backups its address for backups.
	agent, backups string
	chroma         *client.Client
	collection     string
	// password file of the agent. Kubernetes mounts it from the Secret.
	password string
	// stop the server and the agent. Otherwise they end with the test.
	stop func()
	// continuous is the flag of the agent beside the server.
	continuous bool
}

func start(t testing.TB, records int) fixture {
	t.Helper()
	return startVersion(t, version, records)
}

func startVersion(t testing.TB, version string, records int) fixture {
	t.Helper()
	return newFixture(t, version).start(records)
}

func newFixture(t testing.TB, version string) fixture {
	t.Helper()
	f := fixture{TB: t, backups: server.FreeAddress(t), store: startStore(t), folder: t.TempDir(), password: filepath.Join(t.TempDir(), "password")}
	f.version = version
	f.knows(password)
	f.store.create("demo")
	return f
}

func (f fixture) start(records int) fixture {
	t := f.TB
	t.Helper()
	f = f.serve()
	collection, err := f.chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
	if err != nil {
		t.Fatal(err)
	}
	f.collection = collection.ID
	for first := 0; first < records; first += 500 {
		add(t, f.chroma, f.collection, first, 500)
	}
	return f
}

// serve the volume as a Pod does.
func (f fixture) serve(forPrepare ...string) fixture {
	f.Helper()
	prepare(f.TB, f.folder, f.version, forPrepare...)
	url, stop := watch(f.TB, f.folder, "--password="+f.password, "--backups="+f.backups,
		"--continuous="+strconv.FormatBool(f.continuous))
	awaitListener(f.TB, f.backups)
	running := server.Start(f.TB, server.Require(f.TB, f.version), server.Options{Volume: f.folder})
	f.agent, f.chroma = url, client.New(running.URL)
	f.stop = func() {
		server.StopClean(f.TB, running)
		stop()
	}
	return f
}

// awaitListener of the agent. On a busy machine, the server can answer first.
func awaitListener(t testing.TB, address string) {
	t.Helper()
	must(t, retry.Policy{Timeout: time.Minute, Pause: 10 * time.Millisecond}.Do(t.Context(), func() (bool, error) {
		connection, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", address)
		if err != nil {
			return true, err
		}
		return false, connection.Close()
	}))
}

func (f fixture) knows(password string) {
	f.Helper()
	if err := os.WriteFile(f.password, []byte(password), 0o600); err != nil {
		f.Fatal(err)
	}
}

// run a command of the agent with a Secret, as Kubernetes does, and return its termination message.
func run(t testing.TB, secret []string, arguments ...string) (message string, succeeded bool) {
	t.Helper()
	message, code := runForCode(t, secret, arguments...)
	return message, code == 0
}

func runForCode(t testing.TB, secret []string, arguments ...string) (message string, code int) {
	t.Helper()
	log := filepath.Join(t.TempDir(), "message")
	command := agent(t, slices.Concat(arguments[:1], []string{"--restic=" + restic(t), "--termination-log=" + log}, arguments[1:])...)
	command.Env = append(command.Env, secret...)
	printed := &strings.Builder{}
	command.Stdout, command.Stderr = printed, printed
	must(t, command.Start())
	if _, isTest := t.(*testing.T); isTest { // A benchmark can have much more data.
		defer time.AfterFunc(hangTimeout, func() { _ = command.Process.Kill() }).Stop()
	}
	_ = command.Wait() // The caller gets the exit code.
	output := printed.String()
	text, readErr := os.ReadFile(log)
	if readErr != nil {
		t.Fatalf("cannot read the result: %v:\n%s", readErr, output)
	}
	for _, variable := range secret {
		if name, value, _ := strings.Cut(variable, "="); name != "RESTIC_REPOSITORY" && strings.Contains(output+string(text), value) {
			t.Errorf("the output has %s:\n%s", name, output)
		}
	}
	return string(text), command.ProcessState.ExitCode()
}

func (f fixture) backup(t testing.TB, secret []string, more ...string) (message string, succeeded bool) {
	t.Helper()
	return run(t, secret, append(f.arguments(t), more...)...)
}

// arguments of a backup.
func (f fixture) arguments(t testing.TB) []string {
	image := "docker.io/chromadb/chroma:" + version
	if server.IsVecturaDB(f.version) {
		image = "example.org/vecturadb:" + f.version
	}
	return []string{
		"backup", "--agent=https://" + f.backups, "--folder=" + t.TempDir(), "--uid=demo", "--namespace=apps", "--name=demo",
		"--image=" + image, "--product=" + productOf(f.version), "--keep=last=2",
	}
}

// mustBackup without any problem.
func (f fixture) mustBackup(t testing.TB, secret []string, more ...string) v1alpha1.BackupStatus {
	t.Helper()
	status := f.mustSave(t, secret, more...)
	if status.Warnings() != "" || len(status.IncompleteCollections()) > 0 {
		t.Fatalf("want a backup without problems, got %+v", status)
	}
	return status
}

func (f fixture) mustSave(t testing.TB, secret []string, more ...string) (status v1alpha1.BackupStatus) {
	t.Helper()
	message, succeeded := f.backup(t, secret, more...)
	if err := json.Unmarshal([]byte(message), &status); err != nil || !succeeded || status.Snapshot == "" {
		t.Fatalf("want a backup, got %s", message)
	}
	return status
}

// write records until the returned function stops it. That function returns the time of the slowest write.
func (f fixture) write(first int) (acknowledged *atomic.Int64, stop func() time.Duration) {
	acknowledged, end, slowest := &atomic.Int64{}, make(chan struct{}), make(chan time.Duration)
	acknowledged.Store(int64(first))
	go func() {
		longest := time.Duration(0)
		for next := first; ; next += 10 {
			select {
			case <-end:
				slowest <- longest
				return
			default:
			}
			began := time.Now()
			add(f.TB, f.chroma, f.collection, next, 10)
			longest = max(longest, time.Since(began))
			acknowledged.Store(int64(next + 10))
		}
	}()
	return acknowledged, func() time.Duration {
		close(end)
		return <-slowest
	}
}

// wantRecords in a restored volume, with their vectors.
func (f fixture) wantRecords(t testing.TB, folder string, least int) {
	t.Helper()
	running := server.Start(t, server.Require(t, f.version), server.Options{Volume: folder})
	defer server.StopClean(t, running)
	got, err := client.New(running.URL).Get(t.Context(), f.collection, client.Selection{Include: []string{"embeddings"}})
	if err != nil {
		t.Fatal(err)
	}
	if len(got.IDs) < least {
		t.Errorf("want the %d records that were written before the backup, got %d", least, len(got.IDs))
	}
	want := make([][]float32, len(got.IDs))
	for i, id := range got.IDs {
		record, err := strconv.Atoi(id)
		if err != nil {
			t.Fatal(err)
		}
		want[i] = vectorOf(record)
	}
	if diff := cmp.Diff(want, got.Embeddings); diff != "" {
		t.Errorf("the vectors: -want, +got:\n%s", diff)
	}
}

// environment of the test, for restic.
func (f fixture) environment(secret []string) {
	for _, variable := range secret {
		name, value, _ := strings.Cut(variable, "=")
		f.Setenv(name, value)
	}
}

// plainRestic runs a command of restic as a user does.
func plainRestic(t testing.TB, secret []string, arguments ...string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), restic(t), arguments...)
	command.Env = append(command.Environ(), secret...)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("restic %s: %v:\n%s", arguments[0], err, output)
	}
}
