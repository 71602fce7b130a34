package snapshot

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// TestFillKeepsDamagedDatabase: if the restore failed, its message would tell the user to delete the PVC.
func TestFillKeepsDamagedDatabase(t *testing.T) {
	const damaged = "This was a database, and a user may still repair it."
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, sqlite.Database), []byte(damaged), 0o600); err != nil {
		t.Fatal(err)
	}
	filled, err := Fill(t.Context(), folder, func(string) error {
		t.Error("a backup is restored over data")
		return nil
	})
	text, unread := os.ReadFile(filepath.Join(folder, sqlite.Database))
	if filled || err != nil || unread != nil || string(text) != damaged {
		t.Errorf("want the volume unchanged, and no error, got %v, %v: %q", filled, err, text)
	}
}
