package replace

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestDeletedVolumeIsNoWayBack(t *testing.T) {
	for _, isDeleted := range []bool{false, true} {
		volume := Volume{PV: &unstructured.Unstructured{}}
		volume.PV.SetName("disk")
		if isDeleted {
			volume.PV.SetDeletionTimestamp(new(metav1.Unix(1, 0)))
		}
		text := strings.Join(volume.Fate(), "\n") + volume.ReturnAdvice(&unstructured.Unstructured{})
		if strings.Contains(text, "volume accept") == isDeleted || strings.Contains(text, "you cannot return") != isDeleted {
			t.Errorf("deleted %t: got %q", isDeleted, text)
		}
	}
}

func TestDeletionIsAdvisedOnlyForOtherStorage(t *testing.T) {
	on := func(source, key, value string) Volume {
		return Volume{PV: &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{source: map[string]any{key: value}}}}}
	}
	folder := on("hostPath", "path", "/tmp/hostpath-provisioner/default/demo-1")
	for name, tc := range map[string]struct {
		old, inUse Volume
		want       string
	}{
		"OtherDisk":     {on("csi", "volumeHandle", "a"), on("csi", "volumeHandle", "b"), "kubectl delete pv"},
		"OtherFolder":   {folder, on("local", "path", "/disks/b"), "kubectl delete pv"},
		"SameFolder":    {folder, folder, "do not delete"},
		"NewOneUnknown": {folder, Volume{}, "Before you delete"},
		"UnknownKind":   {on("iscsi", "iqn", "a"), on("iscsi", "iqn", "b"), "Before you delete"},
	} {
		got := tc.old.DeletionAdvice(tc.inUse)
		if !strings.Contains(got, tc.want) || strings.Contains(got, "kubectl") != strings.Contains(tc.want, "kubectl") {
			t.Errorf("%s: want %q, got %q", name, tc.want, got)
		}
	}
}
