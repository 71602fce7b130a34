package report

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestMessageIsShortened(t *testing.T) {
	names := func(count int) (all []string) {
		for range count {
			all = append(all, "collection")
		}
		return all
	}
	cases := map[string]struct{ status, want v1alpha1.VolumeStatus }{
		"Short": {
			status: v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact, Message: "text"},
			want:   v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact, Message: "text"},
		},
		"ManyCollections": {
			status: v1alpha1.VolumeStatus{State: v1alpha1.VolumeIndexRebuilt, Collections: names(100_000)},
			want:   v1alpha1.VolumeStatus{State: v1alpha1.VolumeIndexRebuilt, Collections: append(names(50), more)},
		},
		"LongMessage": {
			status: v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: strings.Repeat("ä", 1000), LastVersion: "1.5.9"},
			want:   v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: strings.Repeat("ä", 421) + more, LastVersion: "1.5.9"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := v1alpha1.VolumeStatus{}
			if err := json.Unmarshal(Message(tc.status), &got); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("Message(...): -want, +got:\n%s", diff)
			}
		})
	}
}

func TestMessageFits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		status := v1alpha1.VolumeStatus{
			State:       v1alpha1.VolumeIndexDamaged,
			Collections: rapid.SliceOf(rapid.StringN(3, 512, 512)).Draw(t, "collections"),
			Message:     rapid.String().Draw(t, "message"),
			Versions:    map[v1alpha1.Product]string{v1alpha1.ProductChroma: "1.5.9"},
		}
		text, got := Message(status), v1alpha1.VolumeStatus{}
		if err := json.Unmarshal(text, &got); err != nil || len(text) > 1024 || got.State != status.State {
			t.Fatalf("want the state %s in at most 1,024 bytes, got %d: %s: %v", status.State, len(text), text, err)
		}
	})
}
