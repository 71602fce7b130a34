package releases

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/continuous"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func stepsFile(format int, product string) string {
	return filepath.Join("testdata", "steps-"+strconv.Itoa(format)+"-"+product+".tar.gz")
}

// Each version of the steps has a recorded repository for each product. UPDATE=1 records a missing one, and replaces
// none.
func TestStepsRestoreWhole(t *testing.T) { //nolint:tparallel // Its servers need the machine.
	skip.Slow(t)
	for format := 1; format <= continuous.Version; format++ {
		for _, version := range []string{chromaVersion, server.VecturaDB} {
			file := stepsFile(format, productOf(version))
			t.Run(filepath.Base(file), func(t *testing.T) {
				t.Parallel()
				now := agentOf(t, current(t), restic(t))
				_, err := os.Stat(file)
				if errors.Is(err, fs.ErrNotExist) && format == continuous.Version && os.Getenv("UPDATE") != "" {
					recordSteps(t, now, version, file)
				}
				stored, then := dataIn(t, file)
				for choice, want := range map[string]contents{
					"--snapshot=latest": then.Volume, "--at=" + then.Earlier.Second: then.Earlier.Contents,
				} {
					wantRestored(t, now, stored.repository(), then.Version, want, "--of=apps/demo", choice)
				}
				got, err := now.snapshots(t.Context(), stored.repository(), "apps/demo")
				must(t, err)
				if diff := cmp.Diff(then.Listed["demo"], got); diff != "" {
					t.Errorf("the backups: -then, +now:\n%s", diff)
				}
			})
		}
	}
}

func TestPlainResticRestoresFullBackup(t *testing.T) {
	t.Parallel()
	skip.Slow(t)
	stored, then := dataIn(t, stepsFile(continuous.Version, "chroma"))
	volume := t.TempDir()
	plainRestic(t, stored, "restore", "latest", "--host=apps/demo", "--target="+volume)
	running := server.Start(t, server.Require(t, then.Version), server.Options{Volume: volume})
	wantContents(t, client.New(running.URL), then.Backups[0].Contents)
}

// wantStepsIgnored by an agent from before the steps, which runs again after a rollback.
func wantStepsIgnored(t *testing.T, old agent) {
	t.Helper()
	stored, then := dataIn(t, stepsFile(continuous.Version, "chroma"))
	full := then.Backups[0]
	wantRestored(t, old, stored.repository(), then.Version, full.Contents, "--of=demo")
	wantListed := func(want ...string) {
		listed, err := old.snapshots(t.Context(), stored.repository(), "apps/demo")
		must(t, err)
		var got []string
		for _, one := range listed {
			got = append(got, one.Snapshot)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the backups: -want, +got:\n%s", diff)
		}
	}
	wantListed(full.Status.Snapshot)

	steps := func() string { return plainRestic(t, stored, "snapshots", "--host=apps/demo:steps") }
	before := steps()
	must(t, os.Mkdir(stored.volume(), 0o755))
	must(t, stored.serve(t.Context(), old, then.Version, func(chroma *client.Client, watching watcher) error {
		must(t, errors.Join(create(t.Context(), chroma), write(t.Context(), chroma, 0)))
		status, err := old.backup(t.Context(), stored.repository(), watching, jobArguments(t, then.Version, 1))
		wantListed(status.Snapshot)
		return err
	}))
	if after := steps(); after != before || !strings.Contains(after, "steps-format") {
		t.Errorf("after the retention, want these steps:\n%s\ngot:\n%s", before, after)
	}
}

func plainRestic(t *testing.T, stored data, arguments ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), restic(t), append(arguments, "--no-cache")...)
	command.Env = append(os.Environ(), secretOf(stored.repository())...)
	text, err := output(command)
	must(t, err)
	return text
}

func recordSteps(t *testing.T, with agent, version, file string) {
	t.Helper()
	ctx, stored, then := t.Context(), data(t.TempDir()), answers{Version: version}
	must(t, errors.Join(os.Mkdir(stored.volume(), 0o755), stored.createRepository(ctx, with.restic)))
	must(t, stored.serve(ctx, with, version, func(chroma *client.Client, watching watcher) error {
		must(t, errors.Join(create(ctx, chroma), write(ctx, chroma, 0)))
		full, err := read(ctx, chroma)
		must(t, err)
		shipper := exec.CommandContext(ctx, with.program, "continuous", "--agent="+watching.backups, "--folder="+t.TempDir(),
			"--uid=demo-uid", "--namespace=apps", "--name=demo", "--product="+productOf(version), "--image="+imageOf(version),
			"--restic="+with.restic, "--address="+server.FreeAddress(t), "--interval=50ms") //nolint:contextcheck // It is that of the test.
		shipper.Env = append(os.Environ(), secretOf(stored.repository())...)
		must(t, shipper.Start())
		writeSteps(t, chroma, &then, func(errs ...error) { //nolint:contextcheck // It is that of the test.
			must(t, errors.Join(errs...))
			for now := time.Now(); !describe(t, watching).Continuous.Until.After(now); time.Sleep(50 * time.Millisecond) {
				if time.Since(now) > time.Minute {
					t.Fatal("timed out waiting for a step")
				}
			}
		})
		must(t, errors.Join(shipper.Process.Signal(os.Interrupt), shipper.Wait()))
		listed, err := with.snapshots(ctx, stored.repository(), "apps/demo")
		if err != nil || len(listed) != 2 {
			t.Fatalf("want one full backup, and its steps, got %+v: %v", listed, err)
		}
		then.Listed = map[string][]v1alpha1.BackupStatus{"demo": listed}
		then.Backups = []recordedBackup{{Name: "demo", Status: listed[0], Contents: full}}
		then.Volume, err = read(ctx, chroma)
		return err
	}, "--continuous"))
	files := plainRestic(t, stored, "ls", "latest", "--host=apps/demo:steps")
	if !strings.Contains(files, "/earlier/") || !strings.Contains(files, "/recent/") {
		t.Fatalf("want joined and single steps, got:\n%s", files)
	}
	must(t, errors.Join(os.RemoveAll(stored.volume()), writeJSON(stored.answers(), then), stored.pack(ctx, file)))
}

// writeSteps with changes of the records and of the catalog. Saved waits for the next step.
func writeSteps(t *testing.T, chroma *client.Client, then *answers, saved func(...error)) {
	t.Helper()
	const joined = 100
	ctx, random := t.Context(), rand.New(rand.NewPCG(7, 7))
	saved()
	notes, err := chroma.CreateCollection(ctx, client.Collection{Name: "drafts"})
	saved(err, write(ctx, chroma, 1), write(ctx, chroma, 2), chroma.DeleteCollection(ctx, "empty"))
	for i := range joined {
		one := records(random, i%8, 1)
		if server.IsVecturaDB(then.Version) {
			one.Metadatas[0]["terms"] = map[string]any{"#type": "sparse_vector", "indices": []int{i}, "values": []float32{0.5}}
		}
		saved(chroma.Upsert(ctx, notes.ID, one))
	}
	path := "/tenants/" + tenant + "/databases/default_database/collections/" + notes.ID
	renamed := map[string]any{"new_name": "notes", "new_metadata": map[string]any{"share": 0.25}}
	saved(chroma.Call(ctx, http.MethodPut, path, renamed, nil))
	if server.IsVecturaDB(then.Version) {
		saved(chroma.Call(ctx, http.MethodPost, path+"/fork", map[string]string{"new_name": "fork"}, nil))
	}
	saved(then.Earlier.pass(ctx, chroma), chroma.DeleteCollection(ctx, "images"))
}
