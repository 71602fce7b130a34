package copying

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

func TestBacklogSaysWhenToPause(t *testing.T) {
	for name, tc := range map[string]struct {
		applied bool
		other   transfer.CollectionReport
		want    string
	}{
		"Short":       {true, transfer.CollectionReport{Backlog: new(999), Missing: 5000}, "pause them now"},
		"Long":        {true, transfer.CollectionReport{Backlog: new(1000)}, "do not pause them yet"},
		"DryRun":      {false, transfer.CollectionReport{Different: 999}, "pause them now"},
		"MuchToWrite": {false, transfer.CollectionReport{Missing: 1000}, "copy once more before"},
		"Failed":      {true, transfer.CollectionReport{Error: "lost"}, `has 5 writes, in "books".`},
	} {
		books := transfer.CollectionReport{Target: transfer.Path{Name: "books"}, Backlog: new(5)}
		got := strings.Join(backlog(transfer.Report{Applied: tc.applied, Collections: []transfer.CollectionReport{books, tc.other}}), " ")
		if !strings.Contains(got, tc.want) || name == "Failed" && strings.Contains(got, "pause") {
			t.Errorf("%s: want %q, got %q", name, tc.want, got)
		}
	}
}
