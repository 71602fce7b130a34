package state

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Released agents read and write these keys. Each field needs a value here, so that a new one gets its place.
func TestStoredKeys(t *testing.T) {
	const text = `{
		"checked": "2026-01-01T00:00:00Z", "erased": {"request": "1", "state": "Erased"}, "backedUp": "2026-01-02T00:00:00Z", "restartedFor": 7,
		"receipt": "V/3/S/P/c",
		"record": {"starts": 3}, "migration": {"pending": true, "count": 18}, "lineage": "line", "copied": "2026-01-03T00:00:00Z",
		"suspectVectors": true, "warnUntil": 4, "logComplete": true, "wholeLog": true, "historyShortened": true,
		"onlyInLog": true, "compactionFailure": "failure", "checkAll": true,
		"host": {"boot": "a", "pvc": "1"}, "keepLog": true, "tuning": "Standard", "firstStart": 2, "reportedStart": 3,
		"prepared": {"state": "Intact"}, "doubt": "doubt",
		"stall": {"collections": ["docs"], "restart": true, "torn": true}, "changed": true, "synced": "digest", "leftWAL": true,
		"needs": {"size": 400, "fileSystem": 200, "full": true}, "freeForIndexes": 6, "unshrunk": 5
	}`
	full, folder := fullState(), t.TempDir()
	for part, fields := range reflect.ValueOf(full).Fields() {
		for field, value := range fields.Fields() {
			if value.IsZero() {
				t.Errorf("fullState lacks %s.%s", part.Name, field.Name)
			}
		}
	}
	writeErr := os.WriteFile(filepath.Join(folder, File), []byte(text), 0o600)
	read, readErr := Read(folder)
	encoded, encodeErr := full.Encode()
	var want, got map[string]any
	if err := errors.Join(writeErr, readErr, encodeErr, json.Unmarshal([]byte(text), &want), json.Unmarshal(encoded, &got)); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(full, read) + cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestWriteKeepsTheReserve(t *testing.T) {
	folder := t.TempDir()
	if err := errors.Join(Write(folder, State{}), Reserve(folder, &sync.Mutex{})); err != nil {
		t.Fatal(err)
	}
	// Each text overwrites the one before the last, which can be longer or shorter.
	for _, length := range []int{5000, 1, 2, 300, 0} {
		want := strings.Repeat("x", length)
		err := Write(folder, State{CompactionFailure: want})
		got, readErr := Read(folder)
		if diff := cmp.Diff(want, got.CompactionFailure); diff != "" || err != nil || readErr != nil || !hasReserve(filepath.Join(folder, File)) {
			t.Errorf("want a reserve after %d letters: %v, %v: -want, +got:\n%.200s", length, err, readErr, diff)
		}
	}
}

func TestWriteReplacesAReserveThatItCannotOpen(t *testing.T) {
	const folder, nobody = ".", 65534
	t.Chdir(t.TempDir())
	if os.Geteuid() == 0 { // Root can open each file.
		if err := errors.Join(os.Chmod(folder, 0o777), syscall.Seteuid(nobody)); err != nil {
			t.Fatal(err)
		}
		defer syscall.Seteuid(0)
	}
	err := os.WriteFile(filepath.Join(folder, File+".new"), []byte("{}"), 0o400)
	err = errors.Join(err, Write(folder, State{CompactionFailure: "new"}))
	if got, readErr := Read(folder); got.CompactionFailure != "new" || err != nil || readErr != nil {
		t.Errorf("want the new state, got %+v: %v, %v", got, err, readErr)
	}
}

// A slow reader can still have the file open that has become the reserve.
func TestReadSeesWholeStatesBesideWrites(t *testing.T) {
	skip.Below(t, level.Merge)
	folder := t.TempDir()
	write := func(length int) {
		if err := Write(folder, State{CompactionFailure: strings.Repeat("x", length)}); err != nil {
			t.Error(err)
		}
	}
	write(1)
	if err := Reserve(folder, &sync.Mutex{}); err != nil {
		t.Fatal(err)
	}
	var readers sync.WaitGroup
	ctx, stop := context.WithCancel(t.Context())
	for range 8 {
		readers.Go(func() {
			for ctx.Err() == nil {
				if got, err := Read(folder); got.CompactionFailure == "" || err != nil {
					t.Errorf("want a state that was written, got an empty one: %v", err)
					stop()
				}
			}
		})
	}
	for i := 0; i < 100 && ctx.Err() == nil; i++ {
		write(1 + i%3*20_000)
	}
	stop()
	readers.Wait()
}
