package agent

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A smallRepository has a backup of another Chroma, and a full backup with two steps. Each has ten more records.
type smallRepository struct {
	*shipping

	// files by what has saved them: creation, other, full, step 1 and step 2.
	files map[string][]string
}

func newSmallRepository(t *testing.T) smallRepository {
	f := newFixture(t, version)
	f.continuous = true
	r := smallRepository{files: map[string][]string{},
		shipping: &shipping{fixture: f.start(0), secret: f.store.secret("demo", password), interval: 200 * time.Millisecond}}
	var known []string
	for i, name := range []string{"creation", "other", "full", "step 1", "step 2"} {
		if i > 0 {
			add(t, r.chroma, r.collection, 10*(i-1), 10)
		}
		switch name {
		case "creation":
		case "other":
			r.mustBackup(t, r.secret, "--name=other", "--uid=other")
		case "full":
			r.ship()
			r.awaitSaved()
		default:
			r.awaitSaved()
		}
		must(t, fs.WalkDir(os.DirFS(r.path("demo")), ".", func(file string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() && !slices.Contains(known, file) {
				known, r.files[name] = append(known, file), append(r.files[name], file)
			}
			return err
		}))
	}
	r.kill()
	return r
}

func (r smallRepository) path(repository string) string {
	return filepath.Join(r.store.folder, "buckets", "backups", repository)
}

// damaged returns the Secret of a copy of the repository in which some files have a fault.
func (r smallRepository) damaged(t *testing.T, fault func(path string) error, files ...string) []string {
	name := rand.Text()
	must(t, os.CopyFS(r.path(name), os.DirFS(r.path("demo"))))
	for _, file := range files {
		must(t, fault(filepath.Join(r.path(name), file)))
	}
	return r.store.secret(name, password)
}

func empty(path string) error { return os.Truncate(path, 0) }

// flip a bit near the beginning, where a pack has data.
func flip(path string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	data[min(len(data)/2, 200)] ^= 1
	return errors.Join(os.Chmod(path, 0o600), os.WriteFile(path, data, 0o600))
}

// restore returns the number of records, or 0 with the refusal. They must be those of the backup that it names.
func (r smallRepository) restore(t *testing.T, secret []string, of, id string) (records int, message string) {
	t.Helper()
	folder := t.TempDir()
	message, succeeded := run(t, secret, "restore", "--id=owner/1", "--on-create", "--folder="+folder, "--of="+of, "--snapshot="+id)
	if !succeeded {
		if !chromadb.IsEmpty(t.Context(), folder) {
			t.Errorf("want an empty volume after: %s", message)
		}
		return 0, message
	}
	text := listEndingAt(t, secret, of, id)
	var list []v1alpha1.BackupStatus
	must(t, json.Unmarshal([]byte(text), &list))
	named := slices.IndexFunc(list, func(b v1alpha1.BackupStatus) bool {
		return strings.HasPrefix(message, "Restored the backup "+b.Snapshot[:8])
	})
	if named < 0 {
		t.Fatalf("want one of %s, got: %s", text, message)
	}
	prepare(t, folder, version)
	running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
	defer server.StopClean(t, running)
	got, err := client.New(running.URL).Get(t.Context(), r.collection, client.Selection{Include: []string{"embeddings"}})
	must(t, err)
	var want client.Records
	for i := range int(list[named].Records) {
		want.IDs, want.Embeddings = append(want.IDs, strconv.Itoa(i)), append(want.Embeddings, vectorOf(i))
	}
	if diff := cmp.Diff(want.IDs, got.IDs) + cmp.Diff(want.Embeddings, got.Embeddings); diff != "" {
		t.Errorf("%s: -want, +got:\n%s", message, diff)
	}
	return len(got.IDs), message
}

func listEndingAt(t *testing.T, secret []string, of, id string) string {
	list := agent(t, "snapshots", "--of="+of, "--restic="+restic(t), "--termination-log="+os.DevNull)
	list.Env = slices.Concat(list.Env, secret, []string{arguments.VariableListedSnapshot + "=" + id})
	text, err := list.Output()
	must(t, err)
	return string(text)
}

