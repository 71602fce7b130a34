package skip

import (
	"runtime"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
)

// ending is a test that records how it ends.
type ending struct {
	testing.TB

	name, result string
}

func (e *ending) Helper()               {}
func (e *ending) Name() string          { return e.name }
func (e *ending) Skip(...any)           { e.end("skipped") }
func (e *ending) Skipf(string, ...any)  { e.end("skipped") }
func (e *ending) Fatalf(string, ...any) { e.end("failed") }

func (e *ending) end(result string) {
	e.result = result
	runtime.Goexit()
}

func resultOf(name string, body func(testing.TB)) string {
	test, ended := &ending{name: name, result: "ran"}, make(chan struct{})
	go func() {
		defer close(ended)
		body(test)
	}()
	<-ended
	return test.result
}

func TestLevels(t *testing.T) {
	for name, tc := range map[string]struct {
		selected string
		marked   level.Level
		want     []string
	}{
		"Unset":      {"", level.All, []string{"ran", "ran"}},
		"Same":       {"merge", level.Merge, []string{"ran", "ran"}},
		"Higher":     {"all", level.Quick, []string{"ran", "ran"}},
		"BelowQuick": {"unit", level.Quick, []string{"skipped", "failed"}},
		"BelowMerge": {"quick", level.Merge, []string{"skipped", "failed"}},
		"BelowAll":   {"merge", level.All, []string{"skipped", "failed"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("TEST_LEVEL", tc.selected)
			got := []string{
				resultOf(name, func(tb testing.TB) { Below(tb, tc.marked) }),
				resultOf(name, func(tb testing.TB) { WantMark(tb, tc.marked, "Python") }),
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("Below and WantMark: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestCannotRun(t *testing.T) {
	for name, tc := range map[string]struct{ ci, test, want string }{
		"Developer":     {"", "TestBackup", "skipped"},
		"CI":            {"true", "TestBackup", "failed"},
		"AnyValueOfCI":  {"1", "TestBackup", "failed"},
		"Excused":       {"true", "TestRecorded", "skipped"},
		"CaseOfExcused": {"true", "TestRecorded/minimal", "skipped"},
		"SimilarName":   {"true", "TestRecordedBackup", "failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("CI", tc.ci)
			got := resultOf(tc.test, func(tb testing.TB) { CannotRunf(tb, "there is no restic") })
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
