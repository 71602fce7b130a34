package releases

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestStepsRestoreWhole(t *testing.T) { //nolint:tparallel // Its servers need the machine.
	skip.Slow(t)
	for _, release := range recorded(t, fileSurface) {
		if !HasSteps(release) {
			continue
		}
		for _, version := range versionsWithSteps() {
			t.Run(release+"/"+productOf(version), func(t *testing.T) {
				t.Parallel()
				now := agentOf(t, current(t), program.Restic(t))
				stored, then := stepsOf(t, release, version)
				wantRestored(t, now, stored.repository(), then.Version, then.Volume, "--of=apps/demo", "--snapshot=latest")
				// The step that ends the second can have a later deletion. The restore undoes it, and puts those records last.
				earlier := restoredContents(t, now, stored.repository(), then.Version, "--of=apps/demo", "--at="+then.Earlier.Second)
				wantSame(t, then.Earlier.Contents.sortedByID(), earlier.sortedByID())
				got, err := now.snapshots(t.Context(), stored.repository(), "apps/demo")
				must(t, err)
				if diff := cmp.Diff(then.Listed["demo"], got); diff != "" {
					t.Errorf("the backups: -then, +now:\n%s", diff)
				}
			})
		}
	}
}

func (c contents) sortedByID() contents {
	all := contents{}
	for name, one := range c {
		var sorted client.Records
		for _, id := range slices.Sorted(slices.Values(one.Records.IDs)) {
			i := slices.Index(one.Records.IDs, id)
			sorted.IDs = append(sorted.IDs, id)
			sorted.Embeddings = append(sorted.Embeddings, one.Records.Embeddings[i])
			sorted.Documents = append(sorted.Documents, one.Records.Documents[i])
			sorted.Metadatas = append(sorted.Metadatas, one.Records.Metadatas[i])
		}
		one.Records, one.Matches = sorted, slices.Sorted(slices.Values(one.Matches))
		all[name] = one
	}
	return all
}

// After an upgrade, the current agent adds its steps to those of the release, without a new full backup.
func TestStepsContinueAfterUpgrade(t *testing.T) {
	skip.Slow(t)
	for _, release := range recorded(t, fileSteps(chromaVersion)) {
		t.Run(release, func(t *testing.T) {
			ctx, now := t.Context(), agentOf(t, current(t), program.Restic(t))
			stored, then := stepsOf(t, release, chromaVersion)
			var written contents
			must(t, stored.serve(ctx, now, then.Version, func(chroma *client.Client, watching watcher) error {
				stop, err := now.ship(ctx, stored.repository(), watching, then.Version)
				must(t, err)
				added, err := chroma.CreateCollection(ctx, client.Collection{Name: "after-upgrade"})
				must(t, err)
				must(t, chroma.Add(ctx, added.ID, records(rand.New(rand.NewPCG(8, 8)), 0, 5)))
				written, err = read(ctx, chroma)
				return errors.Join(err, watching.awaitStep(ctx), stop())
			}, "--continuous"))
			wantRestored(t, now, stored.repository(), then.Version, written, "--of=apps/demo")
			listed, err := now.snapshots(ctx, stored.repository(), "apps/demo")
			if err != nil || len(listed) != 2 || listed[1].Continues != then.Backups[0].Status.Snapshot {
				t.Errorf("want only the full backup of the release, and its steps, got %+v: %v", listed, err)
			}
		})
	}
}

// stepsOf returns the continuous backup of a release, in a new folder.
func stepsOf(t *testing.T, release, version string) (data, answers) {
	t.Helper()
	return dataIn(t, filepath.Join("testdata", release, fileSteps(version)))
}

func TestPlainResticRestoresFullBackup(t *testing.T) {
	t.Parallel()
	skip.Slow(t)
	stored, then := stepsOf(t, E, chromaVersion)
	volume := t.TempDir()
	plainRestic(t, stored, "restore", "latest", "--host=apps/demo", "--target="+volume)
	running := server.Start(t, server.Require(t, then.Version), repeatable(volume))
	wantContents(t, client.New(running.URL), then.Backups[0].Contents)
}

// wantStepsIgnored by an agent from before the steps, which runs again after a rollback.
func wantStepsIgnored(t *testing.T, old agent) {
	t.Helper()
	stored, then := stepsOf(t, E, chromaVersion)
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
	must(t, errors.Join(os.RemoveAll(stored.volume()), os.Mkdir(stored.volume(), 0o755)))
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
	text, err := stored.runRestic(t.Context(), program.Restic(t), arguments...)
	must(t, err)
	return text
}
