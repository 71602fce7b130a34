package log

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
)

// TestCompletionOf has the entries 1, 2 and 3, from the seconds 10, 20 and 30.
func TestCompletionOf(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		logged       []string
		stored       string
		want         map[int64]string
		unknownUntil int64
	}{
		"Whole":           {[]string{`{"a":1}`, `{"a":2}`}, `{"a":2}`, nil, 10},
		"RoundedFloat":    {[]string{`{"a":0.30000000000000004}`}, `{"a":3e-01}`, nil, 10},
		"WrittenBack":     {[]string{`{}`, `{}`}, `{"a":1}`, map[int64]string{1: `{"a":1}`}, 10},
		"KeyChangedLater": {[]string{`{}`, `{"a":2}`, `{"a":3}`}, `{"a":3,"b":1}`, map[int64]string{1: `{"b":1}`}, 20},
		"KeyRemovedLater": {[]string{`{}`, `{"a":null}`}, `{}`, nil, 20},
		"IgnoredAddition": {[]string{`{"a":9,"c":9}`, `{}`}, `{"a":1}`, map[int64]string{1: `{}`, 2: `{"a":1}`}, 20},
	} {
		var life []chromadb.Change
		var logged []chromadb.Metadata
		for i, text := range test.logged {
			parsed, err := chromadb.ParseMetadata([]byte(text))
			must(t, err)
			life, logged = append(life, chromadb.Change{Number: int64(i + 1), Written: int64(10 * (i + 1))}), append(logged, parsed)
		}
		stored, err := chromadb.ParseMetadata([]byte(test.stored))
		must(t, err)
		found, got := completionOf(life, logged, stored), map[int64]string{}
		for number, entry := range found.entries {
			got[number] = entry.Text()
		}
		if diff := cmp.Diff(test.want, got, cmpopts.EquateEmpty()) + cmp.Diff(test.unknownUntil, found.unknownUntil); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
