package root_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestDeleteAtTerminal(t *testing.T) {
	const text = "Delete chroma default/demo, and keep its PVC demo-1?"
	fixture.Question{State: "ready", Args: []string{"delete", "demo", "--keep-data"}, Text: text}.Test(t, map[string]fixture.Reply{
		"Yes":   {Reason: "The answer yes confirms the question.", Answer: "y", Want: "chroma default/demo deleted", Writes: 1},
		"Word":  {Reason: "The answer YES confirms the question too.", Answer: "YES", Want: "chroma default/demo deleted", Writes: 1},
		"No":    {Reason: "The answer no changes nothing.", Answer: "n", Code: exit.Error, Want: "not confirmed: nothing was changed"},
		"Enter": {Reason: "An empty answer means no.", Answer: "", Code: exit.Error, Want: "not confirmed: nothing was changed"},
		"Another": {Reason: "A new Chroma with the same name is not deleted.", Meanwhile: func(s *fixture.Server) {
			s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) { u.SetUID("another") })
		}, Answer: "y", Code: exit.Refused, Want: "the cluster has changed since the question"},
	})
}