// recover restores latest, or else the backup that the refusal offers.
func (r smallRepository) recover(t *testing.T, secret []string) (records int, asked bool) {
	t.Helper()
	records, message := r.restore(t, secret, "apps/demo", "latest")
	for records == 0 {
		t.Log(message)
		offer := regexp.MustCompile(`([0-9a-f]{8}) by its ID`).FindStringSubmatch(message)
		if offer == nil {
			return 0, true
		}
		records, message = r.restore(t, secret, "apps/demo", offer[1])
		asked = true
	}
	return records, asked
}

// wantNewBackup that is proven, and that latest restores without a question.
func (r smallRepository) wantNewBackup(t *testing.T, secret []string, name string) {
	t.Helper()
	status := r.mustSave(t, secret, "--name="+name, "--uid="+name)
	t.Log(status.Warnings())
	if records, message := r.restore(t, secret, "apps/"+name, "latest"); records != 40 || status.ProvenAt == nil {
		t.Errorf("want a proven backup with 40 records, got %+v and: %s", status, message)
	}
}

// Without EACH_FILE, which make histories sets, it damages only one kind of file in each way.
func TestEachFileDamaged(t *testing.T) { //nolint:tparallel // Its servers need the machine.
	skip.Below(t, level.All)
	r := newSmallRepository(t)
	for how, fault := range map[string]func(string) error{"empty": empty, "delete": os.Remove, "flip": flip} {
		for origin, files := range r.files {
			for _, file := range files {
				kind, _, _ := strings.Cut(file, "/")
				name := how + " " + kind + " of " + origin
				if os.Getenv("EACH_FILE") == "" && !slices.Contains([]string{"flip index of full", "delete data of step 2"}, name) {
					continue
				}
				t.Run(name, func(t *testing.T) {
					t.Parallel()
					records, asked := r.recover(t, r.damaged(t, fault, file))
					least := map[string]int{"other": 40, "step 1": 20, "step 2": 30}[origin]
					if kind == "index" {
						least = 40
					}
					leavesNoTrace := name == "delete snapshots of step 2"
					if records < least || records < 40 && !asked && !leavesNoTrace {
						t.Errorf("want at least %d records, and fewer than 40 only after a question, got %d", least, records)
					}
					secret := r.damaged(t, fault, file)
					if origin != "creation" || records == 40 {
						r.wantNewBackup(t, secret, "demo")
					} else if message, succeeded := r.backup(t, secret); succeeded {
						t.Errorf("want no backup in a repository that does not open, got %s", message)
					}
				})
			}
		}
	}
}

// A power failure of the store leaves all files of the last step empty.
func TestTornStepStopsNoBackups(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newSmallRepository(t)
	if records, asked := r.recover(t, r.damaged(t, empty, r.files["step 2"]...)); records != 30 || !asked {
		t.Errorf("want the 30 records of the first step after a question, got %d, %t", records, asked)
	}
	r.wantNewBackup(t, r.damaged(t, empty, r.files["step 2"]...), "other")
	r.secret = r.damaged(t, empty, r.files["step 2"]...)
	r.ship()
	r.awaitSaved()
	add(t, r.chroma, r.collection, 40, 10)
	r.wantPresent()
}

