package agent

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// hangTimeout ends an agent that would never end. It is far below the 15 minutes for which restic repeats a request.
const hangTimeout = 3 * time.Minute

func productOf(version string) string {
	if server.IsVecturaDB(version) {
		return "vecturadb"
	}
	return "chroma"
}

// withEachProduct runs a test with Chroma, and from a level on also with VecturaDB.
func withEachProduct(t *testing.T, withVecturaDB level.Level, test func(t *testing.T, version string)) {
	t.Helper()
	for _, version := range []string{version, server.VecturaDB} {
		t.Run(productOf(version), func(t *testing.T) {
			if server.IsVecturaDB(version) {
				skip.Below(t, withVecturaDB)
			}
			test(t, version)
		})
	}
}

// prepare runs the agent as an init container, and returns its termination message.
func prepare(t testing.TB, folder, version string, arguments ...string) (status v1alpha1.VolumeStatus, exitCode int) {
	t.Helper()
	message := filepath.Join(t.TempDir(), "message")
	command := agent(t, append([]string{
		"prepare", "--folder=" + folder, "--pvc=1", "--version=" + productOf(version) + "=" + version, "--termination-log=" + message,
	}, arguments...)...)
	output, _ := command.CombinedOutput()
	text, err := os.ReadFile(message)
	if err != nil || json.Unmarshal(text, &status) != nil {
		t.Fatalf("cannot read the status %s: %v:\n%s", text, err, output)
	}
	return status, command.ProcessState.ExitCode()
}

// watch runs the agent beside a server until the returned function stops it.
func watch(t testing.TB, folder string, arguments ...string) (url string, stop func()) {
	t.Helper()
	address, output := server.FreeAddress(t), &bytes.Buffer{}
	command := agent(t, append([]string{"watch", "--folder=" + folder, "--address=" + address, "--backups=127.0.0.1:0"}, arguments...)...)
	command.Stdout, command.Stderr = output, output
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	awaitListener(t, address)
	return "http://" + address, func() {
		t.Helper()
		defer time.AfterFunc(hangTimeout, func() { _ = command.Process.Kill() }).Stop()
		if err := command.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		if err := command.Wait(); err != nil {
			t.Errorf("SIGTERM: want a clean end, got %v:\n%s", err, output)
		}
	}
}

// vectorOf a record.
func vectorOf(record int) []float32 {
	random := rand.New(rand.NewPCG(uint64(record), 1))
	vector := make([]float32, 32)
	for i := range vector {
		vector[i] = random.Float32()*2 - 1
	}
	return vector
}

// add records to a collection.
func add(t testing.TB, chroma *client.Client, collection string, first, count int) {
	t.Helper()
	records := client.Records{}
	for i := first; i < first+count; i++ {
		records.IDs, records.Embeddings = append(records.IDs, strconv.Itoa(i)), append(records.Embeddings, vectorOf(i))
	}
	if err := chroma.Add(t.Context(), collection, records); err != nil {
		t.Fatal(err)
	}
}

func TestWatchStartsRebuild(t *testing.T) {
	skip.Below(t, level.Merge)
	folder, program := t.TempDir(), server.Require(t, "1.5.9")
	prepare(t, folder, "1.5.9")
	_, stop := watch(t, folder)
	running := server.Start(t, program, server.Options{Volume: folder})
	chroma := client.New(running.URL)
	for _, name := range []string{"first", "second"} {
		collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: name})
		if err != nil {
			t.Fatal(err)
		}
		add(t, chroma, collection.ID, 0, 1500)
	}
	server.StopClean(t, running)
	stop()
	indexes := func() []string {
		t.Helper()
		found, err := filepath.Glob(filepath.Join(folder, "*", "index_metadata.pickle"))
		if err != nil {
			t.Fatal(err)
		}
		return found
	}
	for _, index := range indexes() {
		if err := os.RemoveAll(filepath.Dir(index)); err != nil {
			t.Fatal(err)
		}
	}
	running = server.Start(t, program, server.Options{Volume: folder})
	_, stop = watch(t, folder, "--server="+running.URL)
	for deadline := time.Now().Add(time.Minute); len(indexes()) < 2; time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("want two indexes without a request of a client, got %v", indexes())
		}
	}
	server.StopClean(t, running)
	stop()
}

