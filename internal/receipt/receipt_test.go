package receipt

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestNext(t *testing.T) {
	for name, tc := range map[string]struct{ volume, newest, givenUp, want string }{
		"FirstBackup":        {"V/0/S/P/a", "", "", "V/1/S/P/a"},
		"AfterItsBackup":     {"V/5/S/P/a", "V/5/R/P/b", "", "V/6/S/P/a"},
		"AfterFailedBackups": {"V/8/S/P/a", "V/5/R/P/b", "", "V/9/S/P/a"},
		"Replaced":           {"W/0/S/Q/a", "V/5/R/P/b", "", "W/1/S/Q/a"},
		"ReturnToOldVolume":  {"V/3/S/Q/a", "W/5/R/P/b", "", "V/4/S/Q/a"},
		"Refilled":           {"W/0/S/P/a", "V/5/R/P/b", "", "W/6/S/P/a"},
		"DiskBeforeRefill":   {"V/5/S/P/a", "W/6/R/P/b", "", "V/5/S/P/a"},
		"Behind":             {"V/3/S/P/a", "V/5/R/P/b", "", "V/3/S/P/a"},
		"SnapshotInOtherPVC": {"V/3/S/Q/a", "V/5/R/P/b", "", "V/3/S/Q/a"},
		"UnknownContent":     {"V/3/S/P/", "V/5/R/P/", "", "V/3/S/P/"},
		"SameRecords":        {"V/3/S/P/b", "V/5/R/P/b", "", "V/6/S/P/b"},
		"SameAtEarlierStart": {"V/3/S/P/c+b", "V/5/R/P/b", "", "V/6/S/P/c+b"},
		"KeptOnPurpose":      {"V/3/S/P/a", "V/5/R/P/b", "V/4/R/P/c", "V/6/S/P/a"},
		"OtherLossConfirmed": {"V/3/S/P/a", "V/5/R/P/b", "V/2/R/P/c", "V/3/S/P/a"},
		"EarlierRelease":     {"", "V/5/R/P/b", "", ""},
	} {
		got := Parse(tc.volume).Next(Parse(tc.newest), Parse(tc.givenUp))
		if diff := cmp.Diff(tc.want, got.String()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestStartsKeepLastContents(t *testing.T) {
	var volume Receipt
	for _, content := range []string{"a", "b", "", "b", "c", "d", "e"} {
		volume = volume.AtStart("uid", content)
	}
	if diff := cmp.Diff("e+d+c+b", volume.Contents); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func FuzzParse(f *testing.F) {
	f.Add("V/5/R/P/b")
	f.Add("V/5/R/P/b/later")
	f.Add("/x//")
	f.Fuzz(func(t *testing.T, text string) {
		parsed := Parse(text)
		if diff := cmp.Diff(parsed, Parse(parsed.String())); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}
