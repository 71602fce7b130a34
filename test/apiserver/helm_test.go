//go:build tools

package apiserver

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/package/setup"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const memberLists = "memberlists.chroma.cluster"

// charts of two versions.
type charts struct{ first, second string }

// TestHelm runs the Helm that the variable HELM names.
func TestHelm(t *testing.T) {
	if os.Getenv("HELM") == "" {
		skip.CannotRunf(t, "HELM is not set to Helm")
	}
	folder := t.TempDir()
	builder := filepath.Join(folder, "build")
	execute(t, "", "go", "build", "-o", builder, "../../package/build")
	build := func(version string) string {
		execute(t, "", builder, "-chart", "-root=../..", "-registry="+manifests.DefaultRegistry, "-version="+version, "-output="+filepath.Join(folder, version))
		return filepath.Join(folder, version, "function-chroma-chart.tgz")
	}
	both := charts{first: build("v0.1.0"), second: build("v0.2.0")}
	for name, test := range map[string]func(*testing.T, *server){
		"TakesOverFromPlugin":         both.takeOverFrom(""),
		"TakesOverFromKubectl":        both.takeOverFrom("--server-side=false"),
		"TakesOverFromServerSide":     both.takeOverFrom("--server-side"),
		"LeavesOtherMemberLists":      both.leavesOtherMemberLists,
		"CreatesAndKeepsMemberLists":  both.createsAndKeepsMemberLists,
		"KeepsMemberListsOfReleaseC":  both.keepsMemberListsOfReleaseC,
		"FailsAfterRefusedDefinition": both.failsAfterRefusedDefinition,
	} {
		t.Run(name, func(t *testing.T) { test(t, startWithPackages(t)) })
	}
}

// takeOverFrom kubectl apply with a flag, or else from the plugin.
func (c charts) takeOverFrom(flag string) func(*testing.T, *server) {
	return func(t *testing.T, s *server) {
		install := []string{"install", "--version=v0.1.0", "--keep-default", "--openshift-provider"}
		apply := slices.Concat(install, []string{"--apply", "--yes", "--wait=false"})
		if flag == "" {
			want(t, s.run(t, apply...), exit.Fine)
		} else {
			execute(t, s.run(t, install...).Out, filepath.Join(os.Getenv("E2E_BIN"), "kubectl"), "apply", flag, "-f-", "--kubeconfig", s.kubeconfig)
		}
		const values = "--set=keepDefault=true,openshiftProvider=true,input.agent.pullSecrets={registry}"
		if ran, err := s.helm(t, "upgrade", "--install", c.first, values); err == nil || ran != "" {
			t.Fatalf("without --take-ownership: want a refusal before any Job, got %q and %v", ran, err)
		}
		// The settings differ now. The addresses of the packages are equal, and differ only in the next upgrade.
		for _, step := range []struct {
			arguments     []string
			jobs, version string
		}{{[]string{c.first, "--take-ownership"}, "takeover install", "v0.1.0"}, {[]string{c.second}, "install", "v0.2.0"}} {
			jobs := s.mustHelm(t, "upgrade", append(step.arguments, "--install", values)...)
			function := s.stored(t, cluster.Function(), "function-chroma-function-chroma")
			address, _, _ := unstructured.NestedString(function.Object, "spec", "package")
			wanted := []string{step.jobs, manifests.DefaultRegistry + "/function-chroma:" + step.version, `{"agent":{"pullSecrets":["registry"]}}`}
			if diff := cmp.Diff(wanted, []string{jobs, address, function.GetAnnotations()[manifests.AnnotationInput]}); diff != "" {
				t.Errorf("Jobs, package and settings: -want, +got:\n%s", diff)
			}
		}
		want(t, s.run(t, apply...), exit.Refused, "Use helm upgrade")
	}
}

func (c charts) leavesOtherMemberLists(t *testing.T, s *server) {
	s.define(t, open("chroma.cluster", "v1", "MemberList", "memberlists", extv1.NamespaceScoped))
	before := s.stored(t, cluster.CustomResourceDefinition(), memberLists)
	s.mustHelm(t, "install", c.first)
	s.upgradeAndUninstall(t, c.second, before)
}

func (c charts) createsAndKeepsMemberLists(t *testing.T, s *server) {
	if diff := cmp.Diff("install", s.mustHelm(t, "install", c.first)); diff != "" {
		t.Errorf("-want Jobs, +got:\n%s", diff)
	}
	s.upgradeAndUninstall(t, c.second, s.stored(t, cluster.CustomResourceDefinition(), memberLists))
}

// keepsMemberListsOfReleaseC, whose chart had the definition in crds/.
func (c charts) keepsMemberListsOfReleaseC(t *testing.T, s *server) {
	folder := t.TempDir()
	execute(t, "", "tar", "-xzf", c.first, "-C", folder)
	earlier := filepath.Join(folder, manifests.Name)
	execute(t, "", "mkdir", filepath.Join(earlier, "crds"))
	execute(t, "", "cp", "../../package/cluster/memberlist.yaml", filepath.Join(earlier, "crds"))
	s.mustHelm(t, "install", earlier, "--no-hooks")
	s.upgradeAndUninstall(t, c.second, s.stored(t, cluster.CustomResourceDefinition(), memberLists))
}

