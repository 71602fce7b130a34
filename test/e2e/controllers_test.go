//go:build e2e && (gitops || route) && linux

package e2e

import (
	"os"
	"path/filepath"
)

// startController runs a program on the node, as the cluster's administrator. The arguments can begin with variables.
func (s *scene) startController(arguments ...string) {
	s.Helper()
	folder := s.TempDir()
	kubeconfig := filepath.Join(folder, "kubeconfig")
	s.must(os.WriteFile(kubeconfig, []byte(s.kubeconfig(s.config.Host)), 0o600))
	variables := []string{"env", "KUBECONFIG=" + kubeconfig, "HOME=" + folder, "TMPDIR=" + folder, "PATH=" + s.binaries + ":" + os.Getenv("PATH")}
	s.start(append(variables, arguments...)...)
}

// installDefinitions of a tool, from a path in its module.
func (s *scene) installDefinitions(tool, path string) {
	s.Helper()
	module, _, err := s.sourceOf(s.Context(), tool)
	s.must(err)
	s.establish(filepath.Join(module, path))
}

// establish the CRDs of a file or a folder. kubectl wait fails at once on a CRD whose conditions are still null.
func (s *scene) establish(path string) {
	s.Helper()
	s.kubectl("apply", "--server-side", "-f", path)
	s.wait("established definitions", patience, eachSecond(func() (string, bool) {
		output, err := s.tryKubectl("wait", "--for=condition=Established", "-f", path)
		return output, err == nil
	}))
}
