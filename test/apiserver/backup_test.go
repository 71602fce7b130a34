//go:build tools

package apiserver

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// TestBackupObjectsAreValid: the API server accepts the CronJob, the Pod with the agent, and what the commands create.
func TestBackupObjectsAreValid(t *testing.T) {
	t.Parallel()
	s := start(t)
	s.load(t, "backup")
	want(t, s.run(t, "backup", "create", "demo"), exit.Fine, "created")
	want(t, s.run(t, "restore", "latest", "--of", "demo", "--name", "copy"), exit.Fine, "created")
	want(t, s.run(t, "restore", "latest", "--of", "apps/demo", "--name", "other"), exit.Fine, "created")
	want(t, s.run(t, "restore", "yesterday", "--of", "demo", "--name", "third"), exit.Error, "snapshot must be latest")
	want(t, s.run(t, "restore", "--at", "10m", "--of", "apps/demo", "--name", "earlier"), exit.Fine, "created")
	want(t, s.run(t, "restore", "yesterday", "--at", "10m", "--of", "demo", "--name", "third"), exit.Error, "snapshot must be latest")
	want(t, s.run(t, "hibernate", "demo", "--yes"), exit.Fine, "changed")
	want(t, s.run(t, "wake", "demo"), exit.Fine, "changed")
	for _, object := range fixture.Load(t, "restored") {
		if object.GetKind() == "Pod" {
			restored := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Pod", "spec": object.Object["spec"]}}
			restored.SetNamespace(namespace)
			restored.SetName("restored")
			s.create(t, restored)
		}
	}
}
