package chromadb

import "github.com/function-chroma/function-chroma/internal/compatibility"

// Formats of package compatibility that have these migrations. None: no known release has them. Formats with the same migrations can still
// differ.
func (m Migrations) Formats() (names []string) {
	for _, format := range compatibility.Formats() {
		if Migrations(format.Migrations) == m {
			names = append(names, format.Name)
		}
	}
	return names
}

// newest known format of the line of development that has led to these migrations.
func (m Migrations) newest() (found compatibility.Format) {
	for _, format := range compatibility.Formats() {
		if format.Migrations.Sparse == m.Sparse {
			found = format
		}
	}
	return found
}

// Python says whether Chroma 0.4 to 0.6 wrote the data, and no later release has opened it. Chroma 1.x migrates it at its first start.
func (m Migrations) Python() bool {
	return m.System >= 1 && m.System <= 9 && m.Metadata >= 1 && m.Metadata <= 4 && m.Queue >= 1 && m.Queue <= 2
}
