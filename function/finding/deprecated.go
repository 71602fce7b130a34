// Package finding keeps the names of the types that programs reach through plugin/api. The code is in internal/finding.
package finding

import "github.com/function-chroma/function-chroma/internal/finding"

// Types of a finding.
type (
	// A Finding is a reason and the facts about one object.
	Finding = finding.Finding
	// A Reason names a kind of finding.
	Reason = finding.Reason
	// Facts fill the placeholders of a message.
	Facts = finding.Facts
	// An Object has a kind and a name.
	Object = finding.Object
	// A Fix is what a user can do about a finding.
	Fix = finding.Fix
	// A Level says how serious a finding is.
	Level = finding.Level
)
