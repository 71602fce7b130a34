package root_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestAcceptAtTerminal(t *testing.T) {
	restored := func(s *fixture.Server) {
		pvc := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "PersistentVolumeClaim"}}
		pvc.SetNamespace("default")
		pvc.SetName("demo-1")
		pvc.SetUID("restored")
		s.Add(pvc)
	}
	fixture.Question{State: "pvc-lost", Args: []string{"volume", "accept", "demo", "--new"}, Text: "Start chroma default/demo with an empty PVC?"}.Test(t,
		map[string]fixture.Reply{
			"Yes": {Reason: "The user answers yes.", Answer: "yes", Want: "chroma default/demo changed", Writes: 1},
			"No":  {Reason: "The user answers no.", Answer: "no", Code: exit.Error, Want: "not confirmed: nothing was changed"},
			"Restored": {
				Reason: "The PVC was restored after the question, so the Chroma does not start without it.", Meanwhile: restored,
				Answer: "y", Code: exit.Refused, Want: "PVC demo-1 exists",
			},
			"Found": {Reason: "The lost PVC exists again after the question, so the Chroma does not start without it.", Meanwhile: func(s *fixture.Server) {
				restored(s)
				s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
					_ = unstructured.SetNestedField(u.Object, "restored", "status", "pvcUID")
				})
			}, Answer: "y", Code: exit.Refused, Want: "it is not lost"},
		})
}
