package singlenode

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// born is when the XR of these tests was created.
func born() metav1.Time { return metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)) }

// worldOf the Chroma demo with the UID xr, and with a PVC or none. The Objects name a PVC each, if not nil.
func worldOf(pvc *corev1.PersistentVolumeClaim, status chroma.ChromaStatus, pvcObject, recordObject *unstructured.Unstructured) world {
	size := resource.MustParse("10Gi")
	w := world{chroma: &chroma.Chroma{}, memory: decodeMemory(status), pvc: pvc}
	w.chroma.SetName("demo")
	w.chroma.SetNamespace("default")
	w.chroma.Spec.Storage = &chroma.Storage{Size: &size}
	w.State = protocol.Observe(protocol.Input{
		Owner: protocol.Owner{APIVersion: "chroma.chromadotnet.org/v1alpha1", Kind: "Chroma", Name: "demo", UID: "xr"}, Now: born().Time,
		Observed: map[string]*unstructured.Unstructured{chroma.RolePVC: pvcObject, chroma.RoleLedger: recordObject},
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
	w.convertEarlierReleases()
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

func going(pvc *corev1.PersistentVolumeClaim) {
	now := born()
	pvc.SetDeletionTimestamp(&now)
}

func ours(pvc *corev1.PersistentVolumeClaim) {
	pvc.SetLabels(map[string]string{chroma.LabelChroma: "demo", chroma.LabelManagedBy: chroma.ManagedByOperator})
}

func marked(pvc *corev1.PersistentVolumeClaim) {
	ours(pvc)
	pvc.SetAnnotations(map[string]string{chroma.AnnotationCreatedFor: "xr/" + born().Format(time.RFC3339)})
}

func another(pvc *corev1.PersistentVolumeClaim) {
	ours(pvc)
	pvc.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "chroma.chromadotnet.org/v1alpha1", Kind: "XChroma", Name: "demo-12345", UID: "another"}})
}

// naming is an Object whose manifest is of a PVC.
func naming(uid string) *unstructured.Unstructured {
	metadata := map[string]any{"name": "demo-1"}
	if uid != "" {
		metadata["uid"] = uid
	}
	return &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"forProvider": map[string]any{"manifest": map[string]any{"metadata": metadata}}}}}
}

