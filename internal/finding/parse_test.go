package finding

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestParseUndoesMessage(t *testing.T) {
	fill := func(text string) string { return placeholder.ReplaceAllString(text, "Chroma 1.5.9") }
	const detail = "It has failed: see kubectl get pods."
	for _, entry := range Table() {
		text := fill(endingWith(".", entry.Message)) + " " + detail
		for _, fix := range entry.Fixes {
			fix.Purpose = fill(fix.Purpose)
			got := Parse(entry.Reason, text+" "+fix.String())
			want := []string{text, detail, fix.Purpose, fix.Line()}
			if diff := cmp.Diff(want, []string{got.Text, got.Detail, got.Purpose, got.Command}); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", entry.Reason, diff)
			}
		}
	}
}

func FuzzParseLosesNothing(f *testing.F) {
	f.Add("The last backup failed: no space. To read the log: kubectl logs a")
	f.Add("An earlier release said this.")
	f.Fuzz(func(t *testing.T, message string) {
		got := Parse(BackupFailed, message)
		rest, begins := strings.CutPrefix(message, got.Text)
		if whole := strings.TrimSuffix(got.Purpose+": "+got.Command, ": "); !begins || rest != "" && rest[1:] != whole {
			t.Errorf("%q became %+v", message, got)
		}
	})
}

func TestEachEntryHasGeneralWording(t *testing.T) {
	for _, entry := range Table() {
		if last := entry.Message[len(entry.Message)-1]; last != '.' && last != ':' {
			t.Errorf("%s: end the message with a full stop, or a colon before a cause", entry.Reason)
		}
		general := entry.InGeneral()
		texts := []string{general.Message}
		for _, fix := range general.Fixes {
			texts = append(texts, fix.Purpose)
		}
		if left := placeholder.FindAllString(strings.Join(texts, " "), -1); left != nil {
			t.Errorf("%s needs inGeneral for %v", entry.Reason, left)
		}
	}
}

func TestNamesFindsWholeName(t *testing.T) {
	for name, want := range map[string]bool{"r1": true, "r": false, "r1.5": false} {
		for _, why := range []Reason{CompactPending, Compacting} {
			if got := Names(New(why, Facts{"request": "r1"}).Message(), "request", name); got != want {
				t.Errorf("%s names the request %s: want %t", why, name, want)
			}
		}
	}
}
