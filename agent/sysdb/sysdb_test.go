package sysdb

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/trust"
)

// TestDistributedStores connects to a real Postgres with a private authority.
func TestPostgresTrustsBundledRoots(t *testing.T) {
	const url = "postgres://127.0.0.1/sysdb?sslmode="
	public, err := trust.Config(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, mode := range []string{"verify-ca", "verify-full"} {
		config, err := postgresConfig(url + mode)
		if err != nil || !config.TLSConfig.RootCAs.Equal(public.RootCAs) {
			t.Errorf("%s: want the bundled roots: %v", mode, err)
		}
	}
	t.Setenv(arguments.VariablePostgresCA, filepath.Join(t.TempDir(), "ca.crt"))
	if _, err := postgresConfig(url + "verify-full"); err == nil || !strings.Contains(err.Error(), "caSecret") {
		t.Errorf("without the file of the authority: want the field, got %v", err)
	}
}
