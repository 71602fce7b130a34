package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestLinksLeadToHeadings checks the links between the pages.
func TestLinksLeadToHeadings(t *testing.T) {
	link, code := regexp.MustCompile(`\]\(([^)\s:]+)\)`), regexp.MustCompile("(?s)```.*?```")
	heading, dropped := regexp.MustCompile(`(?m)^#+ (.+)$`), regexp.MustCompile(`[^\w\- ]`)
	text := func(path string) string {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Error(err)
		}
		return code.ReplaceAllString(string(content), "")
	}
	checked := 0
	for _, pattern := range []string{"../*.md", "*.md", "*/*.md", "*/*/*.md"} {
		pages, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, page := range pages {
			for _, match := range link.FindAllStringSubmatch(text(page), -1) {
				checked++
				path, anchor, _ := strings.Cut(match[1], "#")
				target := page
				if path != "" {
					target = filepath.Join(filepath.Dir(page), path)
				}
				if _, err := os.Stat(target); err != nil {
					t.Errorf("%s: %v", page, err)
				}
				if anchor == "" {
					continue
				}
				found := false
				for _, title := range heading.FindAllStringSubmatch(text(target), -1) {
					found = found || strings.ReplaceAll(dropped.ReplaceAllString(strings.ToLower(title[1]), ""), " ", "-") == anchor
				}
				if !found {
					t.Errorf("%s: %s has no heading #%s", page, target, anchor)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("no link was found")
	}
}
