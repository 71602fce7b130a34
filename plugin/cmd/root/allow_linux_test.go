package root_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestAllowAtTerminal(t *testing.T) {
	fixture.Question{State: "blocked-downgrade", Args: []string{"allow", "downgrade", "demo"}, Text: "on the data of chroma default/demo?"}.Test(t,
		map[string]fixture.Reply{
			"Yes": {Reason: "The user answers yes.", Answer: "y", Want: "chroma default/demo changed", Writes: 1},
			"No":  {Reason: "The user answers no.", Answer: "n", Code: exit.Error, Want: "not confirmed: nothing was changed"},
			"Other": {Reason: "The image changed after the question, so nothing is allowed.", Meanwhile: func(s *fixture.Server) {
				s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
					_ = unstructured.SetNestedField(u.Object, "docker.io/chromadb/chroma:1.5.7", "spec", "image")
				})
			}, Answer: "y", Code: exit.Refused, Want: "the cluster has changed since the question"},
		})
}

func TestAllowVersionAtTerminal(t *testing.T) {
	skip.Below(t, level.Merge)
	fixture.Question{
		State: "distributed-downgrade", Args: []string{"allow", "downgrade", "demo"}, Text: "on the database of chroma default/demo?",
	}.Test(t, map[string]fixture.Reply{
		"Yes": {Reason: "The user answers yes.", Answer: "y", Want: "chroma default/demo changed", Writes: 1},
		"Other": {Reason: "The version changed after the question, so nothing is allowed.", Meanwhile: func(s *fixture.Server) {
			s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
				_ = unstructured.SetNestedField(u.Object, "another", "spec", "distributed", "version")
			})
		}, Answer: "y", Code: exit.Refused, Want: "the cluster has changed since the question"},
	})
}
