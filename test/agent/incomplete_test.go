package agent

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// addUnloggedCollection with records that the log lacks, as after Chroma has deleted a part of it.
func (f fixture) addUnloggedCollection(name string) {
	f.Helper()
	collection, err := f.chroma.CreateCollection(f.Context(), client.Collection{Name: name})
	if err != nil {
		f.Fatal(err)
	}
	add(f, f.chroma, collection.ID, 0, 1100)
	database, err := sql.Open("sqlite", filepath.Join(f.folder, sqlite.Database)+"?_pragma=busy_timeout(10000)")
	if err != nil {
		f.Fatal(err)
	}
	defer database.Close()
	if _, err := database.ExecContext(f.Context(), `DELETE FROM embeddings_queue WHERE topic LIKE '%' || ? AND CAST(id AS INTEGER) < 1000`,
		collection.ID); err != nil {
		f.Fatal(err)
	}
}

// TestIncompleteBackupReplacesNoCompleteOne: it saves the other collections, and only its ID restores it.
func TestIncompleteBackupReplacesNoCompleteOne(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 500)
	secret := f.store.secret("demo", password)
	complete := f.mustBackup(t, secret)
	add(t, f.chroma, f.collection, 500, 600)
	f.addUnloggedCollection("notes")
	var saved []string
	for _, arguments := range [][]string{{"--keep=last=1"}, nil, nil, nil, nil} {
		message, succeeded := run(t, secret,
			append(slices.DeleteFunc(f.arguments(t), func(a string) bool { return strings.HasPrefix(a, "--keep") }), arguments...)...)
		status := v1alpha1.BackupStatus{}
		if err := json.Unmarshal([]byte(message), &status); err != nil || succeeded || !slices.Equal(status.IncompleteCollections(), []string{"notes"}) {
			t.Fatalf("want an incomplete backup, and a Job that fails, got %s", message)
		}
		saved = append(saved, status.Snapshot+" [notes]")
	}
	if want, metrics := fmt.Sprintf("\nchroma_last_backup_timestamp_seconds %g\n",
		float64(complete.Time.Unix())), scrape(t, f.agent); !strings.Contains(metrics, want) {
		t.Errorf("want the metric of the complete backup%sgot\n%s", want, metrics)
	}

	plainRestic(t, secret, "forget", "--group-by=", "--tag=uid=demo", "--keep-last=1") // As older agents do.
	message, _ := run(t, secret, "snapshots", "--of=apps/demo")
	var statuses []v1alpha1.BackupStatus
	if err := json.Unmarshal([]byte(message), &statuses); err != nil {
		t.Fatalf("want a list of the snapshots, got %s", message)
	}
	var listed []string
	for _, status := range statuses {
		listed = append(listed, fmt.Sprint(status.Snapshot, " ", status.IncompleteCollections()))
	}
	// While there are fewer days than it keeps, restic also keeps the oldest snapshot.
	if diff := cmp.Diff(append([]string{complete.Snapshot + " []", saved[0]}, saved[2:]...), listed); diff != "" {
		t.Errorf("the snapshots: -want, +got:\n%s", diff)
	}

	plain := t.TempDir()
	plainRestic(t, secret, "restore", "latest", "--host=apps/demo", "--target="+plain)
	if found, err := snapshot.Verify(t.Context(), plain); err != nil || found.Records != 500 {
		t.Errorf("restic restore latest: want the complete backup, got %+v: %v", found, err)
	}
	for _, choice := range []string{"--snapshot=latest", "--before=2999-01-01T00:00:00Z"} {
		if message, _ := run(t, secret, "restore", "--folder="+t.TempDir(), "--of=demo",
			choice); !strings.HasPrefix(message, "Restored the backup "+complete.Snapshot[:8]) {
			t.Errorf("%s: want the complete backup, got %q", choice, message)
		}
	}
	restored := t.TempDir()
	message, succeeded := run(t, secret, "restore", "--folder="+restored, "--of=demo", "--snapshot="+saved[4][:8])
	if want := "It is incomplete: it lacks vectors of notes."; !succeeded || !strings.HasSuffix(message, want) {
		t.Fatalf("by its ID: want %q, got %q", want, message)
	}
	if status, _ := prepare(t, restored, version); status.State != v1alpha1.VolumeIndexDamaged || !slices.Equal(status.Collections, []string{"notes"}) {
		t.Errorf("the restored volume: want the incomplete collection named, got %+v", status)
	}
	f.wantRecords(t, restored, 1100)
}
