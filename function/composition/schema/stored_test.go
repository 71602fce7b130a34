package schema

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestEachDefinitionKeepsIdentityOfPVC(t *testing.T) {
	text := map[string]any{"type": "string"}
	cases := map[string]struct{ declared, want map[string]any }{
		"FirstRelease": {
			declared: map[string]any{"claimUID": text, "acceptedClaim": text},
			want:     map[string]any{"claimUID": "a", "acceptedClaim": "new/b"},
		},
		"Today": {
			declared: map[string]any{"claimUID": text, "acceptedClaim": text, "pvcUID": text, "acceptedPVC": text},
			want:     map[string]any{"pvcUID": "a", "acceptedPVC": "new/b"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			status := map[string]any{"pvcUID": "a", "acceptedPVC": "new/b"}
			fit(status, object(map[string]any{"status": object(tc.declared)}))
			if diff := cmp.Diff(tc.want, status); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
