package program

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// Script writes an executable file into a new temporary folder, and returns its path.
func Script(tb testing.TB, name, text string) string {
	tb.Helper()
	path := filepath.Join(tb.TempDir(), name)
	// A process that another test starts now would inherit the open file, and Linux would refuse to run the script
	// with "text file busy".
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		tb.Fatal(err)
	}
	return path
}
