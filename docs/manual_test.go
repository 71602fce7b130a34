package docs

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

// manual returns the pages for users that no program writes.
func manual(t *testing.T) map[string]string {
	t.Helper()
	t.Chdir("..")
	out := map[string]string{}
	for file, text := range pages(t) {
		if (file == "README.md" || path.Dir(file) == "docs") && !strings.HasPrefix(text, "<!--") {
			out[file] = text
		}
	}
	return out
}

func TestEarlierReleasesHaveOnePage(t *testing.T) {
	link := regexp.MustCompile(`\[Earlier releases\]\([^)]+\)`)
	mention := regexp.MustCompile(`(?i)(earlier|older)\s+(releases?|agents?)\b|\breleases?\s+(?-i:[A-D])\b|` +
		`3e111a46|8ec12a0e|0951e6af|e7d5cfa4`)
	for file, text := range manual(t) {
		if found := mention.FindString(link.ReplaceAllString(text, "")); found != "" && file != "docs/earlier-releases.md" {
			t.Errorf("%s has %q: move the sentence to docs/earlier-releases.md", file, found)
		}
	}
}

func TestManualStaysShort(t *testing.T) {
	const most = 22_000
	words := 0
	for _, text := range manual(t) {
		words += len(strings.Fields(text))
	}
	if words > most || words < most/2 {
		t.Errorf("the manual has %d words, want at most %d: move internals to docs/development", words, most)
	}
}
