package arguments

import "strings"

// VariableOrigin gives a backup its Origin.
const VariableOrigin = "CHROMA_ORIGIN"

// An Origin identifies the spec.storage.source from which the data of an object descends. Zero: it has none.
type Origin struct {
	// Choice is a hash of the fields that choose the backup. Place is a hash of its namespace and of the repository's
	// Secret: two spellings of these can mean the same backups.
	Choice, Place string
	// Unproven says that the object has the field, but may not have restored it. For example, its PVC had data.
	Unproven bool
}

const unprovenSuffix = "/unproven"

// ParseOrigin reads what String has written.
func ParseOrigin(text string) (o Origin) {
	text, o.Unproven = strings.CutSuffix(text, unprovenSuffix)
	o.Choice, o.Place, _ = strings.Cut(text, "/")
	return o
}

func (o Origin) String() string {
	switch {
	case o.Choice == "":
		return ""
	case o.Unproven:
		return o.Choice + "/" + o.Place + unprovenSuffix
	}
	return o.Choice + "/" + o.Place
}
