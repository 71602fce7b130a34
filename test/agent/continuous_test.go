package agent

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A shipping fixture has a continuous backup.
type shipping struct {
	fixture

	secret []string
	// work is the folder of its Pod, and probe the address of its probe.
	work, probe string
	interval    time.Duration
	// kill ends its Pod at once, and evict with SIGTERM.
	kill, evict func()
}

func startShipping(t testing.TB, version string) *shipping {
	t.Helper()
	f := newFixture(t, version)
	f.continuous = true
	s := &shipping{fixture: f.start(500), secret: f.store.secret("demo", password), interval: 200 * time.Millisecond}
	s.ship()
	s.awaitSaved()
	return s
}

// ship in a new Pod.
func (s *shipping) ship(more ...string) {
	s.work, s.probe = s.TempDir(), server.FreeAddress(s)
	command, output := agent(s, slices.Concat([]string{"continuous"}, s.arguments(s)[1:], []string{
		"--folder=" + s.work, "--restic=" + restic(s), "--address=" + s.probe, "--interval=" + s.interval.String(),
	}, more)...), &bytes.Buffer{}
	command.Env, command.Stdout, command.Stderr = append(command.Env, s.secret...), output, output
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	must(s, command.Start())
	s.kill = sync.OnceFunc(func() {
		_ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL)
		_ = command.Wait()
	})
	s.evict = func() { must(s, command.Process.Signal(syscall.SIGTERM)) }
	kill := s.kill
	s.Cleanup(func() {
		if kill(); s.Failed() || strings.Contains(output.String(), storeSecret) {
			s.Errorf("the log of the continuous backup:\n%s", output)
		}
	})
}

func (s *shipping) await(what string, done func() bool) {
	s.Helper()
	for deadline := time.Now().Add(3 * time.Minute); !done(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.Fatal("timed out waiting for " + what)
		}
	}
}

func (s *shipping) awaitSaved() {
	s.Helper()
	now := time.Now()
	s.await("a step", func() bool { return describe(s, s.agent).Continuous.Until.After(now) })
}

func (s *shipping) upsert(word string, first, count int) {
	s.Helper()
	must(s, s.chroma.Upsert(s.Context(), s.collection, documents(word, first, count)))
}

// list the backups, the oldest first: F is a full one, and S one with steps.
func (s *shipping) list() (kinds string, all []v1alpha1.BackupStatus) {
	s.Helper()
	message, _ := run(s, s.secret, "snapshots", "--of=apps/demo")
	must(s, json.Unmarshal([]byte(message), &all))
	for _, one := range all {
		kinds += map[bool]string{true: "F", false: "S"}[one.Continues == ""]
	}
	return kinds, all
}

func (s *shipping) wantBackups(want string) []v1alpha1.BackupStatus {
	s.Helper()
	got, all := s.list()
	if got != want {
		s.Fatalf("want the backups %s, got %s: %+v", want, got, all)
	}
	return all
}

// contentsOf the default database, with the result of a full-text search.
func contentsOf(t testing.TB, chroma *client.Client) map[string]any {
	t.Helper()
	collections, err := chroma.Collections(t.Context())
	must(t, err)
	all := map[string]any{}
	for _, c := range collections {
		found, err := chroma.Get(t.Context(), c.ID, client.Selection{WhereDocument: map[string]any{"$contains": "new"}})
		must(t, err)
		all[c.Name] = []any{c, byID(t, chroma, c.ID), slices.Sorted(slices.Values(found.IDs))}
	}
	return all
}

func (s *shipping) wantRestored(want map[string]any, flags ...string) (message string) {
	s.Helper()
	folder := s.TempDir()
	message, succeeded := run(s, s.secret, append([]string{"restore", "--folder=" + folder, "--of=demo"}, flags...)...)
	if !succeeded || strings.Contains(message, "but the server had") {
		s.Fatal(message)
	}
	if status, _ := prepare(s, folder, s.version); !report.Protected(status.State) {
		s.Errorf("want protected data, got %+v", status)
	}
	running := server.Start(s, server.Require(s, s.version), server.Options{Volume: folder})
	defer server.StopClean(s, running)
	if got := contentsOf(s, client.New(running.URL)); !reflect.DeepEqual(want, got) {
		s.Errorf("%s: -want, +got:\n%.3000s", message, cmp.Diff(want, got))
	}
	return message
}

