package terminal

import "strings"

// Note of a sentence that begins with an ordinary word. Notes begin in lower case, and have no full stop.
func Note(sentence string) string {
	first := min(1, len(sentence))
	return strings.TrimSuffix(strings.ToLower(sentence[:first])+sentence[first:], ".")
}
