package root_test

import (
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestAdoptAtTerminal(t *testing.T) {
	const text = "Let a new Chroma default/demo use the data of PVC demo-1?"
	fixture.Question{State: "retained", Args: []string{"volume", "adopt", "demo-1"}, Text: text}.Test(t, map[string]fixture.Reply{
		"Yes": {Reason: "The user answers yes.", Answer: "y", Want: "persistentvolumeclaim default/demo-1 changed", Writes: 1},
		"No":  {Reason: "The user answers no.", Answer: "n", Code: exit.Error, Want: "not confirmed: nothing was changed"},
	})
}
