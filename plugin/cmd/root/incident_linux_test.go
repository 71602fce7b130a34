package root_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestDeclareAtTerminal(t *testing.T) {
	fixture.Question{
		State: "incident", Args: []string{"incident", "declare", "demo", "--version", "1.5.9"}, Text: "of chroma default/demo (incident fjdqnr2b-4)?",
	}.Test(t, map[string]fixture.Reply{
		"Yes": {Reason: "The user answers yes.", Answer: "y", Want: "chroma default/demo changed", Writes: 1},
		"No":  {Reason: "The user answers no.", Answer: "n", Code: exit.Error, Want: "not confirmed: nothing was changed"},
		"Ended": {Reason: "The incident ended after the question, so nothing is declared.", Meanwhile: func(s *fixture.Server) {
			s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
				unstructured.RemoveNestedField(u.Object, "status", "dataVersionUnknownIncident")
			})
		}, Answer: "y", Code: exit.Refused, Want: "the cluster has changed since the question"},
	})
}
