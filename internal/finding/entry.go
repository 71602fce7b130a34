package finding

import "sync"

// An Entry of the table says what a reason means and what to do about it.
type Entry struct {
	Reason Reason
	// Conditions that can have the reason. None: only events or the plugin have it.
	Conditions []ConditionType
	Level      Level
	// Message says what happened. Facts replace its placeholders. If a cause usually follows, it ends with a colon, as users see it.
	Message string
	// General is the message for a reader who has named no object. Empty: see InGeneral.
	General string
	// Risk is the message without its refusal, for the command that allows the change.
	Risk string
	// Field of the manifest that is at fault. Empty: the first one that the text names.
	Field string
	// Background is for those who ask for more: kubectl chroma explain and docs/reference/reasons.md print it.
	Background string
	// Fixes, the best one first. The first command ends the problem wherever a command can, and destroys as little as
	// possible. None: nothing needs to be done.
	Fixes []Fix
}

// A Level says whether a user has to act.
type Level int

const (
	// Problem lasts until a user acts.
	Problem Level = iota
	// Waiting ends by itself.
	Waiting
	// Good is as it should be.
	Good
)

// Lookup the entry of a reason. A reason without one is a Problem without a message: a test finds it.
func Lookup(why Reason) Entry {
	if entry, known := byReason()[why]; known {
		return entry
	}
	return Entry{Reason: why}
}

// byReason is the table for look-ups.
//
//nolint:gochecknoglobals // It is a constant that Go cannot write as one.
var byReason = sync.OnceValue(func() map[Reason]Entry {
	entries := map[Reason]Entry{}
	for _, entry := range Table() {
		entries[entry.Reason] = entry
	}
	return entries
})

// problem is an Entry that lasts until a user acts.
func problem(why Reason, conditions []ConditionType, message string, fixes ...Fix) Entry {
	return Entry{Reason: why, Conditions: conditions, Level: Problem, Message: message, Fixes: fixes}
}

// waiting is an Entry that ends by itself.
func waiting(why Reason, conditions []ConditionType, message string, fixes ...Fix) Entry {
	return Entry{Reason: why, Conditions: conditions, Level: Waiting, Message: message, Fixes: fixes}
}

// good is an Entry that is as it should be.
func good(why Reason, conditions []ConditionType, message string, fixes ...Fix) Entry {
	return Entry{Reason: why, Conditions: conditions, Level: Good, Message: message, Fixes: fixes}
}

// on some conditions.
func on(conditions ...ConditionType) []ConditionType { return conditions }

// These methods each set one optional field.

func (e Entry) because(background string) Entry { e.Background = background; return e }
func (e Entry) inGeneral(message string) Entry  { e.General = message; return e }
func (e Entry) risks(message string) Entry      { e.Risk = message; return e }
func (e Entry) at(field string) Entry           { e.Field = field; return e }
