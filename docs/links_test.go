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

// Released programs, alerts and examples name these pages. Each leads to its new place, as the test above checks.
func TestReleasedLinksWork(t *testing.T) {
	for link := range strings.FieldsSeq(`backup compatibility gitops install#get-the-plugin moving restore sizing tutorial vald
		vald-data vecturadb monitoring#chromabackupoverdue monitoring#chromabackupshrank monitoring#chromacontinuousbackupdelayed
		monitoring#chromadatadamaged monitoring#chromadown monitoring#chromagarbagenotcollected monitoring#chromagatewayfailedrequests
		monitoring#chromaindexingstalled monitoring#chromamemorylimittoolow monitoring#chromanodelost monitoring#chromaserverstalled
		monitoring#chromarestoreneedsattention monitoring#chromaupgradeblocked monitoring#chromavolumealmostfull
		monitoring#crossplanedown monitoring#functionchromafailing monitoring#valdbackupoverdue monitoring#valdneedsattention`) {
		page, anchor, _ := strings.Cut(link, "#")
		text, err := os.ReadFile(page + ".md")
		if err != nil || !strings.Contains(strings.ToLower(string(text)), "# "+strings.ReplaceAll(anchor, "-", " ")+"\n") && anchor != "" {
			t.Errorf("%s leads nowhere: %v", link, err)
		}
	}
}
