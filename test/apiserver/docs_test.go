//go:build tools

package apiserver

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
)

// TestKubectlCommandsOfDocs runs the commands of kubectl in the pages. Changes are only tried. Objects may be missing, but no command, field or
// kind is wrong.
func TestKubectlCommandsOfDocs(t *testing.T) {
	t.Parallel()
	s := start(t)
	shell := s.shell(t, "../..")
	s.load(t, "ready")
	s.defineKindsOfInstallation(t)
	// Crossplane would define this kind of docs/guides/gitops.md.
	s.define(t, open("platform.example.org", "v1alpha1", "VectorStore", "vectorstores", extv1.NamespaceScoped),
		open("apiextensions.crossplane.io", "v2", "CompositeResourceDefinition", "compositeresourcedefinitions", extv1.ClusterScoped))
	// A reader has installed Crossplane, and the controllers for the route in docs/guides/access.md.
	s.define(t, kindsOfRoute()...)
	if output, err := shell("kubectl create namespace crossplane-system"); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	pages, err := filepath.Glob("../../docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	pages = slices.DeleteFunc(pages, func(page string) bool { return strings.Contains(page, "/development/") })
	// The rest needs a kubelet, or changes a file on this machine.
	command := regexp.MustCompile(`(?m)^ {4,}(kubectl (?:annotate|apply|create|delete|get|label|patch) (?:-f - <<END(?s:.*?)\n {4}END$|[^|>\n]*))`)
	// The kinds belong to the Prometheus Operator and the snapshot controller. A dry run creates no namespace for the next command.
	expected := regexp.MustCompile(`(?i)podmonitor|prometheusrule|"VolumeSnapshot"|NotFound|namespaces "apps" not found`)
	examples, ran := strings.NewReplacer("NAMESPACE", namespace, "NAME", "demo", "SIZE", "20Gi",
		"VERSION", "v0.1.0", "backup.env", "/dev/null", "token.txt", "/dev/null",
		"--namespace big", "--namespace "+namespace, "secrets.yaml", "examples/tutorial/store.yaml",
		"--namespace apps -f demo.yaml", "-f examples/single-node.yaml", "demo.yaml", "examples/single-node.yaml"), 0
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
			if output, err := shell(strings.ReplaceAll(line, " -w", "")); (err != nil && !expected.MatchString(output)) || strings.Contains(output, "unknown field") {
				t.Errorf("%s: %s\n%s", page, line, output)
			}
			ran++
		}
	}
	if ran < 10 {
		t.Errorf("only %d commands were found", ran)
	}
}

// TestExportedSecretsReturn follows the section on a lost namespace with its own commands: it exports from one cluster, and applies in a new one.
func TestExportedSecretsReturn(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/guides/restore.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## A lost namespace\n")
	section, _, _ = strings.Cut(section, "\n## ")
	folder := t.TempDir()
	lost, next := start(t).shell(t, folder), start(t).shell(t, folder)
	run := func(shell func(string) (string, error), script string) string {
		output, err := shell(script)
		if err != nil {
			t.Fatalf("%s: %v\n%s", script, err, output)
		}
		return output
	}
	printed := func(pattern string) string {
		return strings.Join(regexp.MustCompile(`(?m)^    kubectl `+pattern+`$`).FindAllString(section, -1), "\n")
	}
	run(lost, `kubectl create namespace apps
		for name in backup tokens limited-tokens tls; do kubectl create secret generic demo-$name --namespace apps --from-literal key=$name; done
		kubectl create secret generic other --namespace apps
		echo '{"apiVersion": "chroma.chromadotnet.org/v1alpha1", "kind": "Chroma", "metadata": {"name": "demo"}, "spec": {"storage": {"size": "1Gi"}}}' >demo.yaml`)
	run(lost, printed(`get secret .*`))
	run(next, printed(`(create|apply) .*`))

	const list = `kubectl get --namespace apps -o custom-columns=:metadata.name,:data `
	if diff := cmp.Diff(run(lost, list+"secrets --field-selector metadata.name!=other"), run(next, list+"secrets")); diff != "" {
		t.Errorf("Secrets: -want, +got:\n%s", diff)
	}
	run(next, list+"chroma/demo")
}

// shell returns a function that runs a script in a folder, with kubectl for this server. The script ends at its first error.
func (s *server) shell(t *testing.T, folder string) func(script string) (string, error) {
	t.Helper()
	environment := append(os.Environ(), "KUBECACHEDIR="+t.TempDir(), "KUBECONFIG="+s.kubeconfig, "PATH="+filepath.Dir(program(t, "kubectl"))+":"+os.Getenv("PATH"))
	return func(script string) (string, error) {
		shell := exec.CommandContext(t.Context(), "sh", "-ec", script)
		shell.Dir, shell.Env = folder, environment
		output, err := shell.CombinedOutput()
		return string(output), err
	}
}