func (s *shipping) wantPresent() {
	s.Helper()
	s.awaitSaved()
	s.wantRestored(contentsOf(s, s.chroma))
}

func TestStepsRestoreLostVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	withEachProduct(t, level.All, func(t *testing.T, version string) {
		s, ctx := startShipping(t, version), t.Context()
		first := contentsOf(t, s.chroma)
		s.upsert("new", 400, 800)
		s.upsert("new\x00hidden", 0, 3)
		other, err := s.chroma.CreateCollection(ctx, client.Collection{Name: "other", Metadata: map[string]any{"pi": 3.14}})
		must(t, err, s.chroma.Add(ctx, other.ID, documents("new", 0, 20)))
		earlier, at := contentsOf(t, s.chroma), endSecond()
		s.upsert("changed", 700, 50)
		must(t, s.chroma.DeleteCollection(ctx, "other"),
			s.chroma.Delete(ctx, s.collection, client.Selection{IDs: []string{"1", "401", "1100"}}))
		s.wantPresent()
		s.wantRestored(earlier, "--at="+at.Format(time.RFC3339))
		s.wantRestored(first, "--snapshot="+s.wantBackups("FS")[0].Snapshot)
		if code, _ := getWithToken(t, "http://"+s.probe+report.PathCurrent, ""); code != http.StatusOK {
			t.Errorf("the probe: want 200, got %d", code)
		}
		if text := scrape(t, s.agent); !strings.Contains(text, "chroma_continuous_backup_interval_seconds 0.2") {
			t.Errorf("want the metrics of the steps, got:\n%s", text)
		}
	})
}

func TestIdleServerWritesNothingToStore(t *testing.T) {
	skip.Below(t, level.All)
	s, writes := startShipping(t, version), atomic.Int64{}
	s.upsert("new", 0, 10)
	s.awaitSaved()
	s.kill()
	s.secret = s.store.behind(func(request *http.Request) {
		if request.Method != http.MethodGet && request.Method != http.MethodHead {
			writes.Add(1)
		}
	})
	s.ship()
	s.stop()
	s.fixture = s.serve()
	for range 3 {
		contentsOf(t, s.chroma)
		s.awaitSaved()
	}
	if got := writes.Load(); got != 0 {
		t.Errorf("after restarts and reads: want no write to the store, got %d", got)
	}
	s.upsert("newer", 5, 10)
	s.wantPresent()
	if s.wantBackups("FS"); writes.Load() == 0 {
		t.Error("want the next step to count as a write")
	}
}

