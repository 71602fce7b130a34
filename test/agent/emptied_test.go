package agent

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/backupport"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func matching(t *testing.T, folder, pattern string) []string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(folder, pattern))
	must(t, err)
	return found
}

func removeMatching(t *testing.T, folder, pattern string) {
	t.Helper()
	for _, path := range matching(t, folder, pattern) {
		must(t, os.RemoveAll(path))
	}
}

// wantEmptied runs both init containers of a Pod that needs data, and wants them to keep the server from starting.
func wantEmptied(t *testing.T, secret []string, folder, version string) {
	t.Helper()
	t.Setenv(arguments.VariableNeedsData, "true")
	defer t.Setenv(arguments.VariableNeedsData, "")
	wantRefusal := func() {
		status, code := prepare(t, folder, version)
		if diff := cmp.Diff(report.Emptied(), status); diff != "" || code != 1 {
			t.Errorf("prepare has the exit code %d: -want, +got:\n%s", code, diff)
		}
	}
	wantRefusal()
	wantEnd(t, secret, fillCommand(folder, "--id=owner/first"), 0, foundJSON(report.FoundData))
	wantRefusal()
}

// wantRefilled restores a volume in place.
func wantRefilled(t *testing.T, secret []string, folder, version string, want map[string]any) {
	t.Helper()
	wantEnd(t, secret, fillCommand(folder, "--id=owner/emptied"), 0, "Restored")
	if status, _ := prepare(t, folder, version); !report.Protected(status.State) || report.HasSuspectVectors(status) {
		t.Errorf("want protected data, got %+v", status)
	}
	running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
	defer server.StopClean(t, running)
	if got := contentsOf(t, client.New(running.URL)); !reflect.DeepEqual(want, got) {
		t.Errorf("the restored records: -want, +got:\n%.3000s", cmp.Diff(want, got))
	}
}

func TestEmptiedVolumeIsFilledInPlace(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 1000)
	secret, want := f.store.secret("demo", password), contentsOf(t, f.chroma)
	f.mustBackup(t, secret)
	add(t, f.chroma, f.collection, 1000, 1000)
	wal, err := os.ReadFile(filepath.Join(f.folder, sqlite.Database+"-wal"))
	must(t, err)
	f.stop()
	for name, tc := range map[string]struct {
		remove      string
		files       map[string][]byte
		isCancelled bool
		kept        []string
	}{
		"AllFiles": {remove: "*"},
		"Database": {
			remove: "chroma.*", files: map[string][]byte{sqlite.Database + "-wal": wal, ".nfs1": nil},
			kept: []string{"lost-*/*/header.bin", "lost-*/*-wal", ".nfs1"},
		},
		"ZeroBytes": {remove: "chroma.*", files: map[string][]byte{sqlite.Database: nil}, kept: []string{"lost-*/*/header.bin"}},
		"Cancelled": {remove: "chroma.*", isCancelled: true, kept: []string{"lost-*/header.bin"}},
	} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			must(t, os.CopyFS(folder, os.DirFS(f.folder)))
			removeMatching(t, folder, tc.remove)
			for file, text := range tc.files {
				must(t, os.WriteFile(filepath.Join(folder, file), text, 0o600))
			}
			wantEmptied(t, secret, folder, version)
			if tc.isCancelled {
				must(t, os.CopyFS(filepath.Join(folder, ".restore"), os.DirFS(f.folder)))
				if status, code := prepare(t, folder, version); status.State != v1alpha1.VolumeEmpty || code != 0 {
					t.Errorf("want an empty start, got %+v with the exit code %d", status, code)
				}
			} else {
				wantRefilled(t, secret, folder, version, want)
			}
			for _, pattern := range tc.kept {
				if len(matching(t, folder, pattern)) != 1 {
					t.Errorf("want %s to stay, got %q", pattern, matching(t, folder, "*"))
				}
			}
		})
	}
}

