package docs

import (
	"io/fs"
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

// TestGuidesOfSingleNodeNameNoOtherSystem keeps the common pages short. The other systems have pages of their own.
func TestGuidesOfSingleNodeNameNoOtherSystem(t *testing.T) {
	other := regexp.MustCompile(`\bValds?\b|(?i:distributed chroma)`)
	for name := range strings.FieldsSeq("access backup capacity copy gitops monitoring operate platforms restore tenants troubleshooting") {
		text, err := os.ReadFile(filepath.Join("guides", name+".md"))
		if found := other.Find(text); err != nil || found != nil {
			t.Errorf("guides/%s.md names %q: %v", name, found, err)
		}
	}
}

// TestCodeNamesPagesThatExist covers the addresses in messages, alerts, examples and comments.
func TestCodeNamesPagesThatExist(t *testing.T) {
	root, page := os.DirFS(".."), regexp.MustCompile(`docs/(start|guides|concepts|reference|development)/[\w-]+\.md`)
	for _, folder := range []string{"agent", "apis", "examples", "function", "internal", "package", "plugin"} {
		if err := fs.WalkDir(root, folder, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			text, err := fs.ReadFile(root, name)
			for _, named := range page.FindAll(text, -1) {
				if _, missing := fs.Stat(root, string(named)); missing != nil {
					t.Errorf("%s: %v", name, missing)
				}
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
}
