// Package terminal prints for users: colors, tables and frames.
package terminal

import (
	"io"
	"os"
	"regexp"

	"github.com/fatih/color"
	"golang.org/x/term"
)

// Values of --color.
const (
	Auto   = "auto"
	Always = "always"
	Never  = "never"
)

// A Palette colors text, or returns it unchanged.
type Palette struct{ on bool }

// NewPalette for a writer. Auto means colors on a terminal, unless NO_COLOR is set (no-color.org).
func NewPalette(when string, to io.Writer, getenv func(string) string) Palette {
	return Palette{on: when == Always || when != Never && IsTerminal(to) && getenv("NO_COLOR") == "" && getenv("TERM") != "dumb"}
}

// IsTerminal tells whether a stream is a terminal.
func IsTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// Width of a terminal, and 0 for other writers.
func Width(to io.Writer) int {
	if !IsTerminal(to) {
		return 0
	}
	width, _, _ := term.GetSize(int(to.(*os.File).Fd())) //nolint:forcetypeassert // Every terminal is a file.
	return width
}

var colorCode = regexp.MustCompile("\x1b\\[[0-9;]*m")

// Foreign returns the text of another program, which keeps its colors only if the palette has colors.
func (p Palette) Foreign(text string) string {
	if p.on {
		return text
	}
	return colorCode.ReplaceAllString(text, "")
}

// Good is for a good state.
func (p Palette) Good(text string) string { return p.paint(text, color.FgGreen) }

// Bad is for a problem that the user has to fix.
func (p Palette) Bad(text string) string { return p.paint(text, color.FgRed, color.Bold) }

// Warn is for a state that can end by itself.
func (p Palette) Warn(text string) string { return p.paint(text, color.FgYellow) }

// Strong is for headings and commands.
func (p Palette) Strong(text string) string { return p.paint(text, color.Bold) }

// Faint is for details.
func (p Palette) Faint(text string) string { return p.paint(text, color.Faint) }

func (p Palette) paint(text string, attributes ...color.Attribute) string {
	if !p.on || text == "" {
		return text
	}
	with := color.New(attributes...)
	with.EnableColor()
	return with.Sprint(text)
}