func TestVolumeEmptiedBeneathPod(t *testing.T) {
	skip.Below(t, level.Merge)
	withEachProduct(t, level.Merge, func(t *testing.T, version string) {
		f, message, proxy := newFixture(t, version), filepath.Join(folderWith(t, "message", ""), "message"), server.FreeAddress(t)
		pod := []string{"--folder=" + f.folder, "--termination-log=" + message, "--relayed=" + message + ".last"}
		must(t, agent(t, append([]string{"prepare", "--pvc=1", "--version=" + productOf(version) + "=" + version}, pod...)...).Run())
		port, err := server.FreePort(t.Context())
		must(t, err)
		options := server.Options{Volume: f.folder, Port: port}
		running := server.Start(t, server.Require(t, version), options)
		flags := slices.Concat(pod, []string{
			"--server=" + running.URL, "--proxy=" + proxy, "--tokens=" + folderWith(t, "app", token),
			"--backups=" + f.backups, "--password=" + f.password, "--continuous",
		})
		first := agent(t, append([]string{"watch", "--address=127.0.0.1:0"}, flags...)...)
		must(t, first.Start())
		defer time.AfterFunc(hangTimeout, func() { _ = first.Process.Kill() }).Stop()
		awaitListener(t, f.backups)
		chroma, secret := clientWith("http://"+proxy, token), f.store.secret("demo", password)
		docs, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "docs"})
		must(t, err)
		add(t, chroma, docs.ID, 0, 10)
		want, returned := contentsOf(t, chroma), t.TempDir()
		f.mustBackup(t, secret)
		must(t, os.CopyFS(returned, os.DirFS(f.folder)))

		removeMatching(t, f.folder, "*")
		must(t, first.Wait())
		if got, err := os.ReadFile(message); err != nil || !bytes.Equal(report.Message(report.Emptied()), got) {
			t.Errorf("want a report of the loss, got %s: %v", got, err)
		}
		must(t, running.Kill(), os.RemoveAll(f.folder), os.Mkdir(f.folder, 0o700))
		running = server.Start(t, server.Require(t, version), options)
		_, stop := watch(t, f.folder, flags...)
		awaitListener(t, f.backups)
		must(t, chroma.Heartbeat(t.Context()))
		_, err = chroma.Collections(t.Context())
		if refused, _ := errors.AsType[*client.Error](err); refused == nil || refused.Status != http.StatusServiceUnavailable {
			t.Errorf("a client: want 503, got %v", err)
		}
		wantEnd(t, secret, f.arguments(t), 1, "lost its database")
		f.Setenv("RESTIC_PASSWORD", password)
		step, err := backupport.Client{URL: "https://" + f.backups}.Post(t.Context(), report.PathStep, struct{}{})
		must(t, err)
		if got, err := io.ReadAll(step); errors.Join(err, step.Close()) != nil || !bytes.Contains(got, []byte("lost its database")) {
			t.Errorf("a step: want a refusal, got %q: %v", got, err)
		}
		server.StopClean(t, running)
		stop()

		waiting, accepted := t.TempDir(), t.TempDir()
		must(t, os.CopyFS(waiting, os.DirFS(f.folder)), os.CopyFS(accepted, os.DirFS(f.folder)),
			os.Link(filepath.Join(f.folder, ".lost"), filepath.Join(returned, ".lost")))
		wantEmptied(t, secret, waiting, version)
		wantRefilled(t, secret, f.folder, version, want)
		prepare(t, accepted, version)
		t.Setenv(arguments.VariableNeedsData, "true")
		var aside []int
		for _, folder := range []string{waiting, f.folder, accepted, returned} {
			prepare(t, folder, version)
			aside = append(aside, len(matching(t, folder, "lost-*/"+sqlite.Database)))
		}
		if diff := cmp.Diff([]int{1, 1, 0, 0}, aside); diff != "" {
			t.Errorf("databases set aside while waiting, by a restore, without backups, and after a return: -want, +got:\n%s", diff)
		}
	})
}

func TestResetIsNoLoss(t *testing.T) {
	skip.Below(t, level.All)
	withEachProduct(t, level.All, func(t *testing.T, version string) {
		folder, memory := t.TempDir(), loss.Memory(filepath.Join(t.TempDir(), "memory"))
		prepare(t, folder, version)
		must(t, memory.Begin(folder))
		running := server.Start(t, server.Require(t, version), server.Options{Volume: folder, Overlay: "allow_reset: true\n"})
		must(t, client.New(running.URL).Reset(t.Context()))
		if loss.NewWitness(folder, memory).SeesLoss() {
			t.Error("want the server to keep its file")
		}
	})
}
