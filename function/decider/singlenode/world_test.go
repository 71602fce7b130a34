package singlenode

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

const (
	chromaImage = "docker.io/chromadb/chroma:"
	vecturaDB   = "ghcr.io/vecturadb/vecturadb:1.0.0-preview.3"
)

func versionIn(t *testing.T, image string) compatibility.Version {
	t.Helper()
	product, number := chroma.ProductChroma, image[strings.LastIndex(image, ":")+1:]
	if image == vecturaDB {
		product = chroma.ProductVecturaDB
	}
	version, err := compatibility.ParseVersion(product, number)
	if err != nil {
		t.Fatal(err)
	}
	return version
}

// born is when the XR of these tests was created.
func born() metav1.Time { return metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)) }

// worldOf the Chroma demo with the UID xr, and with a PVC or none.
func worldOf(pvc *corev1.PersistentVolumeClaim, status chroma.ChromaStatus) world {
	size := resource.MustParse("10Gi")
	w := world{chroma: &chroma.Chroma{}, memory: decodeMemory(status), pvc: pvc}
	w.chroma.SetName("demo")
	w.chroma.SetNamespace("default")
	w.chroma.Spec.Storage = &chroma.Storage{Size: &size}
	w.State = protocol.Observe(protocol.Input{
		Owner: protocol.Owner{APIVersion: "chroma.chromadotnet.org/v1alpha1", Kind: "Chroma", Name: "demo", UID: "xr"}, Now: born().Time,
		Observed: map[string]*unstructured.Unstructured{},
	})
	w.reread()
	return w
}

// reread derives again what observe does, after a test has changed the stored status or the objects.
func (w *world) reread() {
	w.memory = decodeMemory(w.memory.stored)
	known := *w.chroma
	known.Status = w.memory.stored
	w.facts = Facts(&known)
	w.convertStored()
	if w.pod != nil {
		w.pod.repositories = w.settings.Images.Allowed
		w.pod.readReports()
	}
	if source := w.chroma.Spec.Storage.Source; source != nil {
		w.restore.Source = &source.Backup
	}
	*w = w.withRestore()
}

func observedPod(pod *corev1.Pod) *serverPod {
	if pod == nil {
		return nil
	}
	observed := &serverPod{Pod: pod}
	observed.readReports()
	return observed
}

func pvcWith(uid types.UID, change func(*corev1.PersistentVolumeClaim)) *corev1.PersistentVolumeClaim {
	pvc := &corev1.PersistentVolumeClaim{}
	pvc.SetName("demo-1")
	pvc.SetUID(uid)
	pvc.SetCreationTimestamp(born())
	pvc.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")}
	pvc.Status.Phase = corev1.ClaimBound
	if change != nil {
		change(pvc)
	}
	return pvc
}
