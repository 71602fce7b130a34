package releases

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func surfaceOf(text string) surface {
	found := surface{}
	found.addText(text)
	return found
}

// newest release. Only it has a surface and examples.
func newest(t *testing.T) string {
	t.Helper()
	all := recorded(t, fileCommit)
	return all[len(all)-1]
}

// withdrawn lines have an upgrade step in CHANGELOG.md. The function still gives an existing Vald these defaults.
const withdrawn = `field ValdOperatorRelease/v1 .spec.vectorEngine.vald.agent.ngt.creationEdgeSize default 20
field ValdOperatorRelease/v1 .spec.vectorEngine.vald.agent.ngt.searchEdgeSize default 10
field ValdOperatorRelease/v1 .spec.vectorEngine.vald.indexer.indexDuration default "1h"
field ValdOperatorRelease/v1 .spec.vectorEngine.vald.indexer.saveDuration default "1h"
field ValdOperatorRelease/v1 .spec.vectorEngine.vald.indexer.saveSchedule default "0 */3 * * *"
reason DeveloperSettings
`

func TestSurface(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	must(t, current(t).build(t.Context(), programFunction, programPlugin))
	stored, _ := dataOf(t, newest(t))
	now, err := current(t).surface(t.Context(), stored.volume())
	must(t, err)
	now.addText(withdrawn)
	if broken := surfaceOf(textOf(t, newest(t), fileSurface)).broken(now); len(broken) > 0 {
		t.Errorf("The manual of %s shows these lines, and the current code lacks them. A line with %q is a new requirement.\n"+
			"Restore what the release offered. Do not edit %s.\n%s", newest(t), strings.TrimSpace(requires), fileSurface, strings.Join(broken, "\n"))
	}
}

func TestBroken(t *testing.T) {
	const released = "plugin status\nplugin status --output string\nplugin status requires --name\nreason PVCLost\n"
	cases := map[string]struct {
		now  string
		want []string
	}{
		"Unchanged":         {released, nil},
		"Added":             {released + "plugin wake\nplugin wake requires --name", nil},
		"Removed":           {strings.Replace(released, "reason PVCLost\n", "", 1), []string{"reason PVCLost"}},
		"OtherType":         {strings.Replace(released, "string", "bool", 1), []string{"plugin status --output string"}},
		"NewRequirement":    {released + "plugin status requires --output", []string{"plugin status requires --output"}},
		"FewerRequirements": {strings.Replace(released, "plugin status requires --name\n", "", 1), nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, surfaceOf(released).broken(surfaceOf(tc.now))); diff != "" {
				t.Errorf("broken(...): -want, +got:\n%s", diff)
			}
		})
	}
}

func TestManualShows(t *testing.T) {
	pages := manual{
		"README.md":         "Run `make up`, which can make bench marks.\n\n    make package push VERSION=1\n",
		"docs/guides/ci.md": "Run `make lint`. Start it with --insecure, and set CHROMA_INPUT. Watch PVCLost.",
		"docs/reference/commands/kubectl_chroma.md":               "",
		"docs/reference/commands/kubectl_chroma_upgrade_apply.md": "Unlike --force, it asks.\n      --image string\n  -y, --yes[=true|false]\n",
	}
	for line, want := range map[string]bool{
		"plugin upgrade apply":                  true,
		"plugin upgrade apply --yes is -y":      true,
		"plugin upgrade apply requires --image": true,
		"plugin upgrade apply --force bool":     false,
		"plugin tree":                           false,
		"plugin --as string":                    true,
		"function --insecure bool":              true,
		"function --input is $CHROMA_INPUT":     true,
		"function --input string":               false,
		"reason PVCLost of ServerReady":         true,
		"reason PVC":                            false,
		"make up":                               true,
		"make push":                             true,
		"make bench":                            false,
		"make lint":                             false,
		"field Chroma/v1alpha1 .spec object":    true,
	} {
		if got := pages.shows(line); got != want {
			t.Errorf("shows(%q): want %t, got %t", line, want, got)
		}
	}
}

func TestNewReleaseReplacesPromises(t *testing.T) {
	testdata := t.TempDir()
	for _, release := range []string{"old", "new"} {
		must(t, os.MkdirAll(filepath.Join(testdata, release, folderExamples), 0o700))
		for _, file := range []string{fileSurface, fileData} {
			must(t, os.WriteFile(filepath.Join(testdata, release, file), nil, 0o600))
		}
	}
	must(t, removeOtherPromises(filepath.Join(testdata, "new")))
	left, err := fs.Glob(os.DirFS(testdata), "*/*")
	must(t, err)
	if diff := cmp.Diff([]string{"new/data.tar.gz", "new/examples", "new/surface.txt", "old/data.tar.gz"}, left); diff != "" {
		t.Errorf("files: -want, +got:\n%s", diff)
	}
}
