package report

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestLogLeavesOutMostCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &strings.Builder{}
		log := Log(out)
		for done := range int64(5) {
			log(Progress{Step: StepCheckIndexes, Done: done, Total: 5})
			log(Progress{Step: StepBuildIndex, Collection: "books", Total: 10})
			time.Sleep(time.Second)
		}
		want := `{"step":"CheckIndexes","done":0,"total":5}
{"step":"BuildIndex","collection":"books","done":0,"total":10}
{"step":"CheckIndexes","done":2,"total":5}
{"step":"CheckIndexes","done":4,"total":5}
`
		if diff := cmp.Diff(want, out.String()); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}

func TestLastProgress(t *testing.T) {
	const first, second = `{"step":"Download","done":1,"total":9}`, `{"step":"Download","done":2,"total":9}`
	for name, tc := range map[string]struct {
		log  string
		want *Progress
	}{
		"Empty":      {},
		"OlderAgent": {log: `{"state":"Intact"}` + "\n"},
		"Last":       {log: first + "\n" + second + "\n", want: &Progress{Step: StepDownload, Done: 2, Total: 9}},
		"OtherLines": {log: first + "\na warning\n" + second[:20], want: &Progress{Step: StepDownload, Done: 1, Total: 9}},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, LastProgress(tc.log)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
