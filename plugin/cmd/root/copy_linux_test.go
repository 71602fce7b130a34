package root_test

import (
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestCopyAsksBeforeLosses(t *testing.T) {
	skip.Below(t, level.Merge)
	both := newShelf(t)
	before, after := map[string]string{"a": "edited", "b": "edited", "z": "added"}, map[string]string{"a": "Emma", "b": "Ulysses"}
	both.put(t, "source", after)
	both.put(t, "target", before)
	answer := func(text string) fixture.Result {
		return fixture.AtTerminal(t, nil, func() string { return text }, "copy", both.url, both.url,
			"--collection", "source", "--to-collection", "target", "--delete")
	}
	const question = "overwrite 2 records and delete 1 record? [y/N]"
	endsWith(t, answer(""), exit.Error, question, "Nothing was written.")
	both.has(t, "target", before)
	endsWith(t, answer("y"), exit.Fine, question, "The copy is verified")
	both.has(t, "target", after)
}