// An agent that fails stops no server, except with spec.access or during a restore.
func TestFailureStopsNoServer(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	if status, code := prepare(t, missing, "1.5.9"); status.State != v1alpha1.VolumeNotChecked || code != 0 {
		t.Errorf("a missing volume: want exit code 0, got %d, %+v", code, status)
	}
	if status, code := prepare(t, missing, "1.5.9", "--unknown"); status.State != v1alpha1.VolumeRefused || code != 1 {
		t.Errorf("only the volume can decide: want exit code 1, got %d, %+v", code, status)
	}
}

func TestNewVolumeKeepsLogFromFirstWrite(t *testing.T) {
	skip.Below(t, level.All)
	for _, version := range []string{"1.1.1", "1.4.1", "1.5.9"} {
		t.Run(version, func(t *testing.T) {
			folder := t.TempDir()
			if status, code := prepare(t, folder, version); status.State != v1alpha1.VolumeEmpty || code != 0 {
				t.Fatalf("an empty volume: got %+v, exit code %d", status, code)
			}
			url, stop := watch(t, folder)
			running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
			chroma := client.New(running.URL)
			collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
			if err != nil {
				t.Fatal(err)
			}
			for first := 0; first < 3000; first += 500 {
				add(t, chroma, collection.ID, first, 500)
			}
			found := describe(t, url)
			if len(found.Tenants) != 1 || found.Tenants[0].Disk < found.VectorSize {
				t.Fatalf("want one tenant that takes at least the space of its vectors, got %+v", found.Tenants)
			}
			disk := found.Tenants[0].Disk // It differs between versions.
			want := report.Volume{
				Size: found.Size, Free: found.Free, Room: found.Room, LogSize: found.LogSize, FreePages: found.FreePages,
				IndexMemory: 5_064_000, HistorySince: found.HistorySince, Compact: found.Compact, Settings: &report.Settings{},
				LogKept: true, Collections: 1, Records: 3000, VectorSize: 3000 * 32 * 4,
				Largest: []report.Collection{
					{Tenant: "default_tenant", Database: "default_database", Name: "documents", Records: 3000, Memory: 5_064_000},
				},
				Tenants:  []report.Tenant{{Name: "default_tenant", Collections: 1, Records: 3000, Memory: 5_064_000, Disk: disk}},
				Prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeEmpty}, Product: v1alpha1.ProductChroma, Version: version,
			}
			if diff := cmp.Diff(want, found); diff != "" || found.Free == 0 || found.LogSize < found.VectorSize || found.HistorySince.IsZero() || found.Compact == nil {
				t.Errorf("GET /volume: -want, +got:\n%s\n%+v", diff, found)
			}
			server.StopClean(t, running)
			stop()
			status, _ := prepare(t, folder, version)
			wanted := v1alpha1.VolumeStatus{
				State: v1alpha1.VolumeIntact, LastProduct: v1alpha1.ProductChroma, LastVersion: version,
				Versions: map[v1alpha1.Product]string{v1alpha1.ProductChroma: version}, Receipt: status.Receipt,
			}
			if diff := cmp.Diff(wanted, status); diff != "" || status.Receipt == "" {
				t.Errorf("after the first server: -want, +got:\n%s", diff)
			}
			// The kubelet repeats a refused prepare.
			for range 2 {
				wanted.State, wanted.Message, wanted.Receipt = v1alpha1.VolumeRefused, "", ""
				refused, code := prepare(t, folder, "1.0.21", "--unknown")
				if diff := cmp.Diff(wanted, refused, cmpopts.IgnoreFields(wanted, "Message")); diff != "" || code != 1 {
					t.Errorf("an older version: exit code %d, -want, +got:\n%s", code, diff)
				}
			}
			if allowed, code := prepare(t, folder, "1.0.21", "--known=chroma="+version); allowed.State != v1alpha1.VolumeIntact || code != 0 {
				t.Errorf("an older version that the function has allowed: exit code %d, got %+v", code, allowed)
			}
		})
	}
}

// describe the volume as the agent does for the plugin.
func describe(t testing.TB, url string) (found report.Volume) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+report.PathVolume, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(&found); err != nil {
		t.Fatal(err)
	}
	return found
}
