package compaction

import (
	"slices"
	"strconv"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/words"
)

// mostEarlier is the number of earlier requests in the status. After kubectl chroma compact, a GitOps tool can write
// the old value from Git again.
const mostEarlier = 20

// Results are the requests to compact that have ended.
type Results struct {
	Last *chroma.CompactResult
	// Earlier are the other requests. The one that the annotation had most recently is at the end.
	Earlier []string
}

func (r Results) progressOf(request string) chroma.CompactProgress {
	progress, _ := (&chroma.ChromaStatus{Compact: r.Last, EarlierCompactRequests: r.Earlier}).CompactProgressOf(request)
	return progress
}

// with adds a result, which can be nil. The volume repeats its last one, even after later requests that never reached
// it.
func (r Results) with(result *chroma.CompactResult) Results {
	if result == nil || slices.Contains(r.Earlier, result.Request) {
		return r
	}
	if r.Last != nil && r.Last.Request != result.Request {
		r = r.remembering(r.Last.Request)
	}
	r.Last = result
	return r
}

// remembering moves a request to the end, so that it is forgotten last.
func (r Results) remembering(request string) Results {
	earlier := append(
		slices.DeleteFunc(slices.Clone(r.Earlier), func(other string) bool { return other == request }),
		request,
	)
	r.Earlier = earlier[max(0, len(earlier)-mostEarlier):]
	return r
}

// Finding says what the result of a request means for the user. Its fixes need the Facts of the Chroma.
func Finding(result chroma.CompactResult) finding.Finding {
	facts := finding.Facts{
		"request": result.Request,
		"freed":   words.Size(result.Freed),
		"needed":  "about " + words.Size(result.Needed),
	}
	if result.Folders > 0 {
		facts["folders"] = strconv.FormatInt(result.Folders, 10)
	}
	return finding.Finding{Reason: Reason(result.State), Facts: facts, Detail: result.Message}
}

// Reason returns the reason of Compacted in a state. An unknown state counts as a failure.
func Reason(state chroma.CompactState) finding.Reason {
	switch state {
	case chroma.CompactErased:
		return finding.CompactErased
	case chroma.CompactIncomplete:
		return finding.CompactIncomplete
	case chroma.CompactNoSpace:
		return finding.CompactNoSpace
	case chroma.CompactUnsupported:
		return finding.CompactUnsupported
	case chroma.CompactFailed:
	}
	return finding.CompactFailed
}
