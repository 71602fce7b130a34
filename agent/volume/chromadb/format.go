package chromadb

import (
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
)

// Formats of package compatibility that have these migrations. None: no known release has them. Formats with the same migrations can still
// differ.
func (m Migrations) Formats() []string {
	switch m {
	case Migrations{System: 9, Metadata: 5, Queue: 2}:
		return []string{"A1", "A2"}
	case Migrations{System: 10, Metadata: 5, Queue: 2}:
		return []string{"B"}
	case newest():
		return []string{"C"}
	default:
		return nil
	}
}

// Python says whether Chroma 0.4 to 0.6 wrote the data, and no later release has opened it. Chroma 1.x migrates it at its first start.
func (m Migrations) Python() bool {
	return m.System >= 1 && m.System <= 9 && m.Metadata >= 1 && m.Metadata <= 4 && m.Queue >= 1 && m.Queue <= 2
}

// Untested says whether only the files can show the data format of a version.
func Untested(version compatibility.Version) bool {
	return compatibility.FormatOf(version) == compatibility.FormatUnknown
}

// KnownChroma says whether the agent knows what a version does with its log.
func KnownChroma(version compatibility.Version) bool {
	return version.Product == v1alpha1.ProductChroma && !Untested(version)
}