func TestFindVolume(t *testing.T) {
	cases := map[string]struct {
		reason   string
		pvc      *corev1.PersistentVolumeClaim
		pinned   string
		accept   string
		followed string
		// named is the PVC that our Objects name.
		named   string
		want    volumeState
		wantUID types.UID
	}{
		"Absent":        {reason: "The PVC never existed.", want: volumeAbsent},
		"Taken":         {reason: "Another owner has the PVC.", pvc: pvcWith("a", nil), want: volumeTaken},
		"Adopted":       {reason: "A PVC with both labels can be used.", pvc: pvcWith("a", ours), want: volumeUsable, wantUID: "a"},
		"OtherOwner":    {reason: "Kubernetes deletes the PVC together with another object.", pvc: pvcWith("a", another), want: volumeTaken},
		"Known":         {reason: "The status names the PVC, so its labels do not matter.", pvc: pvcWith("a", nil), pinned: "a", want: volumeUsable, wantUID: "a"},
		"Terminating":   {reason: "The PVC is being deleted.", pvc: pvcWith("a", going), pinned: "a", want: volumeDeleting, wantUID: "a"},
		"Lost":          {reason: "The PVC does not exist any more.", pinned: "a", want: volumeLost, wantUID: "a"},
		"Replaced":      {reason: "Another PVC has the name. Its labels do not matter.", pvc: pvcWith("b", ours), pinned: "a", want: volumeLost, wantUID: "a"},
		"Accept":        {reason: "The annotation names the existing PVC.", pvc: pvcWith("b", ours), pinned: "a", accept: "b", want: volumeUsable, wantUID: "b"},
		"AcceptMissing": {reason: "The annotation names a PVC that does not exist.", pvc: pvcWith("b", ours), pinned: "a", accept: "c", want: volumeLost, wantUID: "a"},
		"AcceptDeleted": {reason: "The PVC in the annotation is being deleted.", pvc: pvcWith("b", going), pinned: "a", accept: "b", want: volumeLost, wantUID: "a"},
		"New":           {reason: "The annotation asks for a new PVC.", pinned: "a", accept: "new/a", want: volumeAbsent},
		"NewOfOtherPVC": {reason: "The annotation names another lost PVC.", pinned: "a", accept: "new/b", want: volumeLost, wantUID: "a"},
		"NewNotLost":    {reason: "The PVC is not lost.", pvc: pvcWith("a", ours), pinned: "a", accept: "new/a", want: volumeUsable, wantUID: "a"},
		"NewOnce":       {reason: "Each value of the annotation takes effect once.", pinned: "a", accept: "new/a", followed: "new/a", want: volumeLost, wantUID: "a"},
		"NewCrashed": {reason: "The new PVC exists, but Crossplane crashed before it wrote the status.",
			pvc: pvcWith("b", marked), pinned: "a", accept: "new/a", want: volumeUsable, wantUID: "b"},
		"NewOlderStatus": {reason: "A restored older status names an earlier PVC. The PVC of the Objects is also lost, and needs its own annotation.",
			pinned: "a", accept: "new/a", named: "b", want: volumeLost, wantUID: "b"},
		"NewAgain": {reason: "An outdated Object names a PVC that the user has already replaced.",
			pinned: "b", accept: "new/b", followed: "new/a", named: "a", want: volumeAbsent},
		"NewCrashedTwice": {reason: "The Objects name the new PVC, but the status was never written.",
			pvc: pvcWith("b", marked), pinned: "a", accept: "new/a", named: "b", want: volumeUsable, wantUID: "b"},
		"NewOtherPVC": {reason: "The function did not create the existing PVC.", pvc: pvcWith("b", ours), pinned: "a", accept: "new/a", want: volumeLost, wantUID: "a"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var object *unstructured.Unstructured
			if tc.named != "" {
				object = naming(tc.named)
			}
			w := worldOf(tc.pvc, chroma.ChromaStatus{PVCUID: tc.pinned, AcceptedPVC: tc.followed}, object, object)
			if got := findVolume(w.volumeInput(), tc.accept); got.state != tc.want || got.pinned != tc.wantUID {
				t.Errorf("\n%s\nfindVolume(): want state %d of %q, got %d of %q", tc.reason, tc.want, tc.wantUID, got.state, got.pinned)
			}
		})
	}
}

func TestPinned(t *testing.T) {
	cases := map[string]struct {
		reason      string
		status      string
		followed    string
		pvc, ledger *unstructured.Unstructured
		want        types.UID
	}{
		"None":         {reason: "No PVC was seen yet."},
		"Status":       {reason: "The status comes first.", status: "a", pvc: naming("b"), ledger: naming("b"), want: "a"},
		"Object":       {reason: "The status was lost.", pvc: naming("a"), ledger: naming("b"), want: "a"},
		"New":          {reason: "An Object that creates a PVC names none.", pvc: naming("")},
		"Record":       {reason: "The PVC's Object is gone, too.", ledger: naming("a"), want: "a"},
		"RecordOfLost": {reason: "The PVC's Object was created again after the status was lost.", pvc: naming(""), ledger: naming("a"), want: "a"},
		"GivenUp":      {reason: "A user replaced the PVC, but the Object is outdated.", followed: "new/a", pvc: naming("a"), ledger: naming("a")},
		"RecordBehind": {reason: "A user replaced the PVC, but the record's Object is outdated.", followed: "new/a", pvc: naming(""), ledger: naming("a")},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := worldOf(nil, chroma.ChromaStatus{PVCUID: tc.status, AcceptedPVC: tc.followed}, tc.pvc, tc.ledger)
			if got := w.volumeInput().knownUID(); got != tc.want {
				t.Errorf("\n%s\nknownUID(): want %q, got %q", tc.reason, tc.want, got)
			}
		})
	}
}

func TestCreatedEmpty(t *testing.T) {
	cases := map[string]struct {
		reason string
		mark   string
		want   bool
	}{
		"None":      {reason: "The function did not create the PVC."},
		"Ours":      {reason: "The PVC was created after the XR.", mark: "xr/2026-01-01T00:00:00Z", want: true},
		"Older":     {reason: "Marked while a cache was behind: the PVC is older than the XR.", mark: "xr/2026-01-01T00:00:01Z"},
		"Malformed": {reason: "No time.", mark: "xr/yesterday"},
		"NoTime":    {reason: "No time at all.", mark: "xr"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			pvc := pvcWith("a", func(pvc *corev1.PersistentVolumeClaim) {
				pvc.SetAnnotations(map[string]string{chroma.AnnotationCreatedFor: tc.mark})
			})
			if got := findVolume(volumeInput{pvc: pvc}).createdEmpty(); got != tc.want {
				t.Errorf("\n%s\ncreatedEmpty(): want %v, got %v", tc.reason, tc.want, got)
			}
		})
	}
}

