package releases

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// unordered contents, because records that come back are last.
func (c contents) unordered() map[string]any {
	all := map[string]any{}
	for name, one := range c {
		all[name] = []any{one.Nearest, slices.Sorted(slices.Values(one.Matches))}
		for i, id := range one.Records.IDs {
			all[name+"/"+id] = []any{one.Records.Documents[i], one.Records.Metadatas[i], one.Records.Embeddings[i]}
		}
	}
	return all
}

// The history in the recorded backups was written by the agent of the release alone.
func TestRecordedHistoryRestores(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	for _, release := range slices.DeleteFunc(recorded(t, fileData), func(release string) bool { return release == B }) {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			stored, then := dataOf(t, release)
			now, volume := agentOf(t, current(t), program.Restic(t)), t.TempDir()
			message, err := now.withRepository(t.Context(), stored.repository(), "restore", "--folder="+volume, "--of=apps/demo", "--at="+then.Earlier.Second)
			must(t, err)
			if strings.Contains(string(message), "Warning") {
				t.Errorf("want no warning, got %s", message)
			}
			wantRewound(t, now, volume, then.Version, then.Earlier.Contents)
		})
	}
}

// wantEarlierTime from the backups that an old Pod gives to a Job. Before the adoption of a volume, Chroma alone has written to it.
func wantEarlierTime(t *testing.T, pod, job agent, adopted bool, stored data, then answers) {
	t.Helper()
	ctx, fresh, now := t.Context(), data(t.TempDir()), agentOf(t, current(t), job.restic)
	must(t, os.Mkdir(fresh.volume(), 0o755))
	begin := func(chroma *client.Client) {
		must(t, errors.Join(create(ctx, chroma), write(ctx, chroma, 0), write(ctx, chroma, 1)))
	}
	tooEarly := "2020-01-01T00:00:00Z"
	if adopted {
		alone := server.Start(t, server.Require(t, then.Version), repeatable(fresh.volume()))
		begin(client.New(alone.URL))
		server.StopClean(t, alone)
		tooEarly = endSecond()
	}
	var want contents
	var first v1alpha1.BackupStatus
	var at string
	must(t, fresh.serve(ctx, pod, then.Version, func(chroma *client.Client, watching watcher) (err error) {
		arguments := []string{"backup", "--uid=past-uid", "--namespace=apps", "--name=past"}
		if !adopted {
			begin(chroma)
		}
		first, err = job.backup(ctx, stored.repository(), watching, arguments)
		must(t, errors.Join(err, write(ctx, chroma, 2), chroma.DeleteCollection(ctx, "empty")))
		endSecond() // The time is after the snapshot of the first backup.
		want, err = read(ctx, chroma)
		must(t, err)
		at = endSecond()
		must(t, spoil(ctx, chroma))
		_, err = job.backup(ctx, stored.repository(), watching, arguments)
		return err
	}))

	volume := t.TempDir()
	message, err := now.withRepository(ctx, stored.repository(), "restore", "--folder="+volume, "--of=past", "--at="+tooEarly)
	if err == nil || !strings.Contains(string(message), "The nearest time that works is") {
		t.Errorf("a time before the history: want a refusal with a later time, got %s", message)
	}
	message, err = now.withRepository(ctx, stored.repository(), "restore", "--folder="+volume, "--of=past", "--at="+at)
	must(t, err)
	if want := fmt.Sprintf(`"empty" in the backup %.8s`, first.Snapshot); !strings.Contains(string(message), want) ||
		strings.Contains(string(message), "Warning") {
		t.Errorf("want %q and no warning, got %s", want, message)
	}
	wantRewound(t, now, volume, then.Version, want)
}

// wantRewound checks a volume that was restored to an earlier time.
func wantRewound(t *testing.T, now agent, volume, version string, want contents) {
	t.Helper()
	if status, err := now.prepare(t.Context(), volume, version); err != nil || status.State != v1alpha1.VolumeIndexRebuilt || status.Message != "" {
		t.Errorf("want a restored volume without problems, got %+v: %v", status, err)
	}
	got, err := read(t.Context(), client.New(server.Start(t, server.Require(t, version), repeatable(volume)).URL))
	must(t, err)
	if diff := cmp.Diff(want.unordered(), got.unordered(), cmpopts.EquateEmpty(), cmpopts.EquateApprox(0, 1e-6)); diff != "" {
		t.Errorf("what the server returns: -then, +now:\n%s", diff)
	}
}
