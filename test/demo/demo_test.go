package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/plugin/terminal"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// outputs of the demo, one for each command or sentence.
type outputs []string

func (o *outputs) Write(text []byte) (int, error) {
	*o = append(*o, string(text))
	return len(text), nil
}

// of the first command that has this text.
func (o *outputs) of(command string) string {
	for _, output := range *o {
		if line, _, _ := strings.Cut(strings.TrimSpace(output), "\n"); strings.Contains(line, "kubectl "+command) {
			return output
		}
	}
	return ""
}

// TestDemo plays the whole demo, and draws the picture of the README from its output.
func TestDemo(t *testing.T) {
	skip.Below(t, level.Merge)
	server.Require(t, version)
	t.Chdir("../..")
	shown := &outputs{}
	err := run(t.Context(), newScreen(strings.NewReader(""), shown, terminal.Always))
	t.Log(strings.Join(*shown, ""))
	if err != nil {
		t.Fatal(err)
	}
	for command, want := range map[string]string{
		"chroma status demo | grep -E 'Gi":     "20Gi",
		"chroma status demo | grep -E 'Wanted": "blocked: DowngradeChangesFormat",
		"chroma check demo":                    "searched 1 of 1",
		"chroma history demo":                  "The deletion of 1,000 records of documents",
		"chroma restore":                       "Wrote 1,000 records and deleted 0. The copy is verified.",
	} {
		if got := shown.of(command); !strings.Contains(got, want) {
			t.Errorf("want %q from %s, got:\n%s", want, command, got)
		}
	}
	if got := shown.of("chroma restore"); !strings.Contains(got, "and its PVC are deleted.") {
		t.Errorf("want the deletion of the temporary Chroma, got:\n%s", got)
	}
	afterLoss := strings.Join((*shown)[slices.Index(*shown, shown.of("chroma restore latest --into")):], "")
	for _, want := range []string{
		"It is the full backup", ", and has 4,000 records", "2 collections, 4,000 records",
	} {
		if !strings.Contains(afterLoss, want) {
			t.Errorf("want %q after the lost disk, got:\n%s", want, afterLoss)
		}
	}
	chosen := shown.of("chroma explain demo")
	for name, width := range map[string]int{"docs/terminal.svg": 120, "docs/terminal-narrow.svg": 60} {
		got := picture("kubectl chroma explains a refused downgrade and an index that was repaired after a power failure", chosen, width)
		golden.CompareFile(t, name, got)
	}
}
