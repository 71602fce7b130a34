package singlenode

import (
	"cmp"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// TestInvalidTimes in requests that did not pass the API server, like those of crossplane composition render.
func TestInvalidTimes(t *testing.T) {
	const at = "2026-12-18T09:41:07Z"
	for text, want := range map[string]string{
		"history: 0s": "", "history: 2d": invalidHistory, "history: ''": invalidHistory, "history: 48": invalidHistory,
		"history: -1h": invalidHistory, "history: 99999h": invalidHistory, "history: 999999999h": invalidHistory,
		"source: {backup: {at: " + at + "}}": "", "source: {backup: {at: 10m}}": invalidAt, "source: {backup: {at: 7}}": invalidAt,
		"source: {backup: {at: 2026-12-18T09:41:07.5Z}}": invalidAt, "source: {backup: {at: " + at + ", before: " + at + "}}": atAndBefore,
	} {
		xr := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("{kind: Chroma, spec: {storage: {size: 1Gi, "+text+"}}}"), &xr.Object); err != nil {
			t.Fatal(err)
		}
		w, err := observe(reconcile.Request{XR: xr, Name: "demo", Namespace: "default"})
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got := w.invalid().Detail; got != want {
			t.Errorf("%s: want %q, got %q", text, want, got)
		}
	}
}

func TestHistoryGoesBack(t *testing.T) {
	hour := &metav1.Duration{Duration: time.Hour}
	for _, histories := range [][2]*metav1.Duration{{nil, hour}, {hour, nil}, {hour, {}}} {
		wanted := chroma.ChromaSpec{Storage: &chroma.Storage{StorageClass: "fast", History: histories[0]}}
		last := withPodFields(chroma.ChromaSpec{}, chroma.ChromaSpec{Storage: &chroma.Storage{History: histories[1]}})
		got, want := withPodFields(wanted, last).Storage, cmp.Or(histories[1], &metav1.Duration{Duration: chroma.DefaultHistory}).Duration
		if got.HistoryOrDefault() != want || got.StorageClass != "fast" || wanted.Storage.History != histories[0] {
			t.Errorf("%v: want %s in a copy of the storage, got %+v", histories, want, got)
		}
	}
}