func TestUnreadableSnapshotIsNamedAndStopsRetention(t *testing.T) {
	skip.Below(t, level.Merge)
	f := start(t, 0)
	secret := f.store.secret("demo", password)
	add(t, f.chroma, f.collection, 0, 10)
	first := f.mustBackup(t, secret).Snapshot
	add(t, f.chroma, f.collection, 10, 10)
	name := "snapshots/" + f.mustBackup(t, secret).Snapshot
	file := filepath.Join(f.store.folder, "buckets", "backups", "demo", name)
	must(t, flip(file))
	restore := func(id string, code int, parts ...string) {
		t.Helper()
		wantEnd(t, secret, []string{"restore", "--folder=" + t.TempDir(), "--of=apps/demo", "--snapshot=" + id}, code, parts...)
	}

	if got := wantBackups(t, secret, 10)[0].RepositoryDamage; !strings.Contains(got, name) {
		t.Errorf("want the list to name %s, got %q", name, got)
	}
	restore("latest", 1, name, "may be the latest backup")
	restore(first, 0, "Restored the backup "+first[:8])

	add(t, f.chroma, f.collection, 20, 10)
	saved := f.mustSave(t, secret, "--keep=last=1")
	if !strings.Contains(saved.RepositoryDamage, name) || saved.ProvenAt == nil {
		t.Errorf("want a proven backup that names %s, got %+v", name, saved)
	}
	wantBackups(t, secret, 10, 30)
	restore("latest", 0, "Restored the backup "+saved.Snapshot[:8])

	must(t, os.Remove(file))
	f.mustBackup(t, secret, "--keep=last=1")
	wantBackups(t, secret, 30)
}

// The data does not change, so a second upload alone would use the damaged pack again.
func TestDamagedDataIsSavedAnew(t *testing.T) {
	f := start(t, 0)
	add(t, f.chroma, f.collection, 0, 10)
	type result struct{ Proven, SavedAnew, Restores bool }
	for skips, want := range map[bool]result{false: {true, true, true}, true: {}} {
		name := fmt.Sprint("skips-", skips)
		f.store.create(name)
		secret := f.store.secret(name, password)
		damaging := resticScript(t, fmt.Sprintf(`#!/bin/sh
%q "$@" || exit
if [ "$2" = backup ] && mkdir "$0.once" 2>/dev/null; then
  pack=$(ls -S %q/data/*/* | head -1)
  chmod u+w "$pack" && printf damaged | dd of="$pack" bs=1 seek=2000 conv=notrunc 2>/dev/null
fi
`, restic(t), filepath.Join(f.store.folder, "buckets", "backups", name)))
		status := f.mustSave(t, secret, "--restic="+damaging, fmt.Sprint("--skip-read-back=", skips))
		message, restores := run(t, secret, "restore", "--folder="+t.TempDir(), "--of=demo")
		if diff := cmp.Diff(want, result{status.ProvenAt != nil, strings.Contains(status.Message, "saved anew"), restores}); diff != "" {
			t.Errorf("%s: %s: -want, +got:\n%s", name, message, diff)
		}
		if !skips {
			plainRestic(t, secret, "check", "--read-data")
		}
	}
}

func largestPack(t *testing.T, in *store) string {
	packs, err := filepath.Glob(filepath.Join(in.folder, "buckets", "backups", "demo", "data", "*", "*"))
	must(t, err)
	size := func(path string) int {
		info, err := os.Stat(path)
		must(t, err)
		return int(info.Size())
	}
	return slices.MaxFunc(packs, func(a, b string) int { return size(a) - size(b) })
}

func TestStoreThatReturnsNoData(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 0)
	add(t, f.chroma, f.collection, 0, 10)
	secret := f.store.secret("demo", password)
	first := f.mustBackup(t, secret)
	denying := func(path string) []string {
		return f.store.behind(func(request *http.Request) {
			if request.Method == http.MethodGet && strings.Contains(request.URL.Path, path) {
				request.Header.Del("Authorization")
			}
		})
	}
	pack := filepath.Base(largestPack(t, f.store))
	wantEnd(t, denying("/data/"), append(f.arguments(t), "--keep=last=1"), 1, "does not return the new backup", "Access Denied")
	wantEnd(t, secret, []string{"restore", "--folder=" + t.TempDir(), "--of=demo"}, 0, first.Snapshot[:8])
	last := f.mustSave(t, denying(pack))
	wantEnd(t, denying(pack), []string{"restore", "--folder=" + t.TempDir(), "--of=demo"}, 0, last.Snapshot[:8])
}
