package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/finding"
)

// listed matches a placeholder that ends a sentence after a colon. The sentence is complete without it.
var listed = regexp.MustCompile(`: <[a-z-]+>\.`)

// inGeneral returns a text about a reason of Vald without placeholders, for a user who has named no object.
func inGeneral(why finding.Reason, text string) string {
	if !slices.ContainsFunc(finding.Vald(), func(entry finding.Entry) bool { return entry.Reason == why }) {
		return text
	}
	if listed.MatchString(text) {
		text = strings.NewReplacer("These ", "Some ", " these ", " some ").Replace(listed.ReplaceAllString(text, "."))
	}
	return strings.NewReplacer(
		"<clusters>", "a cluster", "<component>", "An agent or the gateway", "Pod <pod>", "a Pod",
		"ValdRelease <vald-release>", "a ValdRelease", "ValdRelease <other-release>", "the other ValdRelease",
		"StorageClass <class>, which", "a StorageClass that", "<indexing>", "regularly", "<saves>", "regularly", "<step>", "index or save",
		"<memory> of memory, but a volume has only <size>", "more memory than half of a volume", "<needed>", "twice the memory",
		"<dimension>", "the same",
	).Replace(text)
}
