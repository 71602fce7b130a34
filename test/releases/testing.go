package releases

import (
	"errors"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Require ends a test that could not get the source of a release. Without the history of git, the test cannot run.
func Require(tb testing.TB, err error) {
	tb.Helper()
	if errors.Is(err, ErrNoHistory) {
		skip.CannotRunf(tb, "%v. The test builds an earlier release. Get the history with: git fetch --unshallow", err)
	}
	if err != nil {
		tb.Fatal(err)
	}
}
