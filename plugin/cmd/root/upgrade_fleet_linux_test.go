package root_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestFleetAsksOnce(t *testing.T) {
	skip.Below(t, level.Merge)
	for answer, want := range map[string]exit.Code{"n": exit.Error, "y": exit.Fine} {
		f := newFleet(t, false, "one/a", "one/b")
		f.CatchUp()
		f.Server.Fault = nil
		got := fixture.AtTerminal(t, f.Server, func() string {
			// The user agrees to what no longer exists.
			f.Server.Edit("Chroma", "a", nil)
			f.Server.Edit("Chroma", "b", nil)
			return answer
		}, "upgrade", "apply", "-A", "--image", "1.5.9", "--check-registry=false", "--parallel", "3")
		if got.Code != want || strings.Count(got.Err, "Replace the servers of 2 Chromas: one/a first, then 3 at a time? [y/N]") != 1 || len(f.Server.Changes()) > 0 {
			t.Errorf("%s: want one question, exit code %d and no write, got %v and:\n%s", answer, want, f.Server.Changes(), got)
		}
	}
}
