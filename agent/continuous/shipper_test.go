package continuous

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/bulk"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A rig has a real server, a repository in a folder, and a shipper whose rounds the test starts.
type rig struct {
	testing.TB
	*Shipper

	volume, repository, collection string
	repo                           repository.Repository
	chroma                         *client.Client
	written, fullBackups           int
}

func newRig(t testing.TB, forInit ...string) *rig {
	t.Helper()
	r, ctx := &rig{TB: t, volume: t.TempDir(), repository: t.TempDir()}, t.Context()
	r.repo = repository.Flags{Restic: program.Restic(t)}.Open(t.TempDir())
	t.Setenv("RESTIC_REPOSITORY", r.repository)
	t.Setenv(restic.PasswordVariable, "correct-horse")
	t.Setenv("GOGC", "") // restic chooses its own.
	options := prepare.Options{KeepLog: true}
	must(t, options.Wanted.UnmarshalText([]byte("chroma=1.5.9")))
	_, err := prepare.Run(ctx, r.volume, options)
	must(t, err, exec.CommandContext(ctx, r.repo.Program, append(forInit, "init")...).Run())
	r.chroma = client.New(server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: r.volume}).URL)
	must(t, keeper.Keep(ctx, r.volume))
	created, err := r.chroma.CreateCollection(ctx, client.Collection{Name: "documents"})
	must(t, err)
	source := &Source{Folder: r.volume, State: &sync.Mutex{}}
	t.Cleanup(source.Close)
	r.collection, r.Shipper = created.ID, &Shipper{
		Repository: r.repo, Folder: t.TempDir(), Out: io.Discard, BackUp: r.backUp,
		Of:       catalog.Source{UID: "u", Namespace: "apps", Name: "demo"},
		Interval: time.Hour,
		Health:   &Health{Publish: func(report.ContinuousEvents) {}},
		Post: func(ctx context.Context, path string, value any) (io.ReadCloser, error) {
			answer := &bytes.Buffer{}
			request, err := json.Marshal(value)
			if path == report.PathStep {
				err = source.Answer(ctx, bytes.NewReader(request), answer)
			}
			return io.NopCloser(answer), err
		},
	}
	r.catchUp()
	return r
}

func (r *rig) backUp(ctx context.Context) (*v1alpha1.BackupStatus, error) {
	return r.copyDatabase(ctx)()
}

// copyDatabase begins a full backup.
func (r *rig) copyDatabase(ctx context.Context) (upload func() (*v1alpha1.BackupStatus, error)) {
	r.fullBackups++
	copied, archive := r.TempDir(), &bytes.Buffer{}
	_, err := r.repo.Prepare(ctx, r.Of)
	earlier, listErr := r.repo.List(ctx)
	err = errors.Join(err, listErr, snapshot.Export(ctx, r.volume, archive), snapshot.Import(copied, archive))
	found, verifyErr := snapshot.Verify(ctx, copied)
	lineage, position, markErr := Mark(ctx, copied)
	has := catalog.Contents{Records: found.Records, Copied: found.Copied, History: found.History, Lineage: lineage, Position: position}
	draft := earlier.Draft(catalog.Request{Of: r.Of}, has, time.Now())
	return func() (*v1alpha1.BackupStatus, error) {
		id, saveErr := r.repo.Save(ctx, copied, &draft)
		return &v1alpha1.BackupStatus{Snapshot: id}, errors.Join(err, verifyErr, markErr, saveErr)
	}
}

func (r *rig) catchUp() {
	r.Helper()
	var err error
	for range 5 {
		if err = r.round(r.Context()); r.full.running != nil {
			r.endFullBackup(<-r.full.running)
		} else if err == nil {
			return
		}
	}
	r.Fatal("cannot catch up: ", err)
}

func (r *rig) write(count int) {
	records := client.Records{}
	for range count {
		r.written++
		records.IDs = append(records.IDs, strconv.Itoa(r.written))
		records.Embeddings = append(records.Embeddings, bulk.Vector(r.written)[:384])
	}
	must(r, r.chroma.Add(r.Context(), r.collection, records))
}

func (r *rig) files(pattern string) []string {
	found, err := filepath.Glob(filepath.Join(r.repository, pattern))
	must(r, err)
	return found
}

func (r *rig) wantRestored(records, fullBackups int) {
	r.Helper()
	all, err := r.repo.List(r.Context())
	latest, unchosen := all.Choose(catalog.Choice{Of: "demo"})
	must(r, err, unchosen)
	got, err := Restore(r.Context(), r.repo, latest, r.TempDir(), snapshot.Moment{Progress: func(report.Progress) {}})
	if must(r, err); got.Records != records || len(got.Warnings) > 0 || r.fullBackups != fullBackups {
		r.Errorf("want %d records and %d full backups, got %+v and %d", records, fullBackups, got, r.fullBackups)
	}
}

// stepTo a number. Only the last steps get a snapshot of their own.
func (r *rig) stepTo(number, saved int) {
	for left := number - r.chain.last.Number; left > 0; left-- {
		if r.write(5); left > saved {
			must(r, r.fetch(r.Context()))
		} else {
			r.catchUp()
		}
	}
}

func TestCleanupBoundsRepository(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRig(t, "--insecure-kdf")
	r.stepTo(stepsPerCleanup+1, fewSnapshots+2)
	if snapshots, index, packs := r.files("snapshots/*"), r.files("index/*"), r.files("data/*/*"); len(snapshots) != 3 ||
		len(index) != 2 || len(packs) > 7 {
		t.Errorf("want few files, got %d snapshots, %d of the index, and %d packs", len(snapshots), len(index), len(packs))
	}
	r.chain = nil
	r.write(1)
	r.catchUp()
	r.wantRestored(r.written, 1)
}

func TestNoStepSavesMuchAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRig(t, "--insecure-kdf")
	for r.chain.size < sizePerJoin+smallFile {
		r.write(500)
		if r.catchUp(); r.chain.folder.recentSize() >= sizePerJoin {
			t.Fatalf("step %d leaves %d bytes for one join", r.chain.last.Number, r.chain.folder.recentSize())
		}
	}
	r.wantRestored(r.written, 1)
}

func TestNoRepositoryInsideContainer(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRig(t, "--insecure-kdf")
	t.Setenv("RESTIC_REPOSITORY", filepath.Join(t.TempDir(), "backups"))
	r.chain = nil
	if err := r.round(t.Context()); err == nil || !strings.Contains(err.Error(), "a path inside the container") {
		t.Errorf("want a refusal of the path, got %v", err)
	}
}

func TestCleanupNoticesLostFiles(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRig(t, "--insecure-kdf")
	for _, pack := range r.files("data/*/*") {
		must(t, os.Remove(pack))
	}
	if r.stepTo(stepsPerCleanup, fewSnapshots+1); !r.progress.Until.IsZero() {
		t.Errorf("want no claim about a damaged repository, got %+v", r.progress)
	}
	r.catchUp()
	r.stepTo(1, 1)
	if r.wantRestored(r.written, 2); r.Health.events.Warning == "" {
		t.Error("want a warning")
	}
}

// The new full backup equals the server, but the last step of the earlier one does not.
func TestChangeThatIsUndoneDuringFullBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRig(t, "--insecure-kdf")
	rename := func(name string) {
		path := "/tenants/default_tenant/databases/default_database/collections/" + r.collection
		must(t, r.chroma.Call(t.Context(), http.MethodPut, path, map[string]string{"new_name": name}, nil))
	}
	wantName := func(want string) {
		latest, err := r.repo.Choose(t.Context(), catalog.Choice{Of: "demo"})
		must(t, err)
		folder := t.TempDir()
		_, err = Restore(t.Context(), r.repo, latest.Backup, folder, snapshot.Moment{Progress: func(report.Progress) {}})
		must(t, err)
		found, err := snapshot.Verify(t.Context(), folder)
		if must(t, err); found.All[0].Name != want {
			t.Errorf("want the name %s, got %s", want, found.All[0].Name)
		}
	}
	r.write(5)
	upload := r.copyDatabase(t.Context())
	rename("temporary")
	r.catchUp()
	_, err := upload()
	must(t, err)
	wantName("temporary")
	rename("documents")
	r.listAt = time.Time{}
	r.catchUp()
	wantName("documents")
}

func TestStepsGoOnAfterFastClock(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRig(t, "--insecure-kdf")
	r.write(20)
	must(t, r.fetch(t.Context()))
	ahead := time.Now().Add(8 * time.Hour)
	r.chain.last.Time, r.chain.cursor.Time = ahead, ahead
	must(t, r.chain.save(t.Context(), r.repo))
	for range 2 {
		r.write(55)
		r.catchUp()
	}
	r.wantRestored(130, 2)
}

func TestTornIndexStopsNoSteps(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRig(t, "--insecure-kdf")
	must(t, os.WriteFile(filepath.Join(r.repository, "index", strings.Repeat("a", 64)), nil, 0o600))
	for range 2 {
		r.write(5)
		r.catchUp()
	}
	r.wantRestored(10, 2)
}

func TestMergedWritesNeedFullBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRig(t, "--insecure-kdf")
	for deleted, saved := range []bool{true, false} {
		r.write(5)
		r.catchUp()
		must(t, r.chroma.Delete(t.Context(), r.collection, client.Selection{IDs: []string{strconv.Itoa(r.written)}}))
		if r.write(1100); saved {
			r.catchUp()
		}
		logKeeper := keeper.Keeper{Folder: r.volume}
		_, err := logKeeper.Keep(t.Context())
		must(t, err, logKeeper.Close())
		before := len(r.files("snapshots/*"))
		if r.catchUp(); saved && len(r.files("snapshots/*")) != before {
			t.Error("want no step for a merge")
		}
		r.write(1)
		r.catchUp()
		r.wantRestored(r.written-deleted-1, 1+deleted)
	}
}

// BenchmarkDayOfSteps compares the steps around 10 and 8,640, with a key as strong as that of users. In between, it
// leaves out the snapshots that each cleanup would delete.
func BenchmarkDayOfSteps(b *testing.B) {
	r := newRig(b)
	around := func(number int) float64 {
		var seconds []float64
		for r.stepTo(number-5, stepsPerCleanup); len(seconds) < 9; {
			r.write(5)
			began := time.Now()
			r.catchUp()
			seconds = append(seconds, time.Since(began).Seconds())
		}
		return slices.Sorted(slices.Values(seconds))[4]
	}
	first := around(10)
	for number := stepsPerCleanup; number <= 8500; number += stepsPerCleanup {
		r.stepTo(number, 1)
	}
	r.stepTo(8599, stepsPerCleanup)
	began := time.Now()
	r.stepTo(8600, 1)
	b.ReportMetric(time.Since(began).Seconds(), "s-with-cleanup")
	last, usage := around(8640), syscall.Rusage{}
	must(b, syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage))
	b.ReportMetric(first, "s-step-10")
	b.ReportMetric(last, "s-step-8640")
	b.ReportMetric(float64(usage.Maxrss)/1024, "MiB-restic")
	r.wantRestored(r.written, 1)
}
