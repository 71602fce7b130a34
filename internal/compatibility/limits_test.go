package compatibility

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestLimits(t *testing.T) {
	const modify = " in the collection's configuration."
	large := Setting{Collection: "docs", Name: "sync_threshold", Value: 10000}
	cases := map[string]struct {
		reason       string
		last, wanted Version
		settings     []Setting
		want         string
	}{
		"Above": {
			reason: "A request changes this setting.", last: chroma(1, 5, 9), wanted: preview("3"), settings: []Setting{large},
			want: "Collection docs has sync_threshold 10000: set it to a value from 2 to 4096" + modify,
		},
		"Hidden": {
			reason: "Without a token, there is no name.", last: chroma(1, 5, 9), wanted: preview("1"), settings: []Setting{{Name: "batch_size", Value: 1}},
			want: "A collection has batch_size 1: set it to a value of at least 2" + modify,
		},
		"Fixed": {
			reason: "No request changes this setting.", last: chroma(1, 5, 9), wanted: preview("3"), settings: []Setting{{Collection: "a", Name: "ef_construction"}},
			want: "Collection a has ef_construction 0: copy its records into a new collection with a value from 1 to 4096, and delete the old one.",
		},
		"Many": {
			reason: "The message is short.", last: chroma(1, 5, 9), wanted: preview("3"), settings: []Setting{large, large},
			want: "Collection docs has sync_threshold 10000: set it to a value from 2 to 4096" + modify + " More settings are outside the limits.",
		},
		"Borders": {
			reason: "The limits themselves are allowed.", last: chroma(1, 5, 9), wanted: preview("3"),
			settings: []Setting{{Name: "max_neighbors", Value: 128}, {Name: "resize_factor", Value: 1}, {Name: "num_threads"}},
		},
		"SameLimits": {reason: "The collection fails already.", last: preview("2"), wanted: preview("3"), settings: []Setting{large}},
		"Chroma":     {reason: "Chroma has no limits.", last: preview("3"), wanted: chroma(1, 5, 9), settings: []Setting{large}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, tc.wanted.LimitsAfter(tc.last).Explain(tc.settings, 1)); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
