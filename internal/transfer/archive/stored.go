package archive

import "slices"

// releasedWarning is all that the agent of 7fd5bb64 has noted about a suspect collection.
const releasedWarning = "A search of the source does not show its distance: " +
	"its vectors do not explain the answer, so its index is probably damaged."

// converted returns an entry of any stored manifest in today's form.
func converted(stored entry) entry {
	if !stored.Distributed && slices.Contains(stored.Warnings, releasedWarning) {
		stored.Suspect = "its vectors contradict its searches"
	}
	return stored
}