func TestPlanSize(t *testing.T) {
	expandable := func(is bool) *storagev1.StorageClass {
		return &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "fast"}, AllowVolumeExpansion: &is}
	}
	cases := map[string]struct {
		reason  string
		want    string
		phase   corev1.PersistentVolumeClaimPhase
		class   *storagev1.StorageClass
		given   bool
		send    string
		because finding.Reason
	}{
		"Same":    {reason: "Nothing to do.", want: "10Gi", phase: corev1.ClaimBound, send: "10Gi"},
		"Equal":   {reason: "The same size in another unit.", want: "10240Mi", phase: corev1.ClaimBound, send: "10Gi"},
		"Shrink":  {reason: "PVCs cannot shrink.", want: "5Gi", phase: corev1.ClaimBound, send: "10Gi", because: finding.StorageNotShrunk},
		"Pending": {reason: "The size is immutable until the PVC has a volume.", want: "20Gi", phase: corev1.ClaimPending, send: "10Gi", because: finding.StorageFixed},
		"Asking":  {reason: "The function first reads the StorageClass.", want: "20Gi", phase: corev1.ClaimBound, send: "10Gi"},
		"Grow":    {reason: "The class allows it.", want: "20Gi", phase: corev1.ClaimBound, class: expandable(true), given: true, send: "20Gi"},
		"Refused": {reason: "The class does not allow it.", want: "20Gi", phase: corev1.ClaimBound, class: expandable(false), given: true, send: "10Gi", because: finding.StorageNotGrown},
		"NoClass": {reason: "The StorageClass does not exist.", want: "20Gi", phase: corev1.ClaimBound, given: true, send: "10Gi", because: finding.StorageNotGrown},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			class := "fast"
			w := worldOf(pvcWith("a", func(pvc *corev1.PersistentVolumeClaim) {
				ours(pvc)
				pvc.Spec.StorageClassName, pvc.Status.Phase = &class, tc.phase
			}), chroma.ChromaStatus{}, nil, nil)
			want := resource.MustParse(tc.want)
			w.chroma.Spec.Storage.Size = &want
			got := findVolume(w.volumeInput()).planSize(tc.class, tc.given, chroma.Retry{}, w.Now)
			if got.send.String() != tc.send || got.held.Reason != tc.because {
				t.Errorf("\n%s\nplanSize(): want %s held by %q, got %s held by %q", tc.reason, tc.send, tc.because, got.send.String(), got.held.Reason)
			}
		})
	}
}

// TestDeletePVCOnlyIfNeverBound: a PVC whose PersistentVolume disappeared (phase Lost) did hold data.
func TestDeletePVCOnlyIfNeverBound(t *testing.T) {
	for phase, want := range map[corev1.PersistentVolumeClaimPhase]bool{corev1.ClaimPending: true, corev1.ClaimBound: false, corev1.ClaimLost: false} {
		t.Run(string(phase), func(t *testing.T) {
			w := worldOf(pvcWith("a", func(pvc *corev1.PersistentVolumeClaim) {
				ours(pvc)
				pvc.Status.Phase = phase
			}), chroma.ChromaStatus{}, nil, nil)
			w.pod = observedPod(&corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse}}}})
			size := resource.MustParse("20Gi")
			w.chroma.Spec.Storage.Size = &size
			a := assessment{world: w, volume: findVolume(w.volumeInput())}
			held := a.volume.planSize(nil, false, chroma.Retry{}, w.Now).held
			for what, found := range map[string]finding.Finding{"Pod": a.keep().server, "size": held} {
				if what == "size" && phase == corev1.ClaimBound {
					continue // The size can change.
				}
				if got := strings.Contains(found.With(w.facts).Message(), "kubectl delete"); got != want {
					t.Errorf("%s: want the advice to delete the PVC: %v, got %s", what, want, found.With(w.facts).Message())
				}
			}
		})
	}
}
