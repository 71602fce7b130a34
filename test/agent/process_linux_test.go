package agent

import (
	"testing"

	"golang.org/x/sys/unix"
)

// adoptOrphans makes this process the parent of the children of a killed process.
func adoptOrphans(t testing.TB) {
	t.Helper()
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		t.Fatal(err)
	}
}
