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

func TestFolderNamedAfterPVCIsRefused(t *testing.T) {
	pvc := &unstructured.Unstructured{}
	pvc.SetName("demo-1")
	pvc.SetUID("1a2b")
	folder := func(path string) map[string]any { return map[string]any{"hostPath": map[string]any{"path": path}} }
	share := func(subdir string) map[string]any {
		return map[string]any{"csi": map[string]any{
			"volumeHandle": "server#share#" + subdir + "#pvc-1a2b#", "volumeAttributes": map[string]any{"subdir": subdir},
		}}
	}
	for name, tc := range map[string]struct {
		spec            map[string]any
		static, refused bool
	}{
		"Minikube":         {spec: folder("/tmp/hostpath-provisioner/apps/demo-1"), refused: true},
		"LocalPath":        {spec: folder("/opt/local-path-provisioner/pvc-1a2b_apps_demo-1")},
		"CreatedByUser":    {spec: folder("/disks/demo-1"), static: true},
		"ShareWithPattern": {spec: share("apps/demo-1"), refused: true},
		"Share":            {spec: share("pvc-1a2b")},
		"CloudDisk":        {spec: map[string]any{"csi": map[string]any{"volumeHandle": "vol-0c1d"}}},
	} {
		pv := &unstructured.Unstructured{Object: map[string]any{"spec": tc.spec}}
		pv.SetName("pvc-1a2b")
		if !tc.static {
			pv.SetAnnotations(map[string]string{"pv.kubernetes.io/provisioned-by": "provisioner"})
		}
		if err := (Volume{PVC: pvc, PV: pv}).CheckNextDiffers("command"); (err != nil) != tc.refused {
			t.Errorf("%s: want a refusal: %t, got %v", name, tc.refused, err)
		}
	}
}
