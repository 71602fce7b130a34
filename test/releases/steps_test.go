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

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestStepsRestoreWhole(t *testing.T) { //nolint:tparallel // Its servers need the machine.
	skip.Below(t, level.Merge)
	for _, release := range recorded(t, fileSurface) {
		if !HasSteps(release) {
			continue
		}
		for _, version := range versionsWithSteps() {
			t.Run(release+"/"+productOf(version), func(t *testing.T) {
				t.Parallel()
				now := agentOf(t, current(t), program.Restic(t))
				stored, then := stepsOf(t, release, version)
				if release == F && version == server.VecturaDB || release == G {
					// Here, the step that ends the second also has the first deletion of spoil. The restore undoes it,
					// and records that come back are last.
					const name = "default_database/articles"
					deleted := records(rand.New(rand.NewPCG(9, 9)), 2*roundSize, 20).IDs
					then.Earlier.Contents[name] = then.Earlier.Contents[name].withLast(deleted)
				}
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

// withLast returns the collection with some of its records at the end.
func (c collection) withLast(last []string) collection {
	reordered := func(ids []string) (all []string) {
		for _, wanted := range []bool{false, true} {
			for _, id := range ids {
				if slices.Contains(last, id) == wanted {
					all = append(all, id)
				}
			}
		}
		return all
	}
	moved := client.Records{IDs: reordered(c.Records.IDs)}
	for _, id := range moved.IDs {
		i := slices.Index(c.Records.IDs, id)
		moved.Embeddings = append(moved.Embeddings, c.Records.Embeddings[i])
		moved.Documents = append(moved.Documents, c.Records.Documents[i])
		moved.Metadatas = append(moved.Metadatas, c.Records.Metadatas[i])
	}
	c.Records, c.Matches = moved, reordered(c.Matches)
	return c
}

// After an upgrade, the current agent adds its steps to those of the release, without a new full backup.
func TestStepsContinueAfterUpgrade(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, release := range recorded(t, fileSteps(ChromaVersion)) {
		t.Run(release, func(t *testing.T) {
			ctx, now := t.Context(), agentOf(t, current(t), program.Restic(t))
			stored, then := stepsOf(t, release, ChromaVersion)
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
	skip.Below(t, level.Merge)
	stored, then := stepsOf(t, E, ChromaVersion)
	volume := t.TempDir()
	plainRestic(t, stored, "restore", "latest", "--host=apps/demo", "--target="+volume)
	running := server.Start(t, server.Require(t, then.Version), repeatable(volume))
	wantContents(t, client.New(running.URL), then.Backups[0].Contents)
}

// wantStepsIgnored by an agent from before the steps, which runs again after a rollback.
func wantStepsIgnored(t *testing.T, old agent) {
	t.Helper()
	stored, then := stepsOf(t, E, ChromaVersion)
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
