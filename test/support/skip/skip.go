// Package skip has the only reasons to leave out a test: it belongs to a longer suite, or it cannot run on this machine.
// The linter refuses t.Skip elsewhere, because a skipped test looks like one that has passed.
package skip

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// Slow leaves a test, or one case of a table, to make test-all.
func Slow(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("It is slow: make test-all runs it.")
	}
}

// Variant leaves a further case of a rule out of make test. The checks of each change still run it, even in a package
// whose slow tests they omit.
func Variant(tb testing.TB) {
	tb.Helper()
	if !RunsVariants() {
		tb.Skip("It is a variant: make test-variants runs it.")
	}
}

// RunsVariants says whether this run includes the tests that call Variant.
func RunsVariants() bool { return !testing.Short() || os.Getenv("VARIANTS") != "" }

// NeedsProgram leaves a test that runs a server or a tool out of make unit.
func NeedsProgram(tb testing.TB) {
	tb.Helper()
	if os.Getenv("UNIT_TESTS_ONLY") != "" {
		tb.Skip("It needs another program: make test runs it.")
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