func TestStepsAfterEvents(t *testing.T) { //nolint:tparallel // Its servers need the machine.
	skip.Below(t, level.All)
	restart := func(s *shipping, between func(), flags ...string) {
		s.stop()
		between()
		s.fixture = s.serve(flags...)
	}
	// A volume that went back in time gets an incomplete backup, and no steps until a user has given up its newer data.
	const afterRevert = "FSFFS"
	confirmLoss := func(s *shipping) {
		s.await("the report", func() bool {
			events := s.reported()
			return events.Ahead.Snapshot != "" && events.Backup != nil && events.Backup.Behind != nil
		})
		// The volume learns of the confirmation some rounds before the repository has that backup.
		slow := s.store.behind(func(request *http.Request) {
			if request.Method == http.MethodPut && strings.Contains(request.URL.Path, "/snapshots/") {
				time.Sleep(10 * s.interval)
			}
		})
		s.mustSave(s, slow, "--confirm-loss="+s.reported().Ahead.Snapshot[:8])
	}
	for name, test := range map[string]struct {
		version string
		event   func(s *shipping)
		want    string
	}{
		"outage of the store": {want: "FS", event: func(s *shipping) {
			s.store.stop()
			began := time.Now()
			s.upsert("unsaved", 100, 10)
			time.Sleep(2 * time.Second)
			if got := describe(s, s.agent).Continuous; got.Until.After(began.Add(time.Second)) || got.DelaySeconds < 1 {
				s.Errorf("want a delay, got %+v", got)
			}
			s.store.start()
		}},
		"emptied store": {want: "FS", event: func(s *shipping) {
			must(s, os.RemoveAll(filepath.Join(s.store.folder, "buckets", "backups", "demo")))
			s.upsert("unsaved", 100, 10)
		}},
		"scheduled backups": {want: "FFFS", event: func(s *shipping) {
			for range 2 { // The steps can still go on during the first one.
				endSecond()
				s.mustBackup(s, s.secret, "--keep=last=3")
				s.awaitSaved()
			}
		}},
		"upgrade": {version: "1.4.1", want: "FSFS", event: func(s *shipping) { restart(s, func() { s.version = version }) }},
		"edit": {want: "FSFS", event: func(s *shipping) {
			s.upsert("indexed", 0, 1000)
			s.awaitSaved()
			restart(s, func() { s.sql(`DELETE FROM embeddings_queue WHERE seq_id < 100`) })
		}},
		"volume from a snapshot": {want: afterRevert, event: func(s *shipping) {
			snapshot := s.TempDir()
			restart(s, func() { must(s, os.CopyFS(snapshot, os.DirFS(s.folder))) })
			s.upsert("undone", 0, 10)
			s.awaitSaved()
			s.kill()
			restart(s, func() { s.folder = snapshot })
			s.upsert("instead", 20, 30)
			s.ship()
			confirmLoss(s)
		}},
		"volume from before a collection": {want: afterRevert, event: func(s *shipping) {
			snapshot := s.TempDir()
			restart(s, func() { must(s, os.CopyFS(snapshot, os.DirFS(s.folder))) })
			undone, err := s.chroma.CreateCollection(s.Context(), client.Collection{Name: "undone"})
			must(s, err, s.chroma.Add(s.Context(), undone.ID, documents("undone", 0, 10)))
			s.awaitSaved()
			restart(s, func() { s.folder = snapshot })
			confirmLoss(s)
		}},
		"deleted collection with large metadata": {want: "FS", event: func(s *shipping) {
			large := client.Collection{Name: "large", Metadata: map[string]any{"text": strings.Repeat("x", 5<<20)}}
			_, err := s.chroma.CreateCollection(s.Context(), large)
			must(s, err, s.chroma.DeleteCollection(s.Context(), "large"))
		}},
		"record beyond the memory": {want: "FSFS", event: func(s *shipping) {
			endSecond()
			large := client.Records{IDs: []string{"1"}, Metadatas: []map[string]any{{"text": strings.Repeat("x", 5<<20)}}}
			must(s, s.chroma.Update(s.Context(), s.collection, large))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if test.version == "" {
				test.version = version
			}
			s := startShipping(t, test.version)
			s.upsert("new", 490, 20)
			s.awaitSaved()
			test.event(s)
			s.awaitSaved()
			s.upsert("newest", 505, 20)
			s.wantPresent()
			s.wantBackups(test.want)
		})
	}
}

func TestStepsAfterCompactLackErasedText(t *testing.T) {
	skip.Below(t, level.All)
	s := startShipping(t, version)
	s.store.stop()
	s.upsert("kept", 0, 1)
	must(t, s.chroma.Update(t.Context(), s.collection,
		client.Records{IDs: []string{"7"}, Documents: []*string{new("classified")}}))
	has := func(folder string) bool {
		return exec.CommandContext(t.Context(), "grep", "-rq", "classified", folder).Run() == nil
	}
	s.await("a step that the store lacks", func() bool { return has(s.work) })
	must(t, s.chroma.Delete(t.Context(), s.collection, client.Selection{IDs: []string{"7"}}))
	s.stop()
	s.fixture = s.serve("--compact=1")
	s.await("the removal of that step", func() bool { return !has(s.work) })
	s.store.start()
	s.awaitSaved()
	s.upsert("new", 10, 10)
	s.wantPresent()
	s.wantBackups("FFS")
	for _, host := range []string{"apps/demo", "apps/demo:steps"} {
		folder := t.TempDir()
		if plainRestic(t, s.secret, "restore", "latest", "--no-lock", "--host="+host, "--target="+folder); has(folder) {
			t.Errorf("the latest snapshot of %s has the erased text", host)
		}
	}
}

