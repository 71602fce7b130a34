package lint

import (
	"os"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestBackupsWithoutKeepWarn(t *testing.T) {
	vald, err := os.ReadFile("../../examples/vald-single.yaml")
	if err != nil {
		t.Fatal(err)
	}
	backup := func(keep string) string {
		return chromaWith("backup: {schedule: '@daily', repositorySecret: {name: a}" + keep + "}")
	}
	warning := []string{"warning BackupsNeverDeleted spec.backup"}
	for name, tc := range map[string]struct {
		file string
		want []string
	}{
		"NoBackups":       {chromaWith("hibernate: false"), nil},
		"Keep":            {backup(", keep: {last: 1}"), nil},
		"NoKeep":          {backup(""), warning},
		"NullKeep":        {backup(", keep: null"), warning},
		"Vald":            {string(vald), nil},
		"ValdWithoutKeep": {regexp.MustCompile(` +keep: .*\n`).ReplaceAllString(string(vald), ""), warning},
	} {
		var got []string
		for _, found := range lintOf(t, tc.file) {
			got = append(got, found.Level+" "+found.Reason+" "+found.Field)
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
