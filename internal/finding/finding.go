// Package finding has the table of reasons: what each one means and how to fix it. Conditions, events, the plugin and
// docs/reference/reasons.md print its entries.
package finding

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// A Finding is a reason and the facts about one object. The zero Finding says that nothing is wrong.
type Finding struct {
	Reason Reason
	// Object that the finding is about. The zero Object is the composite as users know it.
	Object Object
	// Facts fill the placeholders of the reason's message and fixes. They are the same in each reconciliation: a message
	// that changes starts another one.
	Facts Facts
	// Detail is text that the table cannot have, like the API server's message about a refused write.
	Detail string
}

// Facts by placeholder, without its angle brackets.
type Facts map[string]string

// An Object by kind and name.
type Object struct {
	Kind, Name string
}

// New finding about the composite.
func New(why Reason, facts Facts) Finding { return Finding{Reason: why, Facts: facts} }

// On another object.
func (f Finding) On(kind, name string) Finding {
	f.Object = Object{Kind: kind, Name: name}
	return f
}

// With more facts. Those that the finding has already stay.
func (f Finding) With(facts Facts) Finding {
	all := make(Facts, len(facts)+len(f.Facts))
	maps.Copy(all, facts)
	maps.Copy(all, f.Facts)
	f.Facts = all
	return f
}

// Adding a sentence to the detail.
func (f Finding) Adding(next string) Finding {
	f.Detail = Append(sentence(f.Detail), next)
	return f
}

// First of the findings that is not None.
func First(findings ...Finding) Finding {
	for _, found := range findings {
		if !found.None() {
			return found
		}
	}
	return Finding{}
}

// None says whether the finding is empty.
func (f Finding) None() bool { return f.Reason == "" }

// Level of the reason.
func (f Finding) Level() Level { return Lookup(f.Reason).Level }

// Text says what happened, without the fixes.
func (f Finding) Text() string { return f.text(Lookup(f.Reason).Message) }

// Risk is the text about a refused image without the refusal, for a command that is about to allow the image.
func (f Finding) Risk() string {
	return f.text(cmp.Or(Lookup(f.Reason).Risk, Lookup(f.Reason).Message))
}

// text joins a message of the table and the detail. A detail that is no sentence follows a colon.
func (f Finding) text(message string) string {
	text, _ := f.fill(message)
	detail, mark := sentence(f.Detail), "."
	if first, _ := utf8.DecodeRuneInString(detail); detail != "" && !unicode.IsUpper(first) {
		mark = ":"
	}
	return strings.TrimSpace(endingWith(mark, text) + " " + detail)
}

// endingWith replaces the mark at the end of a message of the table.
func endingWith(mark, message string) string {
	if message == "" {
		return ""
	}
	return message[:len(message)-1] + mark
}

// HasFacts says whether each placeholder of the message has a fact.
func (f Finding) HasFacts() bool {
	_, complete := f.fill(Lookup(f.Reason).Message)
	return complete
}

// Message of a condition or an event: what happened and, unless it ends by itself, the first fix.
func (f Finding) Message() string {
	text, fixes := f.Text(), f.Fixes()
	if f.Level() != Waiting && len(fixes) > 0 {
		return Append(text, fixes[0].String())
	}
	return text
}

// MessageForFile is the message about an object that is only in a file, where no command can change it.
func (f Finding) MessageForFile() string {
	for _, fix := range f.Fixes() {
		if fix.ForFile != "" && f.Level() != Waiting {
			return Append(f.Text(), fix.ForFile)
		}
	}
	return f.Text()
}

// Fixes that apply: their cases hold, and all their placeholders have a fact.
func (f Finding) Fixes() []Fix { return f.fixes(Lookup(f.Reason).Fixes) }

func (f Finding) fixes(all []Fix) (fixes []Fix) {
	holds := func(c Case) bool { return f.Facts[string(c)] != "" && f.Facts[string(c)] != "false" }
	for _, fix := range all {
		applies := !slices.ContainsFunc(fix.When, func(c Case) bool { return !holds(c) }) && !slices.ContainsFunc(fix.Unless, holds)
		fill := func(text string) string {
			text, known := f.fill(text)
			applies = applies && known
			return text
		}
		filled := Fix{Purpose: fill(fix.Purpose), ForFile: fill(fix.ForFile)}
		for _, argument := range fix.Command {
			filled.Command = append(filled.Command, fill(argument))
		}
		if applies {
			fixes = append(fixes, filled)
		}
	}
	return fixes
}

// fill the placeholders of a text, and say whether all of them have a fact.
func (f Finding) fill(text string) (string, bool) {
	complete := true
	text = placeholder.ReplaceAllStringFunc(text, func(name string) string {
		fact := f.fact(strings.Trim(name, "<>"))
		complete = complete && fact != ""
		return cmp.Or(fact, name)
	})
	return text, complete
}

// fact for a placeholder. <object> is the object as in a sentence, <type/name> as an argument of kubectl.
func (f Finding) fact(name string) string {
	switch about := f.about(); {
	case name == "object" && about.Name != "":
		return about.Kind + " " + about.Name
	case name == "type/name" && about.Name != "":
		return strings.ToLower(about.Kind) + "/" + about.Name
	}
	return cmp.Or(f.Facts[name], f.composite(name))
}

// composite returns the facts that follow from the kind and the name of the composite. <target> is an argument of the plugin.
func (f Finding) composite(fact string) string {
	switch kind, name := cmp.Or(f.Facts["kind"], chroma.Kind), f.Facts["name"]; {
	case name == "":
		return ""
	case fact == "type":
		return strings.ToLower(kind)
	case fact == "backup-pods":
		return backupPods(kind, name)
	case fact == "target" && kind == valdv1.Kind:
		return "vor/" + name
	case fact == "target":
		return name
	}
	return ""
}

func (f Finding) about() Object {
	if f.Object != (Object{}) {
		return f.Object
	}
	return Object{Kind: f.Facts["kind"], Name: f.Facts["name"]}
}

// Join returns the first finding with the texts of the others. A condition has one reason, which must not hide the others.
func Join(findings []Finding) Finding {
	if len(findings) == 0 {
		return Finding{}
	}
	first := findings[0]
	for _, other := range findings[1:] {
		first.Detail = Append(first.Detail, "Also: "+other.Text())
	}
	return first
}

// Few lists the first of many names, so that a message stays readable.
func Few(names []string) string {
	const most = 5
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}
