// Package skip has the only reasons to leave out a test: it has a higher level, or it cannot run on this machine.
// The linter refuses t.Skip elsewhere, because a skipped test looks like one that has passed.
package skip

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/level"
)

// Below skips a test, or one case of a table, in a run below its level.
func Below(tb testing.TB, l level.Level) {
	tb.Helper()
	if !level.Includes(l) {
		tb.Skipf("TEST_LEVEL=%s runs it.", l)
	}
}

// WantMark fails a test that uses something too slow for its level. A helper must not skip such a test, because neither
// a reader nor the Makefile would see that the test belongs to a higher level.
func WantMark(tb testing.TB, l level.Level, what string) {
	tb.Helper()
	if !level.Includes(l) {
		tb.Fatalf("The test needs %s. Mark it with skip.Below for the level %s, or a higher one.", what, l)
	}
}

// CannotRunf ends a test that lacks something. The message says what, and how to get it. With CI set, the test fails, unless it has an
// excuse. Otherwise it is skipped.
func CannotRunf(tb testing.TB, format string, arguments ...any) {
	tb.Helper()
	message := fmt.Sprintf(format, arguments...)
	if os.Getenv("CI") == "" {
		tb.Skip(message)
	}
	test, _, _ := strings.Cut(tb.Name(), "/")
	if excuse, excused := excuses()[test]; excused {
		tb.Skipf("%s. CI permits this: %s", message, excuse)
	}
	tb.Fatalf("%s. With CI set, each test must run, or have an excuse in test/support/skip/excuses.go", message)
}
