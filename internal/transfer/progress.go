package transfer

import (
	"fmt"
	"time"

	"github.com/dustin/go-humanize"
)

// ProgressLines returns a function for Options.Progress that prints at most one line in five seconds.
func ProgressLines(line func(string)) func(Progress) {
	var last time.Time
	return func(p Progress) {
		if time.Since(last) < 5*time.Second {
			return
		}
		last = time.Now()
		if p.Total < p.Done || p.Total == 0 {
			line(fmt.Sprintf("%s %s: %s", p.Step, p.Collection, humanize.Comma(int64(p.Done))))
		} else {
			line(fmt.Sprintf("%s %s: %s of %s", p.Step, p.Collection, humanize.Comma(int64(p.Done)), humanize.Comma(int64(p.Total))))
		}
	}
}
