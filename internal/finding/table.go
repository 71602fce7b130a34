package finding

import "slices"

// Table of all reasons. A reason stands in it once, whatever kinds of objects have it.
func Table() []Entry {
	return slices.Concat(
		SingleNode(), Volume(), Capacity(), Backup(), Continuous(), Restore(), Gateway(), Clients(), Data(), Distributed(), Vald(),
		Definition(), Crossplane(), Lint(),
	)
}
