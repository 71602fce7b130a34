package repair

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The command inspect prints a Check, so its other fields must stay out of the JSON.
func TestCheckPrintsOnlyItsResult(t *testing.T) {
	got, err := json.Marshal(Check{Index: IndexIntact})
	must(t, err)
	const want = `{"id":"","name":"","database":"","tenant":"","records":0,"index":"Intact","missingInLog":0}`
	if diff := cmp.Diff(want, string(got)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
