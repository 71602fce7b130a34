package backup

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// Only another choice counts as a new source. Another place is a doubt, which waits for the user.
func TestOtherSpellingIsNoNewSource(t *testing.T) {
	type differs struct{ Choice, Place bool }
	originOf := func(of, secret string) [2]string {
		origin := OriginOf(chroma.BackupSource{Of: of, RepositorySecret: chroma.SecretReference{Name: secret}})
		return [2]string{origin.Choice, origin.Place}
	}
	first := originOf("demo", "backup")
	for name, tc := range map[string]struct {
		of, secret string
		want       differs
	}{
		"Same":          {"demo", "backup", differs{}},
		"WithNamespace": {"apps/demo", "backup", differs{Place: true}},
		"OtherSecret":   {"demo", "copy", differs{Place: true}},
		"OtherName":     {"shop", "backup", differs{Choice: true}},
	} {
		second := originOf(tc.of, tc.secret)
		if diff := cmp.Diff(tc.want, differs{first[0] != second[0], first[1] != second[1]}); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
