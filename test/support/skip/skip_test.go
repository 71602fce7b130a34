package skip

import (
	"runtime"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// ending is a test that records how it ends.
type ending struct {
	testing.TB

	name, result string
}

func (e *ending) Name() string          { return e.name }
func (e *ending) Skip(...any)           { e.end("skipped") }
func (e *ending) Skipf(string, ...any)  { e.end("skipped") }
func (e *ending) Fatalf(string, ...any) { e.end("failed") }

func (e *ending) end(result string) {
	e.result = result
	runtime.Goexit()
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
			test, ended := &ending{TB: t, name: tc.test}, make(chan struct{})
			go func() {
				defer close(ended)
				CannotRunf(test, "there is no restic")
			}()
			<-ended
			if diff := cmp.Diff(tc.want, test.result); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
