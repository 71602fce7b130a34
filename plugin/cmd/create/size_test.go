package create

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSizes(t *testing.T) {
	cases := map[string]struct {
		data data
		want [2]string
	}{
		"One":        {data{1, 2, 0, 1}, [2]string{"512Mi", "1Gi"}},
		"Small":      {data{100_000, 384, 500, 1}, [2]string{"768Mi", "2Gi"}},
		"WholeGi":    {data{200_000, 384, 500, 1}, [2]string{"1Gi", "3Gi"}},
		"BetweenGi":  {data{500_000, 384, 500, 1}, [2]string{"1792Mi", "8Gi"}},
		"Million":    {data{1_000_000, 768, 500, 1}, [2]string{"5Gi", "21Gi"}},
		"Documents":  {data{1_000_000, 768, 4000, 1}, [2]string{"5Gi", "67Gi"}},
		"Many":       {data{750, 384, 500, 150}, [2]string{"1Gi", "1Gi"}},
		"ManyWide":   {data{5000, 3072, 0, 5000}, [2]string{"18Gi", "13Gi"}},
		"TenMillion": {data{10_000_000, 1536, 500, 1}, [2]string{"79Gi", "319Gi"}},
	}
	for name, tc := range cases {
		if diff := cmp.Diff(tc.want, [2]string{tc.data.memory(), tc.data.disk("")}); diff != "" {
			t.Errorf("%s: memory and disk: -want, +got:\n%s", name, diff)
		}
	}
}

func TestDiskOfVersionWithFullTextIndex(t *testing.T) {
	documents := data{1_000_000, 768, 4000, 1}
	if diff := cmp.Diff([]string{"67Gi", "96Gi"}, []string{documents.disk("1.5.9"), documents.disk("1.4.1")}); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
