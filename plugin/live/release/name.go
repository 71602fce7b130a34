package release

import (
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/plugin/live/target"
)

// The short names of both kinds, as in kubectl.
const (
	kindOwner   = "vor"
	kindRelease = "vrs"
)

// A Name is vor/NAME for a ValdOperatorRelease, or vrs/NAME for a ValdRelease.
type Name struct{ kind, name string }

// Parse says whether an argument names a Vald.
func Parse(argument string) (Name, bool) {
	kind, name, _ := strings.Cut(argument, "/")
	kind, _, _ = strings.Cut(strings.ToLower(kind), ".")
	switch {
	case target.IsVald(argument):
		return Name{kindOwner, name}, true
	case name != "" && slices.Contains([]string{kindRelease, "valdrelease", "valdreleases"}, kind):
		return Name{kindRelease, name}, true
	}
	return Name{}, false
}

func (n Name) String() string { return n.kind + "/" + n.name }
