package receipt

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestNext(t *testing.T) {
	for name, tc := range map[string]struct{ volume, newest, givenUp, want string }{
		"FirstBackup":        {"V/0/S/a", "", "", "V/1/S/a"},
		"AfterItsBackup":     {"V/5/S/a", "V/5/R/b", "", "V/6/S/a"},
		"AfterFailedBackups": {"V/8/S/a", "V/5/R/b", "", "V/9/S/a"},
		"Restored":           {"W/0/S/a", "V/5/R/b", "", "W/1/S/a"},
		"Behind":             {"V/3/S/a", "V/5/R/b", "", "V/3/S/a"},
		"UnknownContent":     {"V/3/S/", "V/5/R/", "", "V/3/S/"},
		"SameRecords":        {"V/3/S/b", "V/5/R/b", "", "V/6/S/b"},
		"KeptOnPurpose":      {"V/3/S/a", "V/5/R/b", "V/4/R/c", "V/6/S/a"},
		"OtherLossConfirmed": {"V/3/S/a", "V/5/R/b", "V/2/R/c", "V/3/S/a"},
		"EarlierRelease":     {"", "V/5/R/b", "", ""},
	} {
		got := Parse(tc.volume).Next(Parse(tc.newest), Parse(tc.givenUp))
		if diff := cmp.Diff(tc.want, got.String()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("V/5/R/b")
	f.Add("V/5/R/b/later")
	f.Add("/x//")
	f.Fuzz(func(t *testing.T, text string) {
		parsed := Parse(text)
		if diff := cmp.Diff(parsed, Parse(parsed.String())); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}
