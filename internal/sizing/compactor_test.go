package sizing

import (
	"strings"
	"testing"
)

// A compactor with the default limit has indexed 52,400 such records, and was killed after 62,400.
func TestCompactorWarning(t *testing.T) {
	const defaultLimit = 1536 << 20
	for _, tc := range []struct {
		records, limit int64
		want           string
	}{
		{52_400, defaultLimit, ""}, {62_400, defaultLimit, "to 4Gi"}, {100_000, defaultLimit, "to 6Gi"},
		{100_000, 6 << 30, ""}, {100_000, 0, ""}, {0, 1, ""},
	} {
		got := Collection{Records: tc.records, Dimension: 384, DocumentBytes: UsualDocument}.CompactorWarning(tc.limit)
		if !strings.Contains(got, tc.want) || (got == "") != (tc.want == "") {
			t.Errorf("%d records in %d bytes: want %q, got %q", tc.records, tc.limit, tc.want, got)
		}
	}
}
