package root_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestRestartAtTerminal(t *testing.T) {
	edit := func(kind, name string, edit func(*unstructured.Unstructured)) func(*fixture.Server) {
		return func(s *fixture.Server) { s.Edit(kind, name, edit) }
	}
	fixture.Question{
		State: "ready", Args: []string{"restart", "demo"}, Text: "Restart the server of chroma default/demo? It is not available until the next Pod is ready.",
	}.Test(t, map[string]fixture.Reply{
		"Yes": {Reason: "The user answers yes.", Answer: "y", Want: "pod default/demo-1 deleted", Writes: 1},
		"No":  {Reason: "The user answers no.", Answer: "n", Code: exit.Error, Want: "not confirmed: nothing was changed"},
		"Terminating": {
			Reason:    "The PVC was deleted after the question, so its data would be lost with the Pod.",
			Meanwhile: edit("PersistentVolumeClaim", "demo-1", func(u *unstructured.Unstructured) { u.SetDeletionTimestamp(&metav1.Time{Time: fixture.Now()}) }),
			Answer:    "y", Code: exit.Refused, Want: "its data would be lost with the Pod",
		},
		"Replaced": {
			Reason:    "A Pod that was created after the question is not restarted.",
			Meanwhile: edit("Pod", "demo-1", func(u *unstructured.Unstructured) { u.SetUID("another") }),
			Answer:    "y", Code: exit.Refused, Want: "the cluster has changed since the question",
		},
		"Gone": {
			Reason: "A Chroma that was deleted after the question is not restarted.", Meanwhile: edit("Chroma", "demo", nil),
			Answer: "y", Code: exit.Error, Want: `"demo" not found`,
		},
	})
}
