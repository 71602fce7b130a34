package finding

import (
	"strings"
)

// A Fix is what a user can do about a finding.
type Fix struct {
	// Purpose of the command, like "To allow the downgrade". Without a command it is the whole advice, as a sentence.
	Purpose string
	// Command with its arguments. Placeholders in capitals, like IMAGE, are for the user to fill in.
	Command []string
	// When and Unless are the cases that must and must not hold. Both are optional.
	When, Unless []Case
	// ForFile is the advice for an object that is only in a file. Empty: there is none.
	ForFile string
	// General is the purpose for a reader who has named no object. Empty: see Entry.InGeneral.
	General string
}

// String is the fix on one line, with the command at its end, so that it can be copied.
func (f Fix) String() string {
	if len(f.Command) == 0 {
		return f.Purpose
	}
	return f.Purpose + ": " + f.Line()
}

// andThen joins commands that end a problem only together. The shell stops at the first one that fails.
const andThen = "&&"

// inAnyCase comes before a command that must also run after a failure.
const inAnyCase = ";"

// Line is the command for a shell.
func (f Fix) Line() string {
	words := make([]string, 0, len(f.Command))
	for _, argument := range f.Command {
		if argument != andThen && argument != inAnyCase {
			argument = Quote(argument)
		}
		words = append(words, argument)
	}
	return strings.Join(words, " ")
}

// plain characters need no quotes in a shell.
const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:@=,+%"

// Quote a word for a shell, if it needs quotes.
func Quote(word string) string {
	if word != "" && strings.Trim(word, plain) == "" {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// do is a fix with a command: words without spaces in them, and further arguments as they are.
func do(purpose, words string, arguments ...string) Fix {
	return Fix{Purpose: purpose, Command: append(strings.Fields(words), arguments...)}
}

// advise is a fix without a command.
func advise(text string) Fix { return Fix{Purpose: text, ForFile: text} }

// then continues advice with a command.
func (f Fix) then(next Fix) Fix {
	next.Purpose, next.ForFile = f.Purpose+" "+next.Purpose, strings.TrimSpace(f.ForFile+" "+next.ForFile)
	return next
}

// These methods each set one optional field. forFile continues the purpose in place of the command.

func (f Fix) when(all ...Case) Fix         { f.When = all; return f }
func (f Fix) unless(all ...Case) Fix       { f.Unless = all; return f }
func (f Fix) forFile(end string) Fix       { f.ForFile = f.Purpose + end; return f }
func (f Fix) inGeneral(purpose string) Fix { f.General = purpose; return f }

const editTheFile = ", edit the file."

func edit(kind, purpose string) Fix {
	return do(purpose, "kubectl edit "+kind+" <name> -n <namespace>").forFile(editTheFile)
}

func editSpec(purpose string) Fix { return edit("chroma", purpose) }

// patch is a fix that merges JSON into the spec of a Chroma.
func patch(purpose, spec string) Fix {
	return do(purpose, "kubectl patch chroma <name> -n <namespace> --type=merge -p", `{"spec":`+spec+`}`).forFile(editTheFile)
}

// allow is a subcommand of allow, which sets an annotation.
func allow(purpose, change, annotation, value string) Fix {
	return do(purpose, "kubectl chroma allow "+change+" <name> -n <namespace>").
		forFile(", set the annotation " + annotation + " in the file: use " + value + ".")
}

func keepImage(purpose string) Fix {
	return do(purpose, "kubectl chroma upgrade apply <name> -n <namespace> --image <running>").forFile(", set spec.image to <running>.")
}
