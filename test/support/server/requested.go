package server

import (
	"os"
	"strings"
	"testing"
)

// VariableRequested names a server to test for a new format: <version>, or <version>=<runtime>:<image>. Each history mostly uses it.
const VariableRequested = "HISTORY_SERVER"

// Requested returns the parts of VariableRequested. The version is empty if there is no request, and the image is empty for a package.
func Requested() (version, runtime, image string) {
	version, container, _ := strings.Cut(os.Getenv(VariableRequested), "=")
	runtime, image, _ = strings.Cut(container, ":")
	return version, runtime, image
}

// RequireOrRequested is Require, unless an image is requested for this version.
func RequireOrRequested(t *testing.T, version string) Program {
	t.Helper()
	if wanted, runtime, image := Requested(); version == wanted && image != "" {
		return Container(runtime, image)
	}
	return Require(t, version)
}
