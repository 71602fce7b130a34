package pvc

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestPlanSize(t *testing.T) {
	expandable := func(is bool) *storagev1.StorageClass {
		return &storagev1.StorageClass{Name: "fast", AllowVolumeExpansion: &is}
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
		"Same":   {reason: "Nothing to do.", want: "10Gi", phase: corev1.ClaimBound, send: "10Gi"},
		"Equal":  {reason: "The same size in another unit.", want: "10240Mi", phase: corev1.ClaimBound, send: "10Gi"},
		"Shrink": {reason: "PVCs cannot shrink.", want: "5Gi", phase: corev1.ClaimBound, send: "10Gi", because: finding.StorageNotShrunk},
		"Pending": {
			reason: "The size is immutable until the PVC has a volume.", want: "20Gi", phase: corev1.ClaimPending, send: "10Gi", because: finding.StorageFixed,
		},
		"Asking": {reason: "The function first reads the StorageClass.", want: "20Gi", phase: corev1.ClaimBound, send: "10Gi"},
		"Grow":   {reason: "The class allows it.", want: "20Gi", phase: corev1.ClaimBound, class: expandable(true), given: true, send: "20Gi"},
		"Refused": {
			reason: "The class does not allow it.",
			want:   "20Gi", phase: corev1.ClaimBound, class: expandable(false), given: true, send: "10Gi", because: finding.StorageNotGrown,
		},
		"NoClass": {reason: "The StorageClass does not exist.", want: "20Gi", phase: corev1.ClaimBound, given: true, send: "10Gi", because: finding.StorageNotGrown},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			class := "fast"
			in := inputOf(pvcWith("a", func(pvc *corev1.PersistentVolumeClaim) {
				ours(pvc)
				pvc.Spec.StorageClassName, pvc.Status.Phase = &class, tc.phase
			}))
			in.Desired.Size = resource.MustParse(tc.want)
			got := Find(in).PlanSize(tc.class, tc.given, chroma.Retry{}, born().Time)
			if got.Send.String() != tc.send || got.Held.Reason != tc.because {
				t.Errorf("\n%s\nPlanSize(): want %s held by %q, got %s held by %q", tc.reason, tc.send, tc.because, got.Send.String(), got.Held.Reason)
			}
		})
	}
}
