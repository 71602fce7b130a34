package distributed_test

import (
	"flag"
	"os"
	"runtime/debug"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestMain runs few sequences by default, because each needs a whole cluster. -rapid.checks=500 runs more.
func TestMain(m *testing.M) {
	if err := flag.Set("rapid.checks", "5"); err != nil {
		panic(err)
	}
	debug.SetGCPercent(1500) // A simulated cluster keeps little of what it allocates. This saves a quarter of the time.
	os.Exit(m.Run())
}

// After each sequence the system gets ready, and then nothing writes any more.
func TestRandomFaultsKeepInvariants(t *testing.T) {
	skip.Below(t, level.All)
	rapid.Check(t, func(rt *rapid.T) {
		var s *system
		s = newSystem(storyOnFailure{rt, func() string { return s.story() }}, rapid.Uint64().Draw(rt, "seed"), mistake{})
		s.spec["version"] = rapid.SampledFrom([]string{older, newer}).Draw(rt, "version")
		s.apply(name)
		if rapid.Bool().Draw(rt, "ready") {
			s.Advance(2 * time.Minute)
		}
		for range rapid.IntRange(1, 16).Draw(rt, "actions") {
			s.act(rt)
			s.Advance(time.Duration(rapid.SampledFrom([]int{50, 400, 3000, 20_000, 200_000}).Draw(rt, "wait")) * time.Millisecond)
		}
		s.rest(rapid.SampledFrom([]string{older, newer}).Draw(rt, "version"))
	})
}

// storyOnFailure is a failure that tells the story.
type storyOnFailure struct {
	rt *rapid.T
	of func() string
}

func (f storyOnFailure) Fatalf(format string, args ...any) {
	f.rt.Helper()
	f.rt.Fatalf(format+"\n%s", append(args, f.of())...)
}

// TestCrashAfterAnyWrite: Crossplane crashes before or after one write, and the system still gets ready.
func TestCrashAfterAnyWrite(t *testing.T) {
	skip.Below(t, level.All)
	changing := requestsThatChange(t)
	rapid.Check(t, func(rt *rapid.T) {
		var s *system
		s = newSystem(storyOnFailure{rt, func() string { return s.story() }}, 1, mistake{})
		at := rapid.SampledFrom(changing).Draw(rt, "request")
		s.CrashCrossplane(at, rapid.Bool().Draw(rt, "after"))
		upgraded(s)
		s.rest(newer)
	})
}

// upgraded is the story in which Crossplane crashes.
func upgraded(s *system) {
	s.create(older)
	s.spec["version"] = newer
	s.apply(name)
	s.Advance(2 * time.Minute)
}

// requestsThatChange something, by their number among Crossplane's requests in the story. A crash at another request has the
// same effect as one at the next of these.
func requestsThatChange(t *testing.T) []int {
	t.Helper()
	s := start(t)
	var numbers []int
	count, writes := 0, 0
	s.InterruptWrites(func(actor string) {
		if s.writes != writes {
			numbers, writes = append(numbers, count), s.writes
		}
		if actor == simulator.ActorCrossplane {
			count++
		}
	})
	upgraded(s)
	if !s.is(newer) || len(numbers) < 100 {
		s.oracle.t.Fatalf("the story has %d writes", len(numbers))
	}
	return numbers
}
