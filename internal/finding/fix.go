package finding

import (
	"regexp"
	"slices"
	"strings"
)

// A Fix is what a user can do about a finding.
type Fix struct {
	// Purpose of the command, like "To allow the downgrade". Without a command it is the whole advice, as a sentence.
	Purpose string
	// Command with its arguments. Placeholders in capitals, like IMAGE, are for the user to fill in.
	Command []string
}

// String is the fix on one line, with the command at its end, so that it can be copied.
func (f Fix) String() string {
	if len(f.Command) == 0 {
		return f.Purpose
	}
	return f.Purpose + ": " + f.Line()
}

// InFile returns the fix for a composite that is only in a file, where no command can edit or delete it.
func (f Fix) InFile() string {
	composites := []string{"chroma", "xchroma", "valdoperatorrelease"}
	switch c := f.Command; {
	case len(c) > 2 && (c[1] == "edit" || c[1] == "patch") && slices.Contains(composites, c[2]):
		return f.Purpose + ", edit the file."
	case len(c) > 2 && c[1] == "delete" && slices.Contains(composites, c[2]):
		return f.Purpose + "."
	}
	return f.String()
}

// andThen joins commands that end a problem only together. The shell stops at the first one that fails.
const andThen = "&&"

// Line is the command for a shell.
func (f Fix) Line() string {
	words := make([]string, 0, len(f.Command))
	for _, argument := range f.Command {
		if argument != andThen {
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
func advise(text string) Fix { return Fix{Purpose: text} }

// patch is a fix that merges JSON into the spec of a Chroma.
func patch(purpose, spec string) Fix {
	return do(purpose, "kubectl patch chroma <name> -n <namespace> --type=merge -p", `{"spec":`+spec+`}`)
}

var placeholder = regexp.MustCompile(`<[a-z/-]+>`)

// CutCommand undoes Finding.Message for a reason. If the message ends with no command of the table, it is the text.
func CutCommand(why Reason, message string) (text, purpose, command string) {
	for _, fix := range Lookup(why).Fixes {
		pattern := placeholder.ReplaceAllLiteralString(regexp.QuoteMeta(fix.Purpose), `.+?`)
		at := regexp.MustCompile(`\s(` + pattern + `): (kubectl .*)$`).FindStringSubmatchIndex(message)
		if at != nil {
			return message[:at[0]], message[at[2]:at[3]], message[at[4]:]
		}
	}
	return message, "", ""
}
