package portable

import (
	"regexp"
	"strings"
	"testing"
)

// missingOnMacOS has what bash 3.2, make 3.81 and the BSD tools lack, each with a line that uses it.
var missingOnMacOS = map[string]string{
	`\b(mapfile|readarray|coproc)\b`:                                  `mapfile -t files < <(ls)`,
	`\b(declare|local|typeset) +-[a-zA-Z]*[Anglu]`:                    `declare -A sums`,
	`\$\{\w+(\[[^]]*\])?(,|\^|@[A-Za-z]|\[-\d)`:                       `echo ${name,,}`,
	`&>>|\|&|;;?&|\[\[? -v |\bwait -n|\bglobstar\b|\$BASHPID|\$EPOCH`: `make |& tee log`,
	// With set -u, bash 3.2 takes an empty array for an unset variable.
	`\w=\(\)`: `files=()`,
	`(^|[|;(&@]|\t|  |\bthen|\bdo) *(timeout|nproc|tac|flock|realpath|md5sum|sha1sum|numfmt|getent|setsid)\b`: `  timeout 5 make`,
	`\bsed( -\w+)* -[a-zA-Z]*[irz]\b|\bsed .*\\[stw]`:                                                         `sed -i s/a/b/ file`,
	`\bgrep( -\w+)* -[a-zA-Z]*P|\bgrep .*\\[sd]`:                                                              `grep -oP 'a' file`,
	`\b(readlink -f|stat -c|date -d|install -D|base64 -w|head -n ?-|cp -\w*[Tu]\b|(mv|ln) -\w*T)`:             `stat -c %s file`,
	`\bfind .* -(printf|regextype)\b|\btar .*--(mtime|owner|mode|sort|transform)`:                             `tar --mtime=@0 -c file`,
	`\b(cp|mv|rm|ln|mkdir|mktemp|touch|chmod|cut|head|tail|xargs|sed|date) --[a-z]`:                           `mkdir --parents a/b`,
	`^\.(SHELLFLAGS|ONESHELL|RECIPEPREFIX)|^\w+ *(!=|::=)|\$\((file|let|intcmp) |&:|\bmake .*--eval`:          `.SHELLFLAGS := -ec`,
}

// gnuOnly returns the part of a line that does not work on macOS.
func gnuOnly(line string) string {
	if strings.HasPrefix(strings.TrimSpace(line), "#") {
		return ""
	}
	if strings.Contains(line, "sha256sum") && !strings.Contains(line, "|| shasum") {
		return "sha256sum"
	}
	for pattern := range missingOnMacOS {
		if found := regexp.MustCompile(pattern).FindString(line); found != "" {
			return found
		}
	}
	return ""
}

// TestScriptsRunOnMacOS leaves out .ci/run, which is only for Debian.
func TestScriptsRunOnMacOS(t *testing.T) {
	for _, file := range tracked(t, "Makefile", "*.mk", "*.sh") {
		for i, line := range strings.Split(read(t, root(t), file), "\n") {
			if found := gnuOnly(line); found != "" {
				t.Errorf("%s:%d: macOS does not have %q", file, i+1, found)
			}
		}
	}
}

func TestEachPatternFindsItsLine(t *testing.T) {
	for pattern, line := range missingOnMacOS {
		if !regexp.MustCompile(pattern).MatchString(line) {
			t.Errorf("%s does not find %s", pattern, line)
		}
	}
}

// TestWorkflowsUseNewestPatchOfGo: with the version in go.mod, make vulnerabilities finds those of Go's first patch, and stops the release.
func TestWorkflowsUseNewestPatchOfGo(t *testing.T) {
	minor := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(read(t, root(t), "go.mod"))[1]
	for _, file := range tracked(t, ".github/workflows") {
		text := read(t, root(t), file)
		if want := "go-version: '" + minor + "', check-latest: true"; strings.Count(text, want) != strings.Count(text, "actions/setup-go@") {
			t.Errorf("%s: each setup-go needs %s", file, want)
		}
	}
}
