package main

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// Size of the characters in a picture. The width is that of most monospaced fonts.
const (
	fontSize   = 13
	lineHeight = 18
	cellWidth  = 7.83
	margin     = 16
)

// style has the colors of GitHub's pages.
const style = `
rect { fill: #f6f8fa; stroke: #d1d9e0 }
text { fill: #1f2328; white-space: pre; font: 13px ui-monospace, SFMono-Regular, Menlo, Consolas, "DejaVu Sans Mono", monospace }
.s1 { font-weight: bold } .s2 { fill: #59636e } .s31 { fill: #d1242f } .s32 { fill: #1a7f37 } .s33 { fill: #9a6700 }
@media (prefers-color-scheme: dark) {
  rect { fill: #0d1117; stroke: #3d444d }
  text { fill: #f0f6fc }
  .s2 { fill: #9198a1 } .s31 { fill: #f85149 } .s32 { fill: #3fb950 } .s33 { fill: #d29922 }
}
`

// A cell of a terminal has a character and its style: the parameters of the escape sequence before it.
type cell struct {
	char  rune
	style string
}

// cellsOf a line with escape sequences.
func cellsOf(line string) (cells []cell) {
	style := ""
	for line != "" {
		if sequence, found := strings.CutPrefix(line, "\x1b["); found {
			style, line, _ = strings.Cut(sequence, "m")
			if strings.HasSuffix(style, "0") || strings.HasSuffix(style, "22") {
				style = "" // A reset.
			}
			continue
		}
		text, rest, found := strings.Cut(line, "\x1b[")
		for _, char := range text {
			cells = append(cells, cell{char, style})
		}
		if line = ""; found {
			line = "\x1b[" + rest
		}
	}
	return cells
}

// column at which the plugin prints the values of fields.
const column = 15

func isBlank(cells []cell) bool {
	return !slices.ContainsFunc(cells, func(c cell) bool { return c.char != ' ' })
}

// wrap a line between words, and indent what follows.
func wrap(line []cell, width int) (lines [][]cell) {
	const indent = "    "
	for len(line) > width {
		at := width
		for at > len(indent) && line[at].char != ' ' {
			at--
		}
		if at == len(indent) {
			break // One long word.
		}
		lines = append(lines, line[:at])
		line = append(cellsOf(indent), line[at+1:]...)
	}
	return append(lines, line)
}

// picture of a terminal as SVG, for light and dark pages.
func picture(title, text string, width int) string {
	var paragraphs, lines [][]cell
	for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
		cells, last := cellsOf(line), len(paragraphs)-1
		if width < terminal.DefaultWidth && len(cells) > column && isBlank(cells[:column]) {
			paragraphs[last] = append(paragraphs[last], cells[column-1:]...) // The plugin has wrapped it for a wide terminal.
			continue
		}
		paragraphs = append(paragraphs, cells)
	}
	for _, paragraph := range paragraphs {
		lines = append(lines, wrap(paragraph, width)...)
	}
	var out strings.Builder
	right, bottom := cellWidth*float64(width)+2*margin, lineHeight*len(lines)+2*margin
	fmt.Fprintf(&out, "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %.0f %d\" width=\"%.0f\">\n<title>%s</title>\n<style>%s</style>\n",
		right, bottom, right, escape(title), style)
	fmt.Fprintf(&out, "<rect x=\"0.5\" y=\"0.5\" width=\"%.0f\" height=\"%d\" rx=\"6\"/>\n", right-1, bottom-1)
	for i, line := range lines {
		fmt.Fprintf(&out, "<text x=\"%d\" y=\"%d\" textLength=\"%.0f\">%s</text>\n", margin, margin+fontSize+i*lineHeight, cellWidth*float64(len(line)), spans(line))
	}
	return out.String() + "</svg>\n"
}

// spans of the cells with the same style.
func spans(line []cell) string {
	var out strings.Builder
	for len(line) > 0 {
		end := slices.IndexFunc(line, func(c cell) bool { return c.style != line[0].style })
		if end < 0 {
			end = len(line)
		}
		text := make([]rune, 0, end)
		for _, c := range line[:end] {
			text = append(text, c.char)
		}
		if line[0].style == "" {
			out.WriteString(escape(string(text)))
		} else {
			fmt.Fprintf(&out, `<tspan class="s%s">%s</tspan>`, strings.ReplaceAll(line[0].style, ";", " s"), escape(string(text)))
		}
		line = line[end:]
	}
	return out.String()
}

func escape(text string) string {
	var out strings.Builder
	_ = xml.EscapeText(&out, []byte(text)) // A string takes everything.
	return out.String()
}
