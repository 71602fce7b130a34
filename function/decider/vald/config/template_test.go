package config

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestTemplateEqualsCheckout compares the values with a checkout of Vald, whose test data has the chart's template in rendered form.
func TestTemplateEqualsCheckout(t *testing.T) {
	checkout := os.Getenv("VALD_CHECKOUT")
	if checkout == "" {
		skip.CannotRunf(t, "VALD_CHECKOUT is not set to a checkout of Vald: run make vald-parity")
	}
	text, err := os.ReadFile(filepath.Join(checkout, "pkg", "operator", "vald", "service", "testdata", "vrs.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	want, err := ParseTemplate(text)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, ShippedTemplate()); diff != "" {
		t.Errorf("default-vrs.yaml: -Vald, +ours:\n%s", diff)
	}
}
