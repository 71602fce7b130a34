package state

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestLogAfter(t *testing.T) {
	for name, tc := range map[string]struct {
		from   Log
		events []Event
		want   Log
	}{
		"Adoption":             {LogGaps, []Event{VectorsProven, RecordsCompleted}, LogRecords},
		"NoRoomForDocuments":   {LogGaps, []Event{VectorsProven, HistoryFailed}, LogVectors},
		"Restore":              {LogShortened, []Event{DatabaseCopied, VectorsProven}, LogRecords},
		"CopyWithoutHistory":   {LogVectors, []Event{DatabaseCopied}, LogGaps},
		"Restart":              {LogShortened, []Event{VectorsProven, RecordsCompleted}, LogShortened},
		"LargerVolume":         {LogRecords, []Event{HistoryShortened, HistoryRegained}, LogRecords},
		"LossEndsHistory":      {LogRecords, []Event{EntriesLost, VectorsProven}, LogVectors},
		"DocumentsNeedVectors": {LogGaps, []Event{RecordsCompleted}, LogGaps},
	} {
		if diff := cmp.Diff(tc.want.String(), tc.from.After(tc.events...).String()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestOnlyProofAddsPromise(t *testing.T) {
	for from := LogGaps; from <= LogShortened; from++ {
		for event := EntriesLost; event <= DatabaseCopied; event++ {
			to := from.After(event)
			if to.HasVectors() && !from.HasVectors() && event != VectorsProven || to.HasHistory() && !from.HasHistory() && event != RecordsCompleted {
				t.Errorf("the event %d leads from %s to %s", event, from, to)
			}
		}
		if to := from.After(EntriesLost); to != LogGaps {
			t.Errorf("a loss leads from %s to %s", from, to)
		}
	}
}

// The fields are those that the released agents read and write.
func TestStoredLog(t *testing.T) {
	for log, want := range map[Log]map[string]any{
		LogGaps:      {"logComplete": false},
		LogCopied:    {"logComplete": false, "wholeLog": true},
		LogVectors:   {"logComplete": true},
		LogRecords:   {"logComplete": true, "wholeLog": true},
		LogShortened: {"logComplete": true, "wholeLog": true, "historyShortened": true},
	} {
		t.Run(log.String(), func(t *testing.T) {
			folder, got := t.TempDir(), map[string]any{}
			if err := Write(folder, State{Log: log}); err != nil {
				t.Fatal(err)
			}
			text, err := os.ReadFile(filepath.Join(folder, File))
			if err != nil || json.Unmarshal(text, &got) != nil {
				t.Fatalf("cannot read %q: %v", text, err)
			}
			for _, other := range []string{"host", "keepLog", "record"} {
				delete(got, other)
			}
			read, err := Read(folder)
			if diff := cmp.Diff(want, got) + cmp.Diff(log, read.Log); diff != "" || err != nil {
				t.Errorf("-want, +got:\n%s%v", diff, err)
			}
		})
	}
}
