package releases

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const fileDifferences = "testdata/differences.yaml"

// A difference in which two releases contradict each other. The current code has the form of the newer one.
type difference struct {
	Why string `json:"why"`
	// Lines of the older surface. A * stands for any text.
	Lines []string `json:"lines"`
	// Undocumented lines are in no manual for users, so they can be those of the newest release.
	Undocumented bool `json:"undocumented"`
}

// A release with its surface.
type release struct {
	name    string
	offered surface
}

func patternOf(line string) *regexp.Regexp {
	return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(line), `\*`, ".*") + "$")
}

// A verdict about the current surface.
type verdict struct {
	// Broken promises, as RELEASE: LINE.
	Broken []string
	// Mistakes in the differences.
	Mistakes []string
}

// judge the current surface. The last release is the newest.
func judge(releases []release, differences []difference, now surface) (found verdict) {
	broken := make([][]string, len(releases))
	for i, one := range releases {
		broken[i] = one.offered.broken(now)
	}
	newest := releases[len(releases)-1]
	ofNewest, excused := broken[len(releases)-1], map[string]bool{}
	for _, one := range differences {
		for _, line := range one.Lines {
			pattern := patternOf(line)
			matched := slices.DeleteFunc(slices.Concat(broken...), func(line string) bool { return !pattern.MatchString(line) })
			switch {
			case one.Why == "":
				found.Mistakes = append(found.Mistakes, fmt.Sprintf("%q has no reason: add why", line))
			case len(matched) == 0:
				found.Mistakes = append(found.Mistakes, fmt.Sprintf("%q excuses nothing: remove it", line))
			case !one.Undocumented && slices.ContainsFunc(ofNewest, pattern.MatchString):
				found.Mistakes = append(found.Mistakes, fmt.Sprintf("%q excuses a line of the newest release, %s: restore what it offered", line, newest.name))
			default:
				for _, line := range matched {
					excused[line] = true
				}
			}
		}
	}
	for i, one := range releases {
		for _, line := range broken[i] {
			if !excused[line] {
				found.Broken = append(found.Broken, one.name+": "+line)
			}
		}
	}
	return found
}

func surfaceOf(text string) surface {
	found := surface{}
	found.addText(text)
	return found
}

func TestSurface(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	must(t, current(t).build(t.Context(), programFunction, programPlugin))
	withData := recorded(t, fileData)
	stored, _ := dataOf(t, withData[len(withData)-1])
	now, err := current(t).surface(t.Context(), stored.volume())
	must(t, err)
	var releases []release
	for _, name := range recorded(t, fileCommit) {
		releases = append(releases, release{name, surfaceOf(textOf(t, name, fileSurface))})
	}
	var differences []difference
	must(t, readYAML(fileDifferences, &differences))

	found := judge(releases, differences, now)
	if len(found.Broken) > 0 {
		t.Errorf("Releases offered these lines, and the current code does not. A line with %q is a requirement that the release did not have.\n"+
			"Restore each one, and mark an old name as deprecated or hidden. Do not edit %s. Only if two releases contradict each other, "+
			"add the older line to %s.\n%s", strings.TrimSpace(requires), fileSurface, fileDifferences, strings.Join(found.Broken, "\n"))
	}
	for _, mistake := range found.Mistakes {
		t.Errorf("%s: %s", fileDifferences, mistake)
	}

	t.Run("ExplainKnowsOldNames", func(t *testing.T) {
		t.Parallel()
		names := map[string]bool{}
		for _, one := range releases {
			for _, line := range one.offered.broken(now) {
				if words := strings.Fields(line); words[0] == "reason" || words[0] == "condition" {
					names[words[1]] = true
				}
			}
		}
		for name := range names {
			explain := exec.CommandContext(t.Context(), current(t).program(programPlugin), "explain", name, "--kubeconfig="+os.DevNull)
			if text, err := output(explain); err != nil || strings.TrimSpace(text) == "" {
				t.Errorf("kubectl chroma explain must know %s, which a release reported: %v", name, err)
			}
		}
	})
}

func TestJudge(t *testing.T) {
	const newest = "plugin status\nplugin status --output string\nplugin status requires --name\nreason PVCLost\n"
	releases := []release{{"old", surfaceOf("plugin status\nreason ClaimLost\n")}, {"new", surfaceOf(newest)}}
	renamed := difference{Why: "Renamed.", Lines: []string{"reason Claim*", "plugin status requires --name"}}
	with := func(line string) []difference {
		return []difference{renamed, {Why: "Unwanted.", Lines: []string{line}}}
	}
	cases := map[string]struct {
		now         string
		differences []difference
		want        verdict
	}{
		"Unchanged":  {newest, []difference{renamed}, verdict{}},
		"Added":      {newest + "plugin wake\nplugin wake requires --name", []difference{renamed}, verdict{}},
		"NotExcused": {newest, nil, verdict{Broken: []string{"old: plugin status requires --name", "old: reason ClaimLost"}}},
		"OtherType": {
			strings.Replace(newest, "string", "bool", 1), []difference{renamed}, verdict{Broken: []string{"new: plugin status --output string"}},
		},
		"NewRequirement": {
			newest + "plugin status requires --output", []difference{renamed},
			verdict{Broken: []string{"old: plugin status requires --output", "new: plugin status requires --output"}},
		},
		"FewerRequirements": {
			strings.Replace(newest, "plugin status requires --name\n", "", 1), []difference{{Why: "Renamed.", Lines: []string{"reason ClaimLost"}}}, verdict{},
		},
		"NeedlessExcuse": {newest, with("plugin status"), verdict{Mistakes: []string{`"plugin status" excuses nothing: remove it`}}},
		"ExcuseOfNewest": {strings.Replace(newest, "reason PVCLost\n", "", 1), with("reason *"), verdict{
			Broken:   []string{"new: reason PVCLost"},
			Mistakes: []string{`"reason *" excuses a line of the newest release, new: restore what it offered`},
		}},
		"ExcuseWithoutReason": {newest, []difference{renamed, {Lines: []string{"reason ClaimLost"}}}, verdict{
			Mistakes: []string{`"reason ClaimLost" has no reason: add why`},
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, judge(releases, tc.differences, surfaceOf(tc.now))); diff != "" {
				t.Errorf("judge(...): -want, +got:\n%s", diff)
			}
		})
	}
}
