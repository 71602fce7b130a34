package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A proxied server runs as in the Pod of the shortest manifest.
type proxied struct {
	*testing.T

	folder, message string
	// pod has the flags that name the Pod's files.
	pod     []string
	options server.Options
	running *server.Server
	// direct is the way past the proxy, which only the containers of the Pod have.
	chroma, direct *client.Client
	proxy, agent   string
	stopAgent      func()
	collection     string
}

func startProxied(t *testing.T, folder string) *proxied {
	t.Helper()
	p := &proxied{T: t, folder: folder, message: filepath.Join(folderWith(t, "message", ""), "message"), proxy: server.FreeAddress(t)}
	p.pod = []string{"--termination-log=" + p.message, "--relayed=" + p.message + ".last"}
	must(t, agent(t, append([]string{"prepare", "--folder=" + folder, "--pvc=1", "--version=chroma=" + version}, p.pod...)...).Run())
	port, err := server.FreePort(t.Context())
	must(t, err)
	p.options = server.Options{Volume: folder, Port: port}
	p.running = server.Start(t, server.Require(t, version), p.options)
	p.chroma, p.direct = client.New("http://"+p.proxy), client.New(p.running.URL)
	p.startAgent()
	created, err := p.chroma.CreateCollection(t.Context(), client.Collection{Name: "docs"})
	must(t, err)
	p.collection = created.ID
	return p
}

func (p *proxied) startAgent() {
	p.agent, p.stopAgent = watch(p, p.folder, append([]string{"--server=" + p.running.URL, "--proxy=" + p.proxy}, p.pod...)...)
}

func (p *proxied) upsert(ctx context.Context, through *client.Client, record int) error {
	return through.Upsert(ctx, p.collection, client.Records{IDs: []string{strconv.Itoa(record)}, Embeddings: [][]float32{vectorOf(record)}})
}

// committed says whether another process finds a record in the log.
func (p *proxied) committed(record int) bool {
	db, err := sqlite.OpenRunning(p.Context(), p.folder)
	must(p, err)
	count, err := db.Number(p.Context(), `SELECT count(*) FROM embeddings_queue WHERE id = ?`, strconv.Itoa(record))
	must(p, err, db.Close())
	return count > 0
}

func (p *proxied) awaitFault(cause v1alpha1.Fault, restart bool) {
	p.Helper()
	must(p, retry.Policy{Timeout: 4 * time.Minute, Pause: 100 * time.Millisecond}.Do(p.Context(), func() (bool, error) {
		if got := describe(p, p.agent).Prepared; got.Fault != cause || got.Restart != restart {
			return true, fmt.Errorf("want the fault %q and the restart %t, got %+v", cause, restart, got)
		}
		return false, nil
	}))
}

// failWrites of the server to any file, until the returned function is called.
func (p *proxied) failWrites() (end func()) {
	limit := func(bytes uint64) {
		must(p, unix.Prlimit(p.running.PID(), unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: bytes, Max: unix.RLIM_INFINITY}, nil))
	}
	limit(0)
	return func() { limit(unix.RLIM_INFINITY) }
}

func wantRefusal(t *testing.T, err error, status int, parts ...string) {
	t.Helper()
	refused, _ := errors.AsType[*client.Error](err)
	if refused == nil || refused.Status != status || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(refused.Message, part) }) {
		t.Errorf("want the status %d with %q, got %v", status, parts, err)
	}
}

// The errors happen past the proxy, so it has only the write lock to go by.
func TestOpenTransactionGivesNoSuccess(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	p := startProxied(t, t.TempDir())
	must(t, p.upsert(t.Context(), p.chroma, 0))
	end := p.failWrites()
	for range 40 { // The second error on each of Chroma's connections leaves it inside a transaction.
		ctx, cancel := context.WithTimeout(t.Context(), time.Second/5)
		_ = p.upsert(ctx, p.direct, 1) // This can be the first false success.
		cancel()
	}
	if p.committed(1) {
		t.Fatal("want no commit while no file can be written")
	}
	end()
	var writers sync.WaitGroup
	errs := make([]error, 30)
	for i := range errs {
		writers.Go(func() { errs[i] = p.upsert(t.Context(), p.chroma, 100+i) })
		time.Sleep(20 * time.Millisecond)
	}
	writers.Wait()
	for i, err := range errs {
		if err == nil && !p.committed(100+i) {
			t.Errorf("record %d has got a success, but is not committed", 100+i)
		}
	}
	wantRefusal(t, p.upsert(t.Context(), p.chroma, 2), http.StatusServiceUnavailable, "write lock", "Nothing was written")
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, p.agent+report.PathMetrics, nil)
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer response.Body.Close()
	if metrics, _ := io.ReadAll(response.Body); !strings.Contains(string(metrics), `chroma_server_fault{cause="WriteLock"} 1`) {
		t.Errorf("want the fault in the metrics, got:\n%s", metrics)
	}
}

func TestWritesWithoutChangeSucceed(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Quick)
	p := startProxied(t, t.TempDir())
	existing := map[string]any{"name": "docs", "get_or_create": true}
	var writers sync.WaitGroup
	for writer := range 4 {
		writers.Go(func() {
			for record := writer * 100; record < writer*100+20; record++ {
				err := errors.Join(
					p.upsert(t.Context(), p.chroma, record),
					p.chroma.Delete(t.Context(), p.collection, client.Selection{Where: map[string]any{"never": true}}),
					p.chroma.Call(t.Context(), http.MethodPost, "/tenants/default_tenant/databases/default_database/collections", existing, nil))
				if err != nil || !p.committed(record) {
					t.Errorf("want record %d committed, got %v", record, err)
				}
			}
		})
	}
	writers.Wait()
}

