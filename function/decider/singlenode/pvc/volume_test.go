package pvc

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// born is when the XR of these tests was created.
func born() metav1.Time { return metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)) }

// inputOf the Chroma demo with the UID xr, and with a PVC or none.
func inputOf(observed *corev1.PersistentVolumeClaim) Input {
	return Input{
		Owner:    protocol.Owner{APIVersion: "chroma.chromadotnet.org/v1alpha1", Kind: "Chroma", Name: "demo", UID: "xr"},
		Desired:  objects.PVC{Chroma: "demo", Namespace: "default", Size: resource.MustParse("10Gi")},
		Observed: observed,
	}
}

func writersOf(pvcObject, recordObject *unstructured.Unstructured) Writers {
	composed := map[string]*unstructured.Unstructured{chroma.RolePVC: pvcObject, chroma.RoleLedger: recordObject}
	return ReadWriters(inputOf(nil).Owner, "demo", composed, nil, nil)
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

func copyOf(uid string) func(*corev1.PersistentVolumeClaim) {
	return func(pvc *corev1.PersistentVolumeClaim) {
		ours(pvc)
		pvc.SetAnnotations(map[string]string{chroma.AnnotationDataRecord: uid + "/1"})
	}
}

// naming is an Object whose manifest is of a PVC.
func naming(uid string) *unstructured.Unstructured {
	metadata := map[string]any{"name": "demo-1"}
	if uid != "" {
		metadata["uid"] = uid
	}
	return &unstructured.Unstructured{
		Object: map[string]any{"spec": map[string]any{"forProvider": map[string]any{"manifest": map[string]any{"metadata": metadata}}}},
	}
}

// kubectl chroma volume accept lets the Chroma use the existing PVC, or start once with a new one.
func TestFindVolume(t *testing.T) {
	cases := map[string]struct {
		reason   string
		pvc      *corev1.PersistentVolumeClaim
		pinned   types.UID
		accept   string
		followed string
		// named is the PVC that our Objects name.
		named   string
		want    State
		wantUID types.UID
	}{
		"Absent":        {reason: "The PVC never existed.", want: Absent},
		"Taken":         {reason: "Another owner has the PVC.", pvc: pvcWith("a", nil), want: Taken},
		"Adopted":       {reason: "A PVC with both labels can be used.", pvc: pvcWith("a", ours), want: Usable, wantUID: "a"},
		"OtherOwner":    {reason: "Kubernetes deletes the PVC together with another object.", pvc: pvcWith("a", another), want: Taken},
		"Known":         {reason: "The status names the PVC, so its labels do not matter.", pvc: pvcWith("a", nil), pinned: "a", want: Usable, wantUID: "a"},
		"Terminating":   {reason: "The PVC is being deleted.", pvc: pvcWith("a", going), pinned: "a", want: Deleting, wantUID: "a"},
		"Lost":          {reason: "The PVC does not exist any more.", pinned: "a", want: Lost, wantUID: "a"},
		"Replaced":      {reason: "Another PVC has the name. Its labels do not matter.", pvc: pvcWith("b", ours), pinned: "a", want: Lost, wantUID: "a"},
		"Accept":        {reason: "The annotation names the existing PVC.", pvc: pvcWith("b", ours), pinned: "a", accept: "b", want: Usable, wantUID: "b"},
		"AcceptMissing": {reason: "The annotation names a PVC that does not exist.", pvc: pvcWith("b", ours), pinned: "a", accept: "c", want: Lost, wantUID: "a"},
		"AcceptDeleted": {reason: "The PVC in the annotation is being deleted.", pvc: pvcWith("b", going), pinned: "a", accept: "b", want: Lost, wantUID: "a"},
		"New":           {reason: "The annotation asks for a new PVC.", pinned: "a", accept: "new/a", want: Absent},
		"NewOfOtherPVC": {reason: "The annotation names another lost PVC.", pinned: "a", accept: "new/b", want: Lost, wantUID: "a"},
		"NewNotLost":    {reason: "The PVC is not lost.", pvc: pvcWith("a", ours), pinned: "a", accept: "new/a", want: Usable, wantUID: "a"},
		"NewOnce":       {reason: "Each value of the annotation takes effect once.", pinned: "a", accept: "new/a", followed: "new/a", want: Lost, wantUID: "a"},
		"NewCrashed": {reason: "The new PVC exists, but Crossplane crashed before it wrote the status.",
			pvc: pvcWith("b", marked), pinned: "a", accept: "new/a", want: Usable, wantUID: "b"},
		"NewOlderStatus": {reason: "A restored older status names an earlier PVC. The PVC of the Objects is also lost, and needs its own annotation.",
			pinned: "a", accept: "new/a", named: "b", want: Lost, wantUID: "b"},
		"NewAgain": {reason: "An outdated Object names a PVC that the user has already replaced.",
			pinned: "b", accept: "new/b", followed: "new/a", named: "a", want: Absent},
		"NewCrashedTwice": {reason: "The Objects name the new PVC, but the status was never written.",
			pvc: pvcWith("b", marked), pinned: "a", accept: "new/a", named: "b", want: Usable, wantUID: "b"},
		"Copy":        {reason: "The PVC has the version record of the lost one.", pvc: pvcWith("b", copyOf("a")), pinned: "a", want: Usable, wantUID: "b"},
		"CopyOfOther": {reason: "The PVC has the version record of other data.", pvc: pvcWith("b", copyOf("c")), pinned: "a", want: Lost, wantUID: "a"},
		"NewOtherPVC": {reason: "The function did not create the existing PVC.", pvc: pvcWith("b", ours), pinned: "a", accept: "new/a", want: Lost, wantUID: "a"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var object *unstructured.Unstructured
			if tc.named != "" {
				object = naming(tc.named)
			}
			in := inputOf(tc.pvc)
			in.Remembered = Memory{UID: tc.pinned, Accepted: tc.followed}
			in.Writers, in.Acceptances = writersOf(object, object), []string{tc.accept}
			if got := Find(in); got.State != tc.want || got.UID != tc.wantUID {
				t.Errorf("\n%s\nFind(): want state %d of %q, got %d of %q", tc.reason, tc.want, tc.wantUID, got.State, got.UID)
			}
		})
	}
}

// The function knows which PVC had the data from the status, from the PVC's Object or from the record's Object.
func TestPinned(t *testing.T) {
	cases := map[string]struct {
		reason      string
		status      types.UID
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
			in := Input{Remembered: Memory{UID: tc.status, Accepted: tc.followed}, Writers: writersOf(tc.pvc, tc.ledger)}
			if got := in.knownUID(); got != tc.want {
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
			if got := Find(inputOf(pvc)).createdEmpty(); got != tc.want {
				t.Errorf("\n%s\ncreatedEmpty(): want %v, got %v", tc.reason, tc.want, got)
			}
		})
	}
}
