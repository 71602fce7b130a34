package root_test

import (
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestCompactAtTerminal(t *testing.T) {
	const question = "Restart the server of chroma default/demo, and erase its deleted data and its history?"
	fixture.Question{State: "backup", Args: []string{"compact", "demo", "--wait=false"}, Text: question}.Test(t, map[string]fixture.Reply{
		"Yes": {Reason: "Writes after the question do not change what the user agreed to.", Meanwhile: estimated(), Answer: "y", Want: "changed", Writes: 1},
		"No":  {Reason: "The user answers no.", Answer: "n", Code: exit.Error, Want: "not confirmed: nothing was changed"},
		"Another": {
			Reason: "Another user was faster.", Meanwhile: requested("1"), Answer: "y", Code: exit.Refused, Want: "the cluster has changed since the question",
		},
	})
}
