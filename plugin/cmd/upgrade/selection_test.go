package upgrade

import (
	"strings"
	"testing"
)

func TestImageSatisfiesFlag(t *testing.T) {
	const image = "docker.io/chromadb/chroma:1.5.9"
	digest, another := "@sha256:"+strings.Repeat("a", 64), "@sha256:"+strings.Repeat("b", 64)
	cases := map[string]struct {
		current, flag string
		want          bool
	}{
		"Version":           {"mirror.example.org:5000/chroma:1.5.9", "1.5.9", true},
		"LongerVersion":     {image + "0", "1.5.9", false},
		"PinnedVersion":     {image + digest, "1.5.9", true},
		"OtherSpelling":     {"chromadb/chroma:1.5.9", image, true},
		"OtherRepository":   {"ghcr.io/chroma-core/chroma:1.5.9", image, false},
		"Pinned":            {image + digest, image, true},
		"DigestIsWanted":    {image, image + digest, false},
		"OtherDigest":       {image + digest, image + another, false},
		"NoImage":           {"", "1.5.9", false},
		"InvalidFlag":       {image, "chromadb/Chroma:1.5.9", false},
		"EmptyFlagAndNoTag": {"chromadb/chroma", "", false},
	}
	for name, tc := range cases {
		if got := satisfies(tc.current, tc.flag); got != tc.want {
			t.Errorf("%s: want %t, got %t", name, tc.want, got)
		}
	}
}
