package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const pvcUID = "c2b5f9e0-7a3e-4f7c-bb0d-5e2b1f6d9c03"

// boundPVC of the Chroma demo, as a user writes it: without volumeMode and volumeName.
func boundPVC(uid, version string) string {
	return fmt.Sprintf(`---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: demo-1
  uid: %q
  labels: {app.kubernetes.io/managed-by: chroma-operator, chroma.chromadotnet.org/chroma: demo}
  annotations: {chroma.chromadotnet.org/data-version: %q}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: standard}
status: {phase: Bound, capacity: {storage: 1Gi}}
`, uid, version)
}

// TestSuppliedPVCHasRecordedData: a preview cannot read the volume, so it takes it neither for empty nor for one of a known version.
func TestSuppliedPVCHasRecordedData(t *testing.T) {
	type result struct{ Lint, Ready, DataIntact, Recorded string }
	unknown := result{Lint: "error DataVersionUnknown", Ready: "False", DataIntact: "NotChecked"}
	for name, tc := range map[string]struct {
		uid, recorded, wanted, annotations string
		want                               result
	}{
		"NoRecord":   {uid: pvcUID, wanted: "1.5.9", want: unknown},
		"Unreadable": {uid: pvcUID, recorded: "v1.5.9-x", wanted: "1.5.0", want: unknown},
		"Upgrade":    {uid: pvcUID, recorded: "1.4.1", wanted: "1.5.9", want: result{Ready: "True", DataIntact: "Intact", Recorded: "1.5.9"}},
		"AllowedDowngrade": {
			uid: pvcUID, recorded: "1.5.9", wanted: "1.5.0", annotations: chroma.AnnotationAllowDowngrade + ": 'true'",
			want: result{Ready: "True", DataIntact: "Intact", Recorded: "1.5.9"},
		},
		"NoUID": {wanted: "1.5.9", want: unknown},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "Upgrade" {
				skip.Below(t, level.Merge)
			}
			s := clusterOf(t, strings.Replace(chromaWith("image: 'docker.io/chromadb/chroma:"+tc.wanted+"'"), "{name: demo}",
				"{name: demo, annotations: {"+tc.annotations+"}}", 1)+boundPVC(tc.uid, tc.recorded))
			var got result
			for _, found := range Objection(s.Predict(t.Context(), nil, s.Composites[0]).Conditions) {
				got.Lint += map[bool]string{false: "error ", true: "warning "}[found.Warning] + string(found.Reason)
			}
			run, err := s.prepare(s.Composites, Details{Steps: true})
			if err != nil {
				t.Fatal(err)
			}
			if err := run.Run(); err != nil {
				t.Fatal(err)
			}
			live := run.Store().Peek(store.KeyOf(s.Composites[0].Unstructured))
			got.Ready, _, _ = simulator.Condition(live, string(finding.ServerReady))
			_, got.DataIntact, _ = simulator.Condition(live, string(finding.DataIntact))
			got.Recorded = untyped.Text(live, "status", "dataVersion")
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			pvc := run.Store().Peek(store.KeyOf(s.pvcOf(s.Composites[0])[0]))
			if onPVC := pvc.GetAnnotations()[chroma.AnnotationDataVersion]; tc.want.Recorded != "" && onPVC != tc.want.Recorded {
				t.Errorf("the PVC records %q, want %q", onPVC, tc.want.Recorded)
			}
		})
	}
}

// TestFunctionOwnsSuppliedStatus: kubectl get hides the managed fields. The function must still be able to remove a field.
func TestFunctionOwnsSuppliedStatus(t *testing.T) {
	const status = "status: {pvc: demo-1, pvcUID: " + pvcUID + ", dataRecord: " + pvcUID + "/4, dataSchema: 1, dataProduct: chroma, " +
		"dataVersion: 1.5.9, dataVersions: {chroma: 1.5.9}, dataAhead: [chroma]}\n"
	for _, withSteps := range []bool{true, false} {
		s := clusterOf(t,
			strings.Replace(chromaWith("image: 'docker.io/chromadb/chroma:1.5.9'"), "{name: demo}", "{name: demo, uid: a}", 1)+status+boundPVC(pvcUID, "1.4.1"))
		run, err := s.prepare(s.Composites, Details{Steps: withSteps})
		if err != nil {
			t.Fatal(err)
		}
		key := store.KeyOf(s.Composites[0].Unstructured)
		if !run.Until(200, func() bool {
			live := run.Store().Peek(key)
			return untyped.Text(live, "status", "phase") == "Ready" && untyped.At[any](live, "status", "dataAhead") == nil
		}) {
			t.Errorf("with steps %t: want a ready server and no dataAhead, got %v", withSteps, run.Store().Peek(key).Object["status"])
		}
	}
}
