package compatibility

import "github.com/function-chroma/function-chroma/internal/finding"

// Unprotected says which promises may end with a version of an unknown format. Only the files that its server writes can tell whether they
// do. None: the format is known, or there is no version.
func (v Version) Unprotected() finding.Finding {
	if v.IsZero() || v.Known() {
		return finding.Finding{}
	}
	return finding.New(finding.DataFormatUnknown, finding.Facts{"version": v.Title()})
}
