package copying

import (
	"fmt"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/words"
)

// Below shortBacklog, the writes that are not indexed hardly slow down the reads of a copy.
const shortBacklog = 1000

// longestBacklog returns nil if the target has none.
func longestBacklog(report transfer.Report) (in *transfer.Path, writes int) {
	for _, c := range report.Collections {
		if c.Backlog != nil && (in == nil || *c.Backlog > writes) {
			in, writes = &c.Target, *c.Backlog
		}
	}
	return in, writes
}

// backlog says when the writers of a live move should pause.
func backlog(report transfer.Report) []string {
	in, writes := longestBacklog(report)
	if in == nil {
		return nil
	}
	found := fmt.Sprintf("The longest backlog of the target has %s, in %q.", words.Count(writes, "write"), in.Short())
	switch sum := report.Total(); {
	case writes >= shortBacklog:
		return []string{
			found + " Each read is slower until they are indexed.",
			"If clients still write to the source, do not pause them yet. Wait until --dry-run shows a backlog below " +
				words.Number(shortBacklog) + ".",
			"If the backlog does not shrink, kubectl chroma status says why.",
		}
	case !report.Complete():
		return []string{found}
	case !report.Applied && sum.Missing+sum.Different+sum.Surplus >= shortBacklog:
		return []string{found, "If clients still write to the source, copy once more before you pause them."}
	}
	return []string{found, "If clients still write to the source, pause them now, and copy a last time."}
}
