package restore

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/plugin/live"
)

func TestProgressWhileOldServerStops(t *testing.T) {
	for serverReady, want := range map[string]string{
		"True":  "Replacing the volume.",
		"False": "The restore waits for the server. About the Pod.",
	} {
		object := map[string]any{"status": map[string]any{
			"pvcUID":  "old",
			"restore": map[string]any{"id": "1", "phase": "Filling", "request": `{"lostPVC":"old"}`},
			"conditions": []any{
				map[string]any{"type": "ServerReady", "status": serverReady, "message": "About the Pod."},
				map[string]any{"type": "DataRestored", "reason": "RestoreWaiting", "message": "Delete the PVC."},
			},
		}}
		v := &live.View{
			Chroma: reconcile.Convert[chroma.Chroma](object), Object: &unstructured.Unstructured{Object: object},
			Pod: &unstructured.Unstructured{},
		}
		v.Pod.SetDeletionTimestamp(new(metav1.Unix(1, 0)))
		if diff := cmp.Diff(want, progressOf(v)); diff != "" {
			t.Errorf("ServerReady=%s: -want, +got:\n%s", serverReady, diff)
		}
	}
}
