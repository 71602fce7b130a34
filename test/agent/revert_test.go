package agent

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// snapshotOfDisk returns the function that reverts it. Call both while the server is stopped.
func (f fixture) snapshotOfDisk() (revert func()) {
	saved := f.TempDir()
	must(f, os.CopyFS(saved, os.DirFS(f.folder)))
	return func() {
		must(f, os.RemoveAll(f.folder))
		must(f, os.CopyFS(f.folder, os.DirFS(saved)))
	}
}

// startsBehind says what the function concludes from the report of a start.
func (f fixture) startsBehind(last v1alpha1.BackupStatus, forPrepare ...string) bool {
	status, _ := prepare(f, f.folder, f.version, forPrepare...)
	return receipt.Parse(status.Receipt).Lacks(receipt.Parse(last.Receipt))
}

func TestRevertedVolumeReplacesNoBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	f := start(t, 500)
	secret := f.store.secret("demo", password)
	f.stop()
	revert := f.snapshotOfDisk()
	f = f.serve()
	idle := f.mustBackup(t, secret)
	f.stop()
	if revert(); f.startsBehind(idle) {
		t.Error("the volume has lost no write, and counts as behind")
	}
	f = f.serve()
	add(t, f.chroma, f.collection, 500, 10)
	if f.stop(); f.startsBehind(idle) {
		t.Error("a second start forgets that the volume has lost no write")
	}
	f = f.serve()
	newer := f.mustBackup(t, secret)
	f.stop()
	if f.startsBehind(newer, "--compact=1") {
		t.Error("a compacted volume counts as behind")
	}

	revert()
	f = f.serve()
	add(t, f.chroma, f.collection, 1000, 10) // The log is now as long as that of the backup.
	if f.stop(); !f.startsBehind(newer) {
		t.Error("as many other writes hide the loss")
	}
	f = f.serve()
	add(t, f.chroma, f.collection, 1010, 90)
	f.knows("tr0ub4dor")
	for range 3 {
		if message, succeeded := f.backup(t, f.store.secret("demo", "tr0ub4dor")); succeeded {
			t.Fatalf("want a failure with a wrong password, got %s", message)
		}
	}
	f.knows(password)
	for range 3 {
		message, succeeded := f.backup(t, secret, "--keep=last=1")
		got := v1alpha1.BackupStatus{}
		if must(t, json.Unmarshal([]byte(message), &got)); succeeded || got.Behind == nil || got.Behind.Snapshot != newer.Snapshot {
			t.Fatalf("want a backup that is behind %.8s, got %s", newer.Snapshot, message)
		}
	}
	f.stop()
	if !f.startsBehind(newer) {
		t.Error("a second start hides the loss")
	}
	restored := f
	restored.folder = t.TempDir()
	message, _ := run(t, secret, "restore", "--folder="+restored.folder, "--of=demo")
	if !strings.Contains(message, "Restored the backup "+newer.Snapshot[:8]) || restored.startsBehind(newer) {
		t.Errorf("want a restore of %.8s without an alarm, got %s", newer.Snapshot, message)
	}

	f = f.serve()
	kept := f.mustBackup(t, secret, "--confirm-loss="+newer.Snapshot[:8])
	if diff := cmp.Diff([]any{newer.Snapshot, int64(600)}, []any{kept.ConfirmedLoss, kept.Records}); diff != "" {
		t.Errorf("the confirmed loss and the records: -want, +got:\n%s", diff)
	}
	f.mustBackup(t, secret)
}

func TestRevertedVolumeIsBehindSteps(t *testing.T) {
	skip.Below(t, level.All)
	s := startShipping(t, version)
	s.stop()
	revert := s.snapshotOfDisk()
	for _, newPod := range []bool{false, true} {
		s.fixture = s.serve()
		s.upsert("new", 0, 10)
		s.awaitSaved()
		want := contentsOf(t, s.chroma)
		if s.stop(); newPod {
			s.kill()
		}
		revert()
		if s.fixture = s.serve(); newPod {
			s.ship()
		}
		s.upsert("other", 0, 50)
		s.await("the report", func() bool {
			events := s.reported()
			return events.Ahead.Snapshot != "" && events.Backup != nil && events.Backup.Behind != nil
		})
		s.wantRestored(want)
		s.mustSave(t, s.secret, "--confirm-loss="+s.reported().Ahead.Snapshot[:8])
		s.upsert("kept", 0, 5)
		s.awaitSaved()
		s.wantPresent()
		s.await("the end of the report", func() bool { return s.reported().Ahead.Snapshot == "" })
		s.stop()
		revert = s.snapshotOfDisk()
	}
}
