package terminal

import (
	"cmp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// DefaultWidth of text.
const DefaultWidth = 120

// Wrap text between words. A word that is longer than the width stays whole, and so does a command at the end, so that it can be
// copied.
func Wrap(text string, width int) []string {
	var lines []string
	for paragraph := range strings.SplitSeq(text, "\n") {
		start := max(strings.LastIndex(paragraph, ": kubectl "), strings.LastIndex(paragraph, ": helm "))
		if start >= 0 && utf8.RuneCountInString(paragraph) > width {
			lines = append(lines, Wrap(paragraph[:start+1], width)...)
			lines = append(lines, "  "+paragraph[start+2:])
			continue
		}
		line := ""
		for word := range strings.FieldsSeq(paragraph) {
			switch {
			case line == "":
				line = word
			case utf8.RuneCountInString(line)+1+utf8.RuneCountInString(word) > width:
				lines = append(lines, line)
				line = word
			default:
				line += " " + word
			}
		}
		lines = append(lines, line)
	}
	return lines
}

// Pad text with spaces to a width, before it is colored.
func Pad(text string, width int) string {
	return text + strings.Repeat(" ", max(0, width-utf8.RuneCountInString(text)))
}

// Shorten text to a width, with an ellipsis at the end.
func Shorten(text string, width int) string {
	runes := []rune(text)
	if len(runes) <= max(width, 1) {
		return text
	}
	return string(runes[:max(width, 1)-1]) + "…"
}

// Escape a text of users. If it has characters that a terminal would obey or hide, it gets quotes and escapes, like a string in Go.
func Escape(text string) string {
	if quoted := strconv.Quote(text); quoted != `"`+text+`"` {
		return quoted
	}
	return text
}

// Dash stands for an empty text in a table.
func Dash(text string) string { return cmp.Or(text, "-") }
