package deprecated

import (
	"strings"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/factory"
)

// Reasons that the function no longer reports, with the reason that took the place of each.
func Reasons() map[string]finding.Reason {
	return map[string]finding.Reason{
		"ClaimInUse":        finding.PVCInUse,
		"ClaimLost":         finding.PVCLost,
		"ClaimPending":      finding.PVCPending,
		"ClaimRefused":      finding.PVCRefused,
		"ClaimTerminating":  finding.PVCTerminating,
		"FieldNotInVersion": finding.InvalidSpec,
		"LedgerNewer":       finding.VersionRecordNewer,
		"LedgerPending":     finding.VersionRecordPending,
		"NotCompared":       finding.Compared, // Every version is compared with its chart now.
	}
}

// renamer gives the current name of a reason, and warns once of each old name. Other words stay unchanged.
func renamer(f factory.Factory) func(string) string {
	warned := map[string]bool{}
	return func(name string) string {
		for old, current := range Reasons() {
			// A word in lower case can be the name of a Chroma.
			if !strings.EqualFold(name, old) || name[0] != old[0] {
				continue
			}
			if !warned[old] {
				warn(f, "the reason "+old, "The function now reports: "+string(current))
			}
			warned[old] = true
			return string(current)
		}
		return name
	}
}
