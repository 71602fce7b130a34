//go:build tools

package apiserver

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestKubectlCommandsOfDocs runs the commands of kubectl in the pages. Changes are only tried. Objects may be missing, but no command, field or
// kind is wrong.
func TestKubectlCommandsOfDocs(t *testing.T) {
	t.Parallel()
	kubectl, cache := program(t, "kubectl"), t.TempDir()
	s := start(t)
	s.load(t, "ready")
	s.defineKindsOfInstallation(t)
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	// The rest needs a kubelet, or changes a file on this machine.
	command := regexp.MustCompile(`(?m)^ {4,}(kubectl (?:annotate|apply|create|delete|get|label|patch) (?:-f - <<END(?s:.*?)\n {4}END$|[^|>\n]*))`)
	// The kinds belong to the Prometheus Operator and the snapshot controller. A dry run creates no namespace for the next command.
	expected := regexp.MustCompile(`(?i)podmonitor|prometheusrule|"VolumeSnapshot"|NotFound|namespaces "apps" not found`)
	examples, ran := strings.NewReplacer("NAMESPACE", namespace, "NAME", "demo", "SIZE", "20Gi", "VERSION", "v0.1.0", "backup.env", "/dev/null", "token.txt", "/dev/null",
		"--namespace big", "--namespace "+namespace), 0
	for _, page := range append(pages, "../../README.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range command.FindAllStringSubmatch(strings.ReplaceAll(string(text), "\\\n", ""), -1) {
			line, input, _ := strings.Cut(examples.Replace(match[1]), "\n")
			if !strings.HasPrefix(line, "kubectl get ") {
				line += " --dry-run=server"
			}
			line += strings.ReplaceAll("\n"+input, "\n    ", "\n")
			shell := exec.CommandContext(t.Context(), "sh", "-c", strings.ReplaceAll(line, " -w", ""))
			shell.Dir = "../.."
			shell.Env = append(os.Environ(), "KUBECACHEDIR="+cache, "KUBECONFIG="+s.kubeconfig, "PATH="+filepath.Dir(kubectl)+":"+os.Getenv("PATH"))
			if output, err := shell.CombinedOutput(); (err != nil && !expected.Match(output)) || strings.Contains(string(output), "unknown field") {
				t.Errorf("%s: %s\n%s", page, line, output)
			}
			ran++
		}
	}
	if ran < 10 {
		t.Errorf("only %d commands were found", ran)
	}
}
