package live

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestOtherVersion(t *testing.T) {
	cases := map[string]struct {
		reason, image, plugin string
		noted                 bool
	}{
		"Same":        {reason: "The same version decides the same.", image: "registry.example.org/function-chroma:v0.1.0", plugin: "v0.1.0"},
		"Other":       {reason: "Another version may decide otherwise.", image: "registry.example.org/function-chroma:v0.1.0", plugin: "v0.2.0", noted: true},
		"Digest":      {reason: "A digest behind the tag does not matter.", image: "registry.example.org/function-chroma:v0.1.0@sha256:abc", plugin: "v0.1.0"},
		"OnlyDigest":  {reason: "A digest alone cannot be compared.", image: "registry.example.org/function-chroma@sha256:abc", plugin: "v0.1.0"},
		"Port":        {reason: "The port of a registry is no tag.", image: "registry.example.org:5000/function-chroma", plugin: "v0.1.0"},
		"Development": {reason: "A development version cannot be compared.", image: "registry.example.org/function-chroma:v0.1.0", plugin: "(devel)"},
		"Pseudo": {
			reason: "A version between releases cannot be compared.",
			image:  "registry.example.org/function-chroma:v0.1.0", plugin: "v0.1.1-0.20260101000000-abcdefabcdef",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			function := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"package": tc.image}}}
			if err := otherVersion(function, tc.plugin); (err != nil) != tc.noted {
				t.Errorf("\n%s\notherVersion(%s, %s): %v", tc.reason, tc.image, tc.plugin, err)
			}
		})
	}
}

func TestOlderFunction(t *testing.T) {
	const ours = "registry.example.org/function-chroma"
	cases := map[string]struct {
		plugin   string
		packages []string
		refused  bool
	}{
		"Older":               {"v0.10.0", []string{ours + ":v0.9.0"}, true},
		"OlderPatch":          {"v0.2.1", []string{ours + ":v0.2.0@sha256:abc"}, true},
		"Same":                {"v0.2.0", []string{ours + ":v0.2.0"}, false},
		"Newer":               {"v0.9.0", []string{ours + ":v0.10.0"}, false},
		"DevelopmentPlugin":   {"v0.2.1-0.20260101000000-abcdefabcdef", []string{ours + ":v0.1.0"}, false},
		"DevelopmentFunction": {"v0.2.0", []string{ours + ":v0.0.0-dev"}, false},
		"TagIsNoVersion":      {"v2.0.0", []string{ours + ":1"}, false},
		"OnlyDigest":          {"v0.2.0", []string{ours + "@sha256:abc"}, false},
		"NotInstalled":        {"v0.2.0", nil, false},
		"OtherFunction":       {"v0.2.0", []string{"registry.example.org/function-auto-ready:v0.1.0"}, false},
		"BesideOtherFunction": {"v0.2.0", []string{ours + ":v0.1.0", "registry.example.org/function-auto-ready:v0.7.0"}, true},
		"LeftBehind":          {"v0.2.0", []string{"example.com/old-function-chroma:v0.1.0", ours + ":v0.2.0"}, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var functions []*unstructured.Unstructured
			for _, reference := range tc.packages {
				function := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"package": reference}}}
				function.SetName(strings.FieldsFunc(reference, func(letter rune) bool { return strings.ContainsRune("/:@", letter) })[1])
				functions = append(functions, function)
			}
			if err := olderFunction(functions, tc.plugin); (err != nil) != tc.refused {
				t.Errorf("olderFunction(%q, %s): want a refusal: %t, got %v", tc.packages, tc.plugin, tc.refused, err)
			}
		})
	}
}
