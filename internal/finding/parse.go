package finding

// This is the only file that reads text of the project. Conditions in a cluster have only a reason and a message.
// Everywhere else, use the values that a text was printed from.

import (
	"regexp"
	"strings"
)

// Parts of the message of a condition.
type Parts struct {
	// Text says what happened. Detail is its end after the message of the table, or all of it if a release had another wording.
	Text, Detail string
	// Purpose and Command are those of the fix at the end, if there is one.
	Purpose, Command string
}

// Parse undoes Finding.Message for a stored condition.
func Parse(why Reason, message string) Parts {
	entry, parts := Lookup(why), Parts{Text: message}
	for _, fix := range entry.Fixes {
		command := "()"
		if len(fix.Command) > 0 {
			command = ": (" + regexp.QuoteMeta(fix.Command[0]) + " .*)"
		}
		at := regexp.MustCompile(`\s(` + pattern(fix.Purpose) + `)` + command + `$`).FindStringSubmatchIndex(message)
		if at != nil && at[0] < len(parts.Text) { // One purpose can be the end of another.
			parts = Parts{Text: message[:at[0]], Purpose: message[at[2]:at[3]], Command: message[at[4]:at[5]]}
		}
	}
	parts.Detail = regexp.MustCompile(`^`+pattern(endingWith("", entry.Message))+`[.:](\s+|$)`).ReplaceAllString(parts.Text, "")
	return parts
}

var placeholder = regexp.MustCompile(`<[a-z/-]+>`)

// pattern matches a text of the table with any facts. No fact ends a sentence.
func pattern(template string) string {
	return placeholder.ReplaceAllLiteralString(regexp.QuoteMeta(template), `(?:[^.]|\.\S)+?`)
}

// Names says whether a message names an object, like Node a.
func Names(message, kind, name string) bool {
	return regexp.MustCompile(regexp.QuoteMeta(kind+" "+name) + `[.,:]?(\s|$)`).MatchString(message)
}

// Quotes says whether a text has the message of another condition, as its detail.
func Quotes(text, message string) bool { return strings.Contains(text, message) }

// A Phrase tells a fact for which a stored message has no field. Never reword one.
type Phrase string

// Phrases in the messages of conditions and of restores.
const (
	SaysRestored   Phrase = "Restored "
	AcceptsLoss    Phrase = "A user has accepted the loss of the data."
	AdvisesCommand Phrase = "kubectl "
	AdvisesStatus  Phrase = "kubectl chroma status "
)

// In says whether a message has the phrase.
func (p Phrase) In(message string) bool { return strings.Contains(message, string(p)) }

// Begins says whether a message begins with the phrase.
func (p Phrase) Begins(message string) bool { return strings.HasPrefix(message, string(p)) }

// lastCommand is how a message ends with a fix, or how the agent ends one with a command.
var lastCommand = regexp.MustCompile(`(: (kubectl|helm) .*[^.!?]|kubectl .* -n [-a-z0-9]+)$`)

// Append a sentence to a text. After a command it starts a new line, so that a user can copy the command.
func Append(text, next string) string {
	if lastCommand.MatchString(text) {
		return text + "\n" + next
	}
	return strings.TrimSpace(text + " " + next)
}

// sentence ends with a full stop or a command. A user would copy a full stop as a part of the command.
func sentence(text string) string {
	text = strings.TrimSpace(text)
	if text == "" || strings.ContainsAny(text[len(text)-1:], ".!?") || lastCommand.MatchString(text) {
		return text
	}
	return text + "."
}

// firstPath matches a path in a sentence, and the path that begins an error of the API server about a schema.
var firstPath = regexp.MustCompile(`^\.[\w.\[\]/-]*[\w\]]|\bspec\.[\w.\[\]/-]*[\w\]]`)

// FieldIn returns the first field that a message names.
func FieldIn(message string) string { return strings.TrimPrefix(firstPath.FindString(message), ".") }
