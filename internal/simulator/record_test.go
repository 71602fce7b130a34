package simulator_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/simulator"
)

func TestShortLooksLikeYAML(t *testing.T) {
	for want, value := range map[string]any{
		"(none)":                             nil,
		`{a: [1, {b: null}], c: "", d: e f}`: map[string]any{"a": []any{int64(1), map[string]any{"b": nil}}, "c": "", "d": "e f"},
		"10737418240":                        float64(10 << 30),
		`"a\nb"`:                             "a\nb",
		strings.Repeat("€", 33) + "…":        strings.Repeat("€", 40),
	} {
		if got := simulator.Short(value); got != want {
			t.Errorf("want %s, got %s", want, got)
		}
	}
}
