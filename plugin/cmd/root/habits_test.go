package root_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestHabitsOfKubectlWork(t *testing.T) {
	for line, tc := range map[string]struct {
		code exit.Code
		// begins is the start of the output, and has a part of it or of the error.
		begins, has string
	}{
		"status --no-headers":                           {begins: "demo "},
		"volume list --no-headers":                      {begins: "default "},
		"hibernate --dry-run demo":                      {has: "would be changed"},
		"hibernate demo --dry-run server":               {has: "server dry run"},
		"create new --dry-run -o yaml --cpu 2":          {begins: "apiVersion: ", has: `cpu: "2"`},
		"create new --apply -o json":                    {begins: "{", has: "created"},
		"create new --cpu two":                          {code: exit.Usage, has: "--cpu"},
		"explain demo":                                  {begins: "Nothing is wrong.\n\nGood: "},
		"delete demo --keep-data --delete-data":         {code: exit.Usage, has: "--delete-data and --keep-data cannot be used together"},
		"restore latest --name new --collection books":  {code: exit.Usage, has: "--only-missing"},
		"restore --at 1m --into demo --collection book": {code: exit.Usage, has: "add --overwrite\n"},
	} {
		t.Run(line, func(t *testing.T) {
			got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, "ready")...), "", append(strings.Fields(line), "-n", "default")...)
			if got.Code != tc.code || !strings.HasPrefix(got.Out, tc.begins) || !strings.Contains(got.Out+got.Err, tc.has) {
				t.Errorf("want %+v, got:\n%s", tc, got)
			}
		})
	}
}