// The server never meets the full disk, so it needs no restart.
func TestFullDiskRefusesWritesUntilItHasRoom(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	folder := t.TempDir()
	mountSmall(t, folder, 80, 0)
	p := startProxied(t, folder)
	must(t, p.upsert(t.Context(), p.chroma, 0))
	neighbour, err := os.Create(filepath.Join(folder, "neighbour"))
	must(t, err)
	must(t, retry.Policy{Timeout: time.Minute, Pause: 50 * time.Millisecond}.Do(t.Context(), func() (bool, error) {
		_, err := neighbour.Write(make([]byte, 80<<20)) // It also takes the space of the WAL, which the agent frees.
		if describe(t, p.agent).Prepared.Fault == v1alpha1.FaultDiskFull {
			return false, nil
		}
		return true, err
	}))
	neighbour.Write(make([]byte, 80<<20))
	wantRefusal(t, p.upsert(t.Context(), p.chroma, 1), http.StatusInsufficientStorage, "is full", "Nothing was written")
	open := func(name string) error {
		return p.chroma.Call(t.Context(), http.MethodPost, "/tenants/default_tenant/databases/default_database/collections",
			map[string]any{"name": name, "get_or_create": true}, nil)
	}
	wantRefusal(t, open("other"), http.StatusInsufficientStorage, "does not exist", "is full")
	_, err = p.chroma.Query(t.Context(), p.collection, client.Query{Embeddings: [][]float32{vectorOf(0)}, Results: 1})
	must(t, err, open("docs"), neighbour.Close(), os.Remove(neighbour.Name()))
	p.awaitFault("", false)
	must(t, retry.Policy{Timeout: time.Minute, Pause: 50 * time.Millisecond}.Do(t.Context(), func() (bool, error) {
		return true, p.upsert(t.Context(), p.chroma, 1) // The brake can need a moment longer.
	}))
}

// No function reads the report here, as when Crossplane is down.
func TestAgentEndsServerThatStaysBroken(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for cause, harm := range map[v1alpha1.Fault]func(*proxied){
		v1alpha1.FaultNoAnswer: func(p *proxied) { must(p, p.running.Signal(syscall.SIGSTOP)) },
		v1alpha1.FaultDiskError: func(p *proxied) {
			end := p.failWrites()
			wantRefusal(p.T, p.upsert(p.Context(), p.chroma, 1), http.StatusInsufficientStorage, "failed to write", "may not be stored")
			end()
		},
	} {
		t.Run(string(cause), func(t *testing.T) {
			t.Parallel()
			p := startProxied(t, t.TempDir())
			must(t, p.upsert(t.Context(), p.chroma, 0))
			time.Sleep(time.Second) // The agent looks for the server's process four times a second.
			harm(p)
			p.awaitFault(cause, true)
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
			defer cancel()
			_, err := p.running.Wait(ctx)
			must(t, err)
			server.Start(t, server.Require(t, version), p.options)
			p.awaitFault("", false)
			must(t, p.upsert(t.Context(), p.chroma, 2))
		})
	}
}

func TestStopEndsWALMode(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Quick)
	p := startProxied(t, t.TempDir())
	must(t, p.upsert(t.Context(), p.chroma, 0))
	server.StopClean(t, p.running)
	inWAL := func() bool {
		header, err := os.ReadFile(filepath.Join(p.folder, sqlite.Database))
		must(t, err)
		return header[18] == 2
	}
	got := []bool{inWAL()}
	p.stopAgent()
	got = append(got, inWAL())
	// Backups need the mode also if the check fails.
	must(t, os.RemoveAll(filepath.Join(p.folder, "function-chroma.json.new")), os.Mkdir(filepath.Join(p.folder, "function-chroma.json.new"), 0o700))
	status, _ := prepare(t, p.folder, version)
	text, _ := json.Marshal(status)
	if diff := cmp.Diff([]bool{true, false, true}, append(got, inWAL())); diff != "" || !p.committed(0) || status.State != v1alpha1.VolumeNotChecked {
		t.Errorf("WAL mode after the server, the agent and the next start with %s: -want, +got:\n%s", text, diff)
	}
}

// Chroma alone accepts both in most races, and cuts the longer vector.
func TestOneOfTwoFirstWritesIsRefused(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Quick)
	p := startProxied(t, t.TempDir())
	for race := range 20 {
		created, err := p.chroma.CreateCollection(t.Context(), client.Collection{Name: fmt.Sprint("race-", race)})
		must(t, err)
		var writers sync.WaitGroup
		errs := make([]error, 2)
		for i := range errs {
			writers.Go(func() {
				errs[i] = p.chroma.Add(t.Context(), created.ID, client.Records{IDs: []string{strconv.Itoa(i)}, Embeddings: [][]float32{vectorOf(i)[:4+4*i]}})
			})
		}
		if writers.Wait(); (errs[0] == nil) == (errs[1] == nil) {
			t.Fatalf("want one success, got %v", errs)
		}
		wantRefusal(t, errors.Join(errs...), http.StatusBadRequest, "dimension")
	}
}
