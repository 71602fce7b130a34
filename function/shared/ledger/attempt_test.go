package ledger

import (
	"encoding/json"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// 8ec12a0e stored the attempt as text. It reads like today's form.
func TestAttemptInBothForms(t *testing.T) {
	const text = `{"dataVersion":"1.4.1","dataProduct":"chroma","dataVersions":{"chroma":"1.4.1"},"dataAhead":["chroma"],"dataRecord":"pvc/2","dataSchema":1,` +
		`"dataIncidentsSettled":["abcdefgh-1"],"recoveryImage":"chromadb/chroma:1.4.1"}`
	opened := *Parse(text)
	cases := map[string]struct {
		attempt, read Attempt
		text          string
	}{
		"None":     {},
		"Recorded": {attempt: Attempt{Recorded, opened}, read: Attempt{Recorded, opened}, text: text},
		"Sent":     {attempt: Attempt{Sent, opened}, read: Attempt{Sent, opened}, text: "sent " + text},
		"Waiting":  {attempt: Attempt{Waiting, opened}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var written v1alpha1.ChromaStatus
			tc.attempt.WriteStatus(&written)
			var stored v1alpha1.ChromaStatus
			if err := json.Unmarshal([]byte(`{"dataBefore":`+strconv.Quote(tc.text)+`}`), &stored); err != nil {
				t.Fatal(err)
			}
			for form, status := range map[string]v1alpha1.ChromaStatus{"dataAttempt": written, "dataBefore": stored} {
				if diff := cmp.Diff(tc.read, AttemptInStatus(status)); diff != "" {
					t.Errorf("read from status.%s: -want, +got:\n%s", form, diff)
				}
			}
		})
	}
	if diff := cmp.Diff(Attempt{Waiting, opened}, AttemptOfPod(Attempt{Recorded, opened}.PodAnnotations())); diff != "" {
		t.Errorf("read from the Pod: -want, +got:\n%s", diff)
	}
}
