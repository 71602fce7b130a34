package main

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/report"
)

// TestDescribedVolume asks for a volume whose records take 2 seconds to count, once a second.
func TestDescribedVolume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reads := int64(0)
		volume := described{read: func() (report.Volume, error) {
			time.Sleep(2 * time.Second)
			reads++
			return report.Volume{Records: reads}, nil
		}}
		got := []int64{}
		for range 25 {
			found, err := volume.get()
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, found.Records)
			time.Sleep(time.Second)
		}
		want := []int64{1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 2}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the reads that were served: -want, +got:\n%s", diff)
		}
	})
}
