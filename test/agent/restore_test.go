package agent

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// endSecond waits until the current second is over, and returns it.
func endSecond() time.Time {
	second := time.Now().Truncate(time.Second)
	time.Sleep(time.Until(second.Add(time.Second + 20*time.Millisecond))) // SQLite's clock can be a tick behind.
	return second
}

func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// documents of the records with some numbers, which have a word.
func documents(word string, first, count int) (records client.Records) {
	for i := first; i < first+count; i++ {
		records.IDs, records.Embeddings = append(records.IDs, strconv.Itoa(i)), append(records.Embeddings, vectorOf(i*len(word)))
		records.Documents, records.Metadatas = append(records.Documents, new(fmt.Sprint(word, " ", i))), append(records.Metadatas, map[string]any{word: i})
	}
	return records
}

// byID returns all that a collection has about each record.
func byID(t testing.TB, chroma *client.Client, collection string) map[string][]any {
	t.Helper()
	records, err := chroma.Get(t.Context(), collection, client.Selection{Include: []string{"documents", "metadatas", "embeddings"}})
	must(t, err)
	all := map[string][]any{}
	for i, id := range records.IDs {
		all[id] = []any{records.Documents[i], records.Metadatas[i], records.Embeddings[i]}
	}
	return all
}

func TestRestoreToSecond(t *testing.T) { withEachProduct(t, level.All, restoreToSecond) }

func restoreToSecond(t *testing.T, version string) {
	f, ctx := startVersion(t, version, 0), t.Context()
	secret := f.store.secret("demo", password)
	create := func(name string) {
		_, err := f.chroma.CreateCollection(ctx, client.Collection{Name: name})
		must(t, err)
	}
	create("dropped")
	create("mistaken")
	must(t, f.chroma.Add(ctx, f.collection, documents("good", 0, 100)))
	first := f.mustBackup(t, secret)
	must(t, f.chroma.Update(ctx, f.collection, documents("better", 0, 10)), f.chroma.DeleteCollection(ctx, "dropped"))
	want, at := byID(t, f.chroma, f.collection), endSecond()
	create("later")
	must(t, f.chroma.DeleteCollection(ctx, "mistaken"), f.chroma.Upsert(ctx, f.collection, documents("bad", 90, 20)),
		f.chroma.Delete(ctx, f.collection, client.Selection{IDs: documents("", 0, 50).IDs}))
	second := f.mustBackup(t, secret)
	if second.CoversFrom == nil || second.CoversFrom.After(at) || second.CoversTo.Time.Before(at) {
		t.Fatalf("want a backup that covers %v, got %+v", at, second)
	}

	restored := t.TempDir()
	refusals := map[string][]string{
		"works is " + coverage.Text(second.CoversTo.Time):   {"--at=" + coverage.Text(second.CoversTo.Add(time.Second))},
		"works is " + coverage.Text(second.CoversFrom.Time): {"--at=0001-01-01T00:00:00Z", "--snapshot=" + second.Snapshot},
		"both at and before": {"--at=" + coverage.Text(at), "--before=" + coverage.Text(at)},
	}
	for want, arguments := range refusals {
		message, succeeded := run(t, secret, append([]string{"restore", "--folder=" + restored, "--of=demo"}, arguments...)...)
		if left, _ := os.ReadDir(restored); succeeded || !strings.Contains(message, want) || len(left) > 0 {
			t.Errorf("%v: want %q and an empty volume, got %q and %v", arguments, want, message, left)
		}
	}

	message, _ := run(t, secret, "restore", "--folder="+restored, "--of=demo", "--at="+at.In(time.FixedZone("", 3600)).Format(time.RFC3339))
	for _, want := range []string{
		fmt.Sprintf("as it was at %s, from the backup %.8s", coverage.Text(at), second.Snapshot), "later writes to 70 records", `created later: "later".`,
		fmt.Sprintf(`earlier backups have: "dropped" in the backup %.8s.`, first.Snapshot), `on this volume: "mistaken".`,
	} {
		if !strings.Contains(message, want) {
			t.Errorf("want %q, got:\n%s", want, message)
		}
	}
	if status, _ := prepare(t, restored, version); status.State != v1alpha1.VolumeIntact && status.State != v1alpha1.VolumeIndexRebuilt || status.Message != "" {
		t.Errorf("the restored volume: got %+v", status)
	}
	state := map[string]any{}
	text, err := os.ReadFile(filepath.Join(restored, snapshot.Files()[0]))
	if must(t, err, json.Unmarshal(text, &state)); state["collections"] != nil {
		t.Errorf("want no list of collections on the volume, got %s", text)
	}
	chroma := client.New(server.Start(t, server.Require(t, version), server.Options{Volume: restored}).URL)
	if diff := cmp.Diff(want, byID(t, chroma, f.collection)); diff != "" {
		t.Errorf("the records: -then, +restored:\n%s", diff)
	}
	if all, err := chroma.Collections(ctx); err != nil || len(all) != 2 {
		t.Errorf("want two collections, got %v: %v", all, err)
	}
}

// TestRefusalIsDownloadedOnce, although the kubelet starts the container again and again.
func TestRefusalIsDownloadedOnce(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 500)
	secret := f.store.secret("demo", password)
	endSecond()
	status := f.mustBackup(t, secret)
	plainRestic(t, secret, "tag", "--set=uid=demo") // Only a download shows the times now.
	folder, scratch := t.TempDir(), t.TempDir()
	for _, downloads := range []bool{true, false} {
		command := agent(t, "restore", "--folder="+folder, "--of=demo", "--at=2020-01-01T00:00:00Z", "--restic="+restic(t), "--termination-log="+os.DevNull)
		command.Env = append(append(command.Env, secret...), "TMPDIR="+scratch)
		log, err := command.CombinedOutput()
		if want := "works is " + coverage.Text(status.CoversFrom.Time); err == nil || !strings.Contains(string(log), want) ||
			(report.LastProgress(string(log)) != nil) != downloads {
			t.Errorf("want %q, and a download: %t, got:\n%s", want, downloads, log)
		}
		if left, _ := os.ReadDir(folder); len(left) > 0 {
			t.Errorf("want an empty volume, got %v", left)
		}
	}
}