// upgradeAndUninstall leaves the definition of MemberLists unchanged.
func (s *server) upgradeAndUninstall(t *testing.T, chart string, before *unstructured.Unstructured) {
	t.Helper()
	s.mustHelm(t, "upgrade", chart)
	s.mustHelm(t, "uninstall")
	if diff := cmp.Diff(before, s.stored(t, cluster.CustomResourceDefinition(), memberLists)); diff != "" {
		t.Errorf("the definition of MemberLists: -before, +after:\n%s", diff)
	}
	left := s.run(t, "install", "--apply", "--yes", "--dry-run=server")
	want(t, left, exit.Fine, memberLists+" exists, and is unchanged") // The plugin would refuse if Helm had left its objects.
	if _, err := s.jobs().Get(t.Context(), "function-chroma-delete", metav1.GetOptions{}); err != nil {
		t.Errorf("the log of the removal is lost: %v", err)
	}
}

// failsAfterRefusedDefinition shows that the Job may try a CRD that does not exist, and one that exists.
func (c charts) failsAfterRefusedDefinition(t *testing.T, s *server) {
	for _, kind := range []definition.Kind{definition.KindXChroma, definition.KindValdOperatorRelease} {
		xrd := s.addDefinition(t, kind, addExpensiveRule)
		_, err := s.helm(t, "upgrade", "--install", c.first)
		if message := fmt.Sprint(err); !strings.Contains(message, "refuses the CRD "+xrd.GetName()) || !strings.Contains(message, "cost exceeds budget") {
			t.Errorf("%s: want the message of the API server, got %v", kind, err)
		}
		if err := s.of(xrd).Delete(t.Context(), xrd.GetName(), metav1.DeleteOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	s.mustHelm(t, "upgrade", "--install", c.second)
}

func execute(t *testing.T, stdin, program string, arguments ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, arguments...)
	cmd.Stdin = strings.NewReader(stdin)
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("cannot run %s: %v: %s", cmd, err, output)
	}
}

func (s *server) mustHelm(t *testing.T, command string, arguments ...string) (events string) {
	t.Helper()
	events, err := s.helm(t, command, arguments...)
	if err != nil {
		t.Fatal(err)
	}
	return events
}

func (s *server) jobs() dynamic.ResourceInterface {
	return s.Resource(batchv1.SchemeGroupVersion.WithResource("jobs")).Namespace(manifests.DefaultNamespace)
}

// helm runs a command for the release, and returns the events of its Jobs. The server has no node, so the Jobs run in this process.
func (s *server) helm(t *testing.T, command string, arguments ...string) (events string, err error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Getenv("HELM"),
		append([]string{command, manifests.Name, "--namespace", manifests.DefaultNamespace, "--kubeconfig", s.kubeconfig}, arguments...)...)
	output, log, ended := &bytes.Buffer{}, &bytes.Buffer{}, make(chan error, 1)
	cmd.Stdout, cmd.Stderr = output, output
	go func() { ended <- cmd.Run() }()
	var ran []string
	for {
		select {
		case err := <-ended:
			if err != nil {
				err = fmt.Errorf("cannot run %s: %w: %s\nThe Jobs wrote: %s", cmd, err, output, log)
			}
			return strings.Join(ran, " "), err
		case <-time.After(100 * time.Millisecond):
		}
		jobs, err := s.jobs().List(t.Context(), metav1.ListOptions{})
		if err != nil {
			t.Fatal(err)
		}
		for _, item := range jobs.Items {
			var job batchv1.Job
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(item.Object, &job); err != nil {
				t.Fatal(err)
			}
			if job.Status.StartTime == nil {
				ran = append(ran, s.runJob(t, job, log))
			}
		}
	}
}

// runJob with its arguments and its ServiceAccount, and return its event.
func (s *server) runJob(t *testing.T, job batchv1.Job, log *bytes.Buffer) string {
	t.Helper()
	s.reportHealthy(t)
	pod, flags := job.Spec.Template.Spec, map[string]string{}
	for _, argument := range pod.Containers[0].Args {
		name, value, _ := strings.Cut(argument, "=")
		flags[name] = value
	}
	config := rest.CopyConfig(s.config)
	config.Impersonate.UserName = "system:serviceaccount:" + job.Namespace + ":" + pod.ServiceAccountName
	client, err := cluster.New(config)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	now := time.Now().UTC().Format(time.RFC3339)
	// Newer API servers need another condition before the last one, and older ones may refuse it.
	first, last, more := "SuccessCriteriaMet", "Complete", `"completionTime": "`+now+`", `
	if err := setup.RunHook(ctx, client, flags["--hook-event"], flags["--hook-values"], log); err != nil {
		fmt.Fprintln(log, err)
		first, last, more = "FailureTarget", "Failed", ""
	}
	for _, before := range []string{`{"type": "` + first + `", "status": "True"}, `, ""} {
		status := fmt.Appendf(nil, `{"status": {%s"startTime": %q, "conditions": [%s{"type": %q, "status": "True"}]}}`, more, now, before, last)
		if _, err = s.jobs().Patch(t.Context(), job.Name, types.MergePatchType, status, metav1.PatchOptions{}, "status"); err == nil {
			return flags["--hook-event"]
		}
	}
	t.Fatalf("cannot end Job %s: %v", job.Name, err)
	return ""
}
