package terminal

import (
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

// FoldedTable prints a table within DefaultWidth. While it is too wide, the next of the foldable columns leaves it.
// The cells of such columns follow their row on indented lines, each after its header. The first row is the header.
func FoldedTable(to io.Writer, rows [][]string, foldable ...string) error {
	var folded []string
	lines := aligned(rows, folded)
	for len(folded) < len(foldable) && slices.ContainsFunc(lines, isTooWide) {
		folded = foldable[:len(folded)+1]
		lines = aligned(rows, folded)
	}
	out := lines[:1:1]
	for i, row := range rows[1:] {
		out = append(append(out, lines[i+1]), foldedCells(rows[0], row, folded)...)
	}
	_, err := io.WriteString(to, strings.Join(out, "\n")+"\n")
	return err
}

func isTooWide(line string) bool { return utf8.RuneCountInString(line) > DefaultWidth }

// aligned returns a line for each row, without the folded columns.
func aligned(rows [][]string, folded []string) []string {
	kept := make([][]Cell, len(rows))
	for i, row := range rows {
		for column, text := range row {
			if !slices.Contains(folded, rows[0][column]) {
				kept[i] = append(kept[i], Cell{Text: strings.ReplaceAll(text, "\n", " ")})
			}
		}
	}
	var out strings.Builder
	_ = Table(&out, kept) // A Builder never fails.
	return strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
}

// foldedCells returns the lines below a row. Cells share a line if they fit, and empty ones are left out.
func foldedCells(header, row, folded []string) (lines []string) {
	const indent = "  "
	for column, text := range row {
		if !slices.Contains(folded, header[column]) || text == Dash("") {
			continue
		}
		cell := header[column] + ": " + text
		if last := len(lines) - 1; last >= 0 && !isTooWide(lines[last]+strings.Repeat(" ", gap)+cell) {
			lines[last] += strings.Repeat(" ", gap) + cell
			continue
		}
		for _, line := range Wrap(cell, DefaultWidth-len(indent)) {
			lines = append(lines, indent+line)
		}
	}
	return lines
}
