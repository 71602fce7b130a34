package filter

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
)

// Chroma has the regular expressions of Rust, and we have those of Go. We use Go's only where both mean the same.
var (
	// otherSyntax finds what the two read differently: the word boundaries \< and \>, an operation on sets like [a&&b], a set in
	// a set, and a brace that is no plain repetition.
	otherSyntax = regexp.MustCompile(`\\[<>]|&&|--|~~|\[[^\]]*\[|\[\^?\]|[{}]`)
	// sameBraces are plain repetitions, and the names of Unicode classes.
	sameBraces = regexp.MustCompile(`\{\d+(,\d*)?\}|\\[pP]\{\w+\}`)
	// dependsOnUnicode finds classes and flags. For example, \w matches é only in Rust.
	dependsOnUnicode = regexp.MustCompile(`\\[wWdDsSbBpP]|\(\?[a-zA-Z-]*i`)
	// plainLetter finds a letter or a digit that is not part of an escape like \b.
	plainLetter = regexp.MustCompile(`(^|[^\\])[\pL\d]`)
)

// These limits bound the time and the memory of one filter. Only Chroma evaluates a pattern beyond them.
const longestPattern, mostPatterns = 300, 8

// A pattern is a regular expression.
type pattern struct {
	// compiled is nil if only Chroma can tell what matches.
	compiled *regexp.Regexp
	// onlyASCII says that only Chroma can tell it for a text with other characters.
	onlyASCII bool
}

func newPattern(text string) pattern {
	if len(text) > longestPattern || hasOtherSyntax(text) {
		return pattern{}
	}
	// Rust has more flags and escapes.
	if parsed, err := syntax.Parse(text, syntax.Perl); err != nil || expandedLength(parsed) > longestPattern {
		return pattern{}
	}
	compiled, _ := regexp.Compile(text) // It has just been parsed.
	return pattern{compiled: compiled, onlyASCII: dependsOnUnicode.MatchString(text)}
}

func hasOtherSyntax(text string) bool {
	return otherSyntax.MatchString(sameBraces.ReplaceAllString(text, "x"))
}

// expandedLength counts each repetition as often as it can occur: a{1000} is as large as a thousand letters.
func expandedLength(parsed *syntax.Regexp) int {
	length := 1
	if parsed.Op == syntax.OpLiteral {
		length = len(parsed.Rune)
	}
	for _, part := range parsed.Sub {
		length += expandedLength(part) * max(1, parsed.Min, parsed.Max)
	}
	return length
}

func (p pattern) matches(text string) Truth {
	// The vertical tab is a space only in Rust.
	if p.compiled == nil || p.onlyASCII && strings.ContainsFunc(text, func(r rune) bool { return r > '~' || r == '\v' }) {
		return Unknown
	}
	return truthOf(p.compiled.MatchString(text))
}

// mayMatchNothing says whether a pattern can match without a character, like a* or ^$.
func mayMatchNothing(text string) bool {
	if parsed, err := syntax.Parse(text, syntax.Perl); err == nil && !hasOtherSyntax(text) {
		return needsNoCharacter(parsed)
	}
	// Only Chroma can read it. Without these operators, it needs each of its letters.
	return strings.ContainsAny(text, "*?|{") || !plainLetter.MatchString(text)
}

func needsNoCharacter(parsed *syntax.Regexp) bool {
	switch parsed.Op { //nolint:exhaustive // The others are empty themselves, or need all their parts.
	case syntax.OpLiteral, syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL, syntax.OpNoMatch:
		return false
	case syntax.OpStar, syntax.OpQuest:
		return true
	case syntax.OpAlternate:
		return slices.ContainsFunc(parsed.Sub, needsNoCharacter)
	}
	return parsed.Op == syntax.OpRepeat && parsed.Min == 0 ||
		!slices.ContainsFunc(parsed.Sub, func(part *syntax.Regexp) bool { return !needsNoCharacter(part) })
}