func TestLostStepFailsRestore(t *testing.T) {
	skip.Below(t, level.All)
	s := startShipping(t, version)
	s.upsert("new", 0, 10)
	want := contentsOf(t, s.chroma)
	endSecond()
	s.upsert("new", 0, 10)
	s.awaitSaved()
	packs := func() []string {
		found, err := filepath.Glob(filepath.Join(s.store.folder, "buckets", "backups", "demo", "data", "*", "*"))
		must(t, err)
		return found
	}
	before := packs()
	s.upsert("lost", 0, 10)
	s.awaitSaved()
	lost := slices.DeleteFunc(packs(), func(path string) bool { return slices.Contains(before, path) })
	s.upsert("later", 20, 10)
	s.awaitSaved()
	s.kill()
	for _, path := range lost {
		must(t, os.Remove(path))
	}
	folder := t.TempDir()
	message := wantEnd(t, s.secret, fillCommand(folder), 1, "cannot restore step ", "The newest whole backup is")
	if !chromadb.IsEmpty(t.Context(), folder) {
		t.Error("want an empty volume after the failure")
	}
	advice := regexp.MustCompile(`restore (\w+) --of \S+ --at (\S+)`).FindStringSubmatch(message)
	if advice == nil {
		t.Fatalf("want a command, got %s", message)
	}
	s.wantRestored(want, "--snapshot="+advice[1], "--at="+advice[2])
	s.ship()
	s.wantPresent()
}

func TestRestoreNamesWhatStepsLack(t *testing.T) {
	skip.Below(t, level.All)
	s := startShipping(t, version)
	s.upsert("new", 500, 100)
	s.awaitSaved()
	want := contentsOf(t, s.chroma)
	endSecond()
	s.awaitSaved()
	must(t, s.chroma.DeleteCollection(t.Context(), "documents"))
	s.awaitSaved()
	s.kill()
	_, at, _ := strings.Cut(s.wantRestored(map[string]any{}), "had 600 records until about ")
	s.wantRestored(want, fmt.Sprintf("--at=%.20s", at))
	wantEnd(t, s.secret, []string{"restore", "--folder=" + t.TempDir(), "--of=demo", "--at=" + coverage.Text(time.Now())},
		1, s.wantBackups("FS")[1].Snapshot[:8]+" without a time")
	unreadable := filepath.Join(s.store.folder, "buckets", "backups", "demo", "snapshots", strings.Repeat("a", 64))
	must(t, os.WriteFile(unreadable, make([]byte, 100), 0o600))
	if got := s.wantBackups("FS")[0].RepositoryDamage; !strings.Contains(got, "may be the latest") {
		t.Errorf("want the list to name the unreadable snapshot, got %q", got)
	}
}

func TestTwoClustersKeepTheirSteps(t *testing.T) {
	skip.Below(t, level.All)
	first, second := startShipping(t, version), startShipping(t, version)
	second.kill()
	second.secret = first.secret
	second.ship("--uid=other")
	second.awaitSaved()
	clusters := map[string]*shipping{"demo": first, "other": second}
	for round := range 2 {
		for uid, s := range clusters {
			s.upsert(uid, round, 10)
			s.awaitSaved()
		}
	}
	wantEnd(t, first.secret, fillCommand(t.TempDir()), 1, "several Chromas")
	for _, one := range first.wantBackups("FFSS")[2:] {
		first.wantRestored(contentsOf(t, clusters[one.OwnerUID].chroma), "--snapshot="+one.Snapshot[:8])
	}
}
