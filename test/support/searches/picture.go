package searches

import (
	"fmt"
	"html"
	"math"
	"strings"
)

// A Row of the picture has the results of one case, for each server.
type Row struct {
	Name    string
	Results []Result
}

// Picture returns an SVG with a group of bars for each row, on a logarithmic scale from half a millisecond on.
func Picture(title string, servers []string, rows []Row) string {
	const width, left, top, bar, gap, perDecade = 760, 190, 64, 13, 12, 150
	colors := []string{"#8c959f", "#0969da", "#bf8700"}
	group := len(servers)*bar + gap
	var out strings.Builder
	text := func(x, y int, anchor, content string) {
		fmt.Fprintf(&out, `<text x="%d" y="%d" text-anchor=%q>%s</text>`+"\n", x, y, anchor, html.EscapeString(content))
	}
	box := func(x, y, length, server int) {
		fmt.Fprintf(&out, `<rect x="%d" y="%d" width="%d" height="%d" fill=%q/>`+"\n", x, y, length, bar-2, colors[server])
	}
	fmt.Fprintf(&out, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" font-size="12" fill="#1f2328">`+"\n",
		width, top+len(rows)*group)
	out.WriteString(`<rect width="100%" height="100%" fill="#fff"/>` + "\n")
	text(width/2, 20, "middle", title)
	for i, server := range servers {
		box(left+i*perDecade, 36, bar, i)
		text(left+i*perDecade+bar+5, 46, "start", server)
	}
	for i, row := range rows {
		text(left-10, top+i*group+group/2-3, "end", row.Name)
		for server, result := range row.Results {
			y, length := top+i*group+server*bar, max(1, int(perDecade*math.Log10(2*result.Median)))
			box(left, y, length, server)
			text(left+length+5, y+bar-3, "start", Milliseconds(result.Median))
		}
	}
	return out.String() + "</svg>\n"
}

// Milliseconds has a decimal only below ten.
func Milliseconds(time float64) string {
	if time < 9.95 {
		return fmt.Sprintf("%.1f ms", time)
	}
	return fmt.Sprintf("%.0f ms", time)
}
