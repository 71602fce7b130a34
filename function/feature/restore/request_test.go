package restore

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/internal/finding"
)

const valid = `{"id":"next","of":"apps/demo","snapshot":"latest","repositorySecret":"repository"`

func begun(tb testing.TB, before *chroma.RestoreStatus, request string) Memory {
	tb.Helper()
	r, err := Restore{
		Object:     metav1.ObjectMeta{Annotations: map[string]string{chroma.AnnotationRestore: request}},
		Remembered: Memory{Status: before, NextID: "next"},
	}.Observe(nil)
	if err != nil {
		tb.Fatal(err)
	}
	return r.Begin(Subject{Volume: Volume{UID: "pvc"}}).Memory()
}

func TestRequests(t *testing.T) {
	for request, want := range map[string]chroma.RestorePhase{
		valid + "}":                   chroma.RestoreChecking,
		valid + `,"lostPVC":"pvc"}`:   chroma.RestoreFilling,
		`{"id":"next","cancel":true}`: chroma.RestoreCancelled,

		valid + `,"lostPVC":"pvc","replace":true,"at":"2026-01-01T00:00:00Z"}`: chroma.RestoreFilling,
		valid + `,"lostPVC":"pvc","replace":true,"existing":"Keep"}`:           chroma.RestoreRefused,
		valid + `,"lostPVC":"pvc","at":"2026-01-01T00:00:00Z"}`:                chroma.RestoreRefused,
		valid + `,"replace":true}`:                                             chroma.RestoreRefused,

		"latest": "",
		strings.Replace(valid, "next", "used", 1) + "}": "",

		`{"id":"next"}`:                      chroma.RestoreRefused,
		valid + `,"lostPVC":"other"}`:        chroma.RestoreRefused,
		valid + `,"existing":"overwrite"}`:   chroma.RestoreRefused,
		valid + `,"choice":{"ids":["a"]}}`:   chroma.RestoreRefused,
		valid + `,"ServiceAccountName":"a"}`: chroma.RestoreRefused,

		valid + `,"resources":{"limits":{"cpu":"1e999999999"}}}`:                      chroma.RestoreRefused,
		valid + `,"podMetadata":{"labels":{"app.kubernetes.io/component":"server"}}}`: chroma.RestoreRefused,
	} {
		var got chroma.RestorePhase
		if status := begun(t, nil, request).Status; status != nil {
			got = status.Phase
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", request, diff)
		}
	}
}

func TestCancellationOfEmptiedVolumeAcceptsLoss(t *testing.T) {
	for name, tc := range map[string]struct {
		before chroma.RestoreStatus
		want   finding.Reason
	}{
		"Emptied":   {chroma.RestoreStatus{Phase: chroma.RestoreFilling, EmptiedPVC: "pvc"}, finding.LossAccepted},
		"Refilled":  {chroma.RestoreStatus{Phase: chroma.RestoreFilling, EmptiedPVC: "pvc", Message: "Restored."}, finding.RestoreCancelled},
		"HalfFull":  {chroma.RestoreStatus{Phase: chroma.RestoreWriting, EmptiedPVC: "pvc"}, finding.RestoreCancelled},
		"NewVolume": {chroma.RestoreStatus{Phase: chroma.RestoreFilling}, finding.RestoreCancelled},
	} {
		tc.before.ID, tc.before.Data = "last", chroma.DataNew
		after := Restore{status: *begun(t, &tc.before, `{"id":"next","cancel":true}`).Status}
		if diff := cmp.Diff(tc.want, after.finding(feature.Input{}, Target{}, finding.Finding{}).Reason); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestFilledVolumeWaitsOnlyForServer(t *testing.T) {
	for message, want := range map[string]string{
		"":                              "It begins when the Pod of the server has started.",
		"The repository has no backup.": "It ends when the server is ready.",
	} {
		r := Restore{status: chroma.RestoreStatus{ID: chroma.RestoreOnCreate, Phase: chroma.RestoreFilling, Message: message}}
		if diff := cmp.Diff(want, r.fillFinding(finding.Finding{}).Detail); diff != "" {
			t.Errorf("%q: -want, +got:\n%s", message, diff)
		}
	}
}

// FuzzRequest checks that only a cancellation makes a half-filled object Ready.
func FuzzRequest(f *testing.F) {
	f.Add(valid + `,"existing":"Keep","choice":{"tenants":["a"]}}`)
	f.Add(`{"id":"next","cancel":1}`)
	f.Add(`{"id":"next","cancel":true}`)
	f.Fuzz(func(t *testing.T, text string) {
		before := chroma.RestoreStatus{ID: "last", Phase: chroma.RestoreFailed, Data: chroma.DataPartial, Snapshot: "aaaa"}
		request, _ := parseRequest(text)
		if next := begun(t, &before, text); !request.Cancel && (!next.KeepsUnready() || !next.HoldsBackups()) {
			t.Errorf("the restore is forgotten: %+v", next.Status)
		}
	})
}
