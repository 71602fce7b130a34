package releases

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// stepsUntilJoin is the number of steps after which the agent joins their files.
const stepsUntilJoin = 100

// versionsWithSteps each have a recording, because the steps have the tables of their product.
func versionsWithSteps() []string { return []string{ChromaVersion, server.VecturaDB} }

// fileSteps of a release has a volume and its continuous backup.
func fileSteps(version string) string { return "steps-" + productOf(version) + ".tar.gz" }

// recordSteps into the folder of a release.
func (t tree) recordSteps(ctx context.Context, folder, restic string) error {
	for _, version := range versionsWithSteps() {
		stored := data(filepath.Join(t.built, "steps-"+version))
		if err := stored.recordSteps(ctx, t.agent(restic), version); err != nil {
			return fmt.Errorf("cannot record the continuous backup of %s: %w", version, err)
		}
		if err := stored.pack(ctx, filepath.Join(folder, fileSteps(version))); err != nil {
			return err
		}
	}
	return nil
}

// recordSteps leaves a volume, and a repository with one full backup and its steps.
func (d data) recordSteps(ctx context.Context, with agent, version string) error {
	if err := errors.Join(os.MkdirAll(d.volume(), 0o755), d.createRepository(ctx, with.restic)); err != nil {
		return err
	}
	then, full := answers{Version: version}, recordedBackup{Name: "demo"}
	err := d.serve(ctx, with, version, func(chroma *client.Client, watching watcher) (err error) {
		if err := errors.Join(create(ctx, chroma), write(ctx, chroma, 0)); err != nil {
			return err
		}
		full.Contents, err = read(ctx, chroma)
		if err != nil {
			return err
		}
		stop, err := with.ship(ctx, d.repository(), watching, version)
		if err != nil {
			return err
		}
		return errors.Join(then.writeSteps(ctx, chroma, watching), stop())
	}, "--continuous")
	if err != nil {
		return err
	}
	listed, err := with.snapshots(ctx, d.repository(), "apps/demo")
	if err != nil || len(listed) != 2 {
		return errors.Join(err, fmt.Errorf("want one full backup, and its steps, got %+v", listed))
	}
	files, err := d.runRestic(ctx, with.restic, "ls", "latest", "--host=apps/demo:steps")
	if !strings.Contains(files, "/earlier/") || !strings.Contains(files, "/recent/") {
		return errors.Join(err, fmt.Errorf("want joined and single steps, got:\n%s", files))
	}
	full.Status = listed[0]
	then.Backups, then.Listed = []recordedBackup{full}, map[string][]v1alpha1.BackupStatus{"demo": listed}
	return writeJSON(d.answers(), then)
}

// writeSteps changes records and collections, and waits for a step after each change.
func (a *answers) writeSteps(ctx context.Context, chroma *client.Client, watching watcher) error {
	saved := func(errs ...error) error { return errors.Join(append(errs, watching.awaitStep(ctx))...) }
	if err := saved(); err != nil {
		return err
	}
	notes, err := chroma.CreateCollection(ctx, client.Collection{Name: "drafts"})
	if err := saved(err, write(ctx, chroma, 1), write(ctx, chroma, 2), chroma.DeleteCollection(ctx, "empty")); err != nil {
		return err
	}
	random := rand.New(rand.NewPCG(7, 7))
	for i := range stepsUntilJoin {
		one := records(random, i%8, 1)
		if server.IsVecturaDB(a.Version) {
			one.Metadatas[0]["terms"] = map[string]any{"#type": "sparse_vector", "indices": []int{i}, "values": []float32{0.5}}
		}
		if err := saved(chroma.Upsert(ctx, notes.ID, one)); err != nil {
			return err
		}
	}
	path := "/tenants/" + tenant + "/databases/default_database/collections/" + notes.ID
	renamed := map[string]any{"new_name": "notes", "new_metadata": map[string]any{"share": 0.25}}
	if err := saved(chroma.Call(ctx, http.MethodPut, path, renamed, nil)); err != nil {
		return err
	}
	if server.IsVecturaDB(a.Version) {
		if err := saved(chroma.Call(ctx, http.MethodPost, path+"/fork", map[string]string{"new_name": "fork"}, nil)); err != nil {
			return err
		}
	}
	if err := saved(a.Earlier.pass(ctx, chroma), chroma.DeleteCollection(ctx, "images")); err != nil {
		return err
	}
	a.Volume, err = read(ctx, chroma)
	return err
}

// ship starts the continuous backup of apps/demo.
func (a agent) ship(ctx context.Context, repository string, of watcher, version string) (stop func() error, err error) {
	folder, err := os.MkdirTemp(a.scratch, "")
	if err != nil {
		return nil, err
	}
	command := exec.CommandContext(ctx, a.program, "continuous", "--agent="+of.backups, "--folder="+folder,
		"--uid=demo-uid", "--namespace=apps", "--name=demo", "--product="+productOf(version), "--image="+imageOf(version),
		"--restic="+a.restic, "--address=127.0.0.1:0", "--interval=50ms")
	command.Env = append(os.Environ(), secretOf(repository)...)
	if err := command.Start(); err != nil {
		return nil, err
	}
	return func() error { return errors.Join(command.Process.Signal(os.Interrupt), command.Wait()) }, nil
}

// awaitStep returns when the repository has all writes so far.
func (w watcher) awaitStep(ctx context.Context) error {
	for began := time.Now(); time.Since(began) < 3*time.Minute; time.Sleep(50 * time.Millisecond) {
		_, body, err := call(ctx, http.MethodGet, w.url+report.PathVolume)
		if err != nil {
			return err
		}
		var found report.Volume
		if err := json.Unmarshal(body, &found); err != nil {
			return fmt.Errorf("%w: %s", err, body)
		}
		if found.Continuous != nil && found.Continuous.Until.After(began) {
			return nil
		}
	}
	return errors.New("timed out waiting for a step")
}
