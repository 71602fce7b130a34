package catalog

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os/exec"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestInterimBackupsTakeNoPlace(t *testing.T) {
	for title, test := range map[string]struct {
		keep map[string]int
		want []string
	}{
		"daily":     {map[string]int{"daily": 3}, []string{"day 7", "day 8", "day 9"}},
		"last":      {map[string]int{"last": 2}, []string{"day 8", "day 9"}},
		"no places": {map[string]int{"last": 0}, []string{"day 0", "day 1", "day 2", "day 3", "day 4", "day 5", "day 6", "day 7", "day 8", "day 9"}},
	} {
		var series []Snapshot
		for day := range 10 {
			if day > 0 { // The Pod deletes the evening's backup when the next one has replaced it.
				series = append(series, interim(fullAt("evening", 24*day-10, 0, 1, "u", "x")))
			}
			series = append(series, fullAt(fmt.Sprint("day ", day), 24*day+8, 0, 1, "u", "x"))
			gone := beyondPolicy(series, test.keep)
			series = slices.DeleteFunc(series, func(s Snapshot) bool {
				return s.ID == "evening" || slices.Contains(sortedIDs(gone), s.ID)
			})
		}
		if diff := gocmp.Diff(test.want, sortedIDs(series)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", title, diff)
		}
	}
}

func TestInterimBackupExpiresUnreplaced(t *testing.T) {
	series := []Snapshot{interim(fullAt("a", 1, 0, 1, "u", "x")), fullAt("b", 2, 0, 1, "u", "y")}
	if diff := gocmp.Diff([]string{"a"}, sortedIDs(beyondPolicy(series, map[string]int{"last": 1}))); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func beyondPolicy(series []Snapshot, keep map[string]int) []Snapshot {
	kept := keptByPolicy(catalogOf(series...).Backups(series[0].Host), keep)
	return slices.DeleteFunc(slices.Clone(series), func(s Snapshot) bool { return kept[s.ID] })
}

func sortedIDs(all []Snapshot) (ids []string) {
	for _, s := range all {
		ids = append(ids, s.ID)
	}
	return slices.Sorted(slices.Values(ids))
}

func TestPolicyEqualsThatOfRestic(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Setenv("RESTIC_REPOSITORY", t.TempDir())
	t.Setenv("RESTIC_PASSWORD", "correct-horse")
	restic, random := program.Restic(t), rand.New(rand.NewPCG(1, 2))
	run := func(arguments ...string) []byte {
		output, err := exec.CommandContext(t.Context(), restic, append(arguments, "--json", "--no-cache")...).Output()
		if err != nil {
			t.Fatal(err)
		}
		return output
	}
	run("init", "--insecure-kdf")
	folder := t.TempDir()
	at := time.Date(2026, 11, 20, 0, 0, 0, 0, time.UTC) // The snapshots pass the end of a year.
	for range 24 {
		at = at.Add(time.Duration(1+random.IntN([]int{12, 240}[random.IntN(2)])) * time.Hour)
		run("backup", "--time="+at.Format(time.DateTime), folder)
	}
	var series []Snapshot
	if err := json.Unmarshal(run("snapshots"), &series); err != nil {
		t.Fatal(err)
	}
	for range 30 {
		keep := map[string]int{"last": random.IntN(3), "daily": random.IntN(20), "weekly": random.IntN(12), "monthly": 1 + random.IntN(4)}
		arguments := []string{"forget", "--dry-run", "--no-lock", "--group-by="}
		for _, kind := range slices.Sorted(maps.Keys(keep)) {
			arguments = append(arguments, fmt.Sprintf("--keep-%s=%d", kind, keep[kind]))
		}
		var groups []struct {
			Remove []Snapshot `json:"remove"`
		}
		if err := json.Unmarshal(run(arguments...), &groups); err != nil {
			t.Fatal(err)
		}
		if diff := gocmp.Diff(sortedIDs(groups[0].Remove), sortedIDs(beyondPolicy(series, keep))); diff != "" {
			t.Errorf("%v: -restic, +ours:\n%s", keep, diff)
		}
	}
}
