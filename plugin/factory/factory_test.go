package factory

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/exit"
)

// TestMissingKubeconfigIsReported: client-go would take a port of this machine.
func TestMissingKubeconfigIsReported(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	if _, err := (Factory{Connection: NewConnection(&pflag.FlagSet{})}).Client(); exit.CodeOf(err) != exit.Usage ||
		!strings.Contains(err.Error(), "--kubeconfig") {
		t.Errorf("want a word on --kubeconfig, got %v", err)
	}
	flags := &pflag.FlagSet{}
	connection := NewConnection(flags)
	if err := flags.Parse([]string{"--server", "http://127.0.0.1:1"}); err != nil {
		t.Fatal(err)
	}
	if _, err := (Factory{Connection: connection}).Client(); err != nil {
		t.Errorf("a server that is named needs none, got %v", err)
	}
}
