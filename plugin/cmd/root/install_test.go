package root_test

import (
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/internal/exit"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/test/support/fakeapi"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

func TestInstallTakesInputOfLint(t *testing.T) {
	const images = "images: {allowed: [docker.io/chromadb/*]}"
	const values = "claims: true\nversion: v1\nregistry: example.com/a\npullSecrets: [one]\ncrossplaneNamespace: x\n" +
		"aggregateRoles: true\nskipProvider: true\nkeepDefault: true\nopenshift: true\nopenshiftProvider: true\nhooks: {}\ninput: {" + images + "}"
	const flags = "--claims --registry example.com/a --crossplane-namespace x --skip-provider --keep-default " +
		"--openshift --openshift-provider --aggregate-roles "
	install := func(input, flags string) fixture.Result {
		return fixture.Run(t, nil, input, strings.Fields("install --input - "+flags)...)
	}
	manifest := filepath.Join(fileTree{"a.yaml": chromaNamed("a", "")}.write(t), "a.yaml")
	for name, tc := range map[string]struct {
		input, flags string
		// sameAs are the flags that give the same output with only the settings.
		sameAs string
		code   exit.Code
	}{
		"Values":      {input: values, sameAs: flags + "--version v1 --pull-secret one"},
		"FlagsWin":    {input: values, flags: "--version v2 --pull-secret two", sameAs: flags + "--version v2 --pull-secret two"},
		"Output":      {input: install(images, "").Out},
		"BadSetting":  {input: "input: {agent: {mode: Maybe}}", code: exit.Usage},
		"Placeholder": {input: "registry: none://\ninput: {" + images + "}", flags: "--registry a.b/c", sameAs: "--registry a.b/c"},
		"WrongLevel":  {input: "openshift: true\n" + images, code: exit.Usage},
		"Composition": {input: "kind: Composition", code: exit.Usage},
	} {
		t.Run(name, func(t *testing.T) {
			got, linted := install(tc.input, tc.flags), fixture.Run(t, nil, tc.input, "lint", manifest, "--input", "-")
			if got.Code != tc.code || linted.Code != tc.code {
				t.Fatalf("want exit code %d twice, got:\n%s\n%s", tc.code, got, linted)
			}
			if diff := cmp.Diff(install(images, tc.sameAs).Out, got.Out); tc.code == exit.Fine && diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestInstallPrints(t *testing.T) {
	cases := map[string]struct {
		reason string
		args   []string
		stdin  string
		code   exit.Code
		want   []string
		not    string
		// whole output in a golden file.
		whole bool
	}{
		"NoVersion": {
			reason: "Without a version, the command prints what a package cannot contain.",
			want:   []string{"kind: ClusterRole", "kind: ValidatingAdmissionPolicy", "kind: ClusterProviderConfig", "memberlists.chroma.cluster"},
			not:    "pkg.crossplane.io/v1\n",
		},
		"Package": {
			reason: "With a version the package is among it.",
			args:   []string{"--version", "v0.1.0"}, whole: true, want: []string{"package: ghcr.io/function-chroma/configuration-chroma:v0.1.0"},
		},
		"Function": {
			reason: "Crossplane does not upgrade the function with the Configuration.",
			args:   []string{"--version", "v0.1.0"}, want: []string{
				"name: function-chroma-function-chroma\n", "package: ghcr.io/function-chroma/function-chroma:v0.1.0",
			},
		},
		"Secret": {
			reason: "Crossplane needs the Secret of a private registry.",
			args:   []string{"--version", "v0.1.0", "--pull-secret", "registry"}, want: []string{`packagePullSecrets: [{"name":"registry"}]`},
		},
		"Input": {
			reason: "Settings need no copy of a Composition.",
			args:   []string{"--input", "-"}, stdin: "agent: {pullSecrets: [registry]}", want: []string{`value: "{\"agent\":{\"pullSecrets\":[\"registry\"]}}"`},
		},
		"BadInput": {
			reason: "The function would not start.",
			args:   []string{"--input", "-"}, stdin: "agent: {mode: Maybe}", code: exit.Usage, want: []string{"agent.mode: Unsupported value"}, not: "kind:",
		},
		"TwoDocuments": {
			reason: "The second one would be lost.",
			args:   []string{"--input", "-"}, stdin: "agent: {}\n---\nimages: {}", code: exit.Usage, want: []string{"several YAML documents"},
		},
		"AgentAboveLimit": {
			reason: "The API server would refuse each Pod with the agent.",
			args:   []string{"--input", "-"}, stdin: "agent: {resources: {requests: {memory: 1Gi}, limits: {memory: 64Mi}}}",
			code: exit.Usage, want: []string{"agent.resources.requests.memory is 1Gi"},
		},
		"DefaultNotAllowed": {
			reason: "No Chroma without an image would start.",
			args:   []string{"--input", "-"}, stdin: "images: {default: example.org/chroma:1.5.9}",
			code: exit.Usage, want: []string{"ImageNotAllowed", "images.allowed"},
		},
		"PasswordInImage": {
			reason: "No output has a secret.", args: []string{"--input", "-"}, stdin: "images: {default: 'https://u:SECRET@example.org/chroma:1.5.9'}",
			code: exit.Usage, want: []string{"images.default is no image"}, not: "SECRET",
		},
		"PasswordInRegistry": {
			reason: "No output has a secret.", args: []string{"--registry", "u:SECRET@example.org/team"}, code: exit.Usage, want: []string{"pull secret"}, not: "SECRET",
		},
		"PasswordAsSecret": {
			reason: "No output has a secret.",
			args:   []string{"--pull-secret", "user:SECRET"}, code: exit.Usage, want: []string{"pull secret 1 is not the name"}, not: "SECRET",
		},
		"NoInput": {
			reason: "The error names the file.", args: []string{"--input", "missing.yaml"}, code: exit.Usage, want: []string{"cannot read --input missing.yaml"},
		},
		"Claims": {
			reason: "Clusters with claims have a package of their own.",
			args:   []string{"--version", "v0.1.0", "--claims"}, want: []string{"configuration-chroma-claims:v0.1.0"},
		},
		"Namespace": {
			reason: "Crossplane can run elsewhere.",
			args:   []string{"--crossplane-namespace", "platform"}, want: []string{"namespace: platform"}, not: "crossplane-system",
		},
		"Registry": {
			reason: "Packages can come from a mirror.", args: []string{"--registry", "registry.example.org/mirror", "--version", "v0.1.0"},
			want: []string{"registry.example.org/mirror/configuration-chroma:v0.1.0"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, nil, tc.stdin, append([]string{"install"}, tc.args...)...)
			for _, want := range tc.want {
				if got.Code != tc.code || !strings.Contains(got.Out+got.Err, want) {
					t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, want, got)
				}
			}
			if tc.whole {
				golden.Compare(t, t.Name()+".txt", fixture.Transcript(tc.reason, got, nil, append([]string{"install"}, tc.args...)...))
			}
			if tc.not != "" && strings.Contains(got.Out+got.Err, tc.not) {
				t.Errorf("\n%s\n%q is not wanted in:\n%s", tc.reason, tc.not, got)
			}
		})
	}
}

func TestInstallApplies(t *testing.T) {
	apply := []string{"install", "--apply", "--version", "v0.1.0"}
	cases := map[string]struct {
		reason string
		args   []string
		code   exit.Code
		want   string
		fault  fixture.Fault
		// writes that reach the API server without a dry run.
		writes bool
	}{
		"Yes": {
			reason: "--yes applies all objects. Cluster-scoped objects are printed without a namespace.",
			args:   append(apply, "--yes"), want: "clusterrole function-chroma:crossplane applied", writes: true,
		},
		"NotAsked": {
			reason: "Permissions and policies affect the whole cluster, so the user has to confirm them.",
			args:   apply, code: exit.Usage, want: "validatingadmissionpolicy chroma-retain",
		},
		"NoKind": {
			reason: "The command reports refused objects, and applies the others.", args: append(apply, "--yes"),
			fault: fixture.Forbid("/clusterproviderconfigs"), code: exit.Error, want: "cannot apply ClusterProviderConfig",
		},
		"Refused": {
			reason: "The function needs the ClusterProviderConfig, also if another object is refused.", args: append(apply, "--yes"),
			fault: fixture.Forbid("/networkpolicies"), code: exit.Error, want: "cannot apply NetworkPolicy", writes: true,
		},
		"Client": {reason: "A dry run of the client asks nothing and writes nothing.", args: append(apply, "--dry-run", "client"), want: "would be applied"},
		"Server": {reason: "A server-side dry run changes nothing.", args: append(apply, "--dry-run", "server"), want: "applied (server dry run)"},
		"NoApply": {
			reason: "A dry run of printing is a mistake that is told.",
			args:   []string{"install", "--dry-run", "server"}, code: exit.Usage, want: "--dry-run needs --apply",
		},
	}
	printed := map[string]bool{}
	for text := range strings.SplitSeq(fixture.Run(t, nil, "", "install", "--version", "v0.1.0").Out, "---\n") {
		printed[bodyOf(t, text)] = true
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, healthyPackages("v0.1.0")...)
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", tc.args...)
			if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
			writes := server.Writes()
			last := ""
			for i, write := range writes {
				if !printed[bodyOf(t, write.Body)] {
					t.Errorf("\n%s\nwhat is applied is not what is printed: %v", tc.reason, write)
				}
				writes[i].Body = "as printed"
				if write.Dry() {
					continue
				}
				if !strings.Contains(write.Query, "fieldManager=kubectl-chroma") {
					t.Errorf("a write that is not the plugin's own: %v", write)
				}
				last = write.Path
			}
			golden.Compare(t, t.Name()+".txt", fixture.Transcript(tc.reason, got, writes, tc.args...))
			// The provider's configuration comes last, since its kind comes with the package.
			if tc.writes != strings.Contains(last, "clusterproviderconfigs") {
				t.Errorf("\n%s\nthe last write is %q", tc.reason, last)
			}
		})
	}
}

// healthyPackages of an installation.
func healthyPackages(version string) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for _, each := range [][3]string{
		{"Function", "function-chroma-function-chroma", "ghcr.io/function-chroma/function-chroma:" + version},
		{"Configuration", "configuration-chroma", "ghcr.io/function-chroma/configuration-chroma:" + version},
		{"Provider", "kubernetes", "registry.example.org/provider-kubernetes:v1.3.1"},
	} {
		out = append(out, &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "pkg.crossplane.io/v1", "kind": each[0], "metadata": map[string]any{"name": each[1]}, "spec": map[string]any{"package": each[2]},
			"status": map[string]any{"currentIdentifier": each[2], "conditions": []any{
				map[string]any{"type": "Installed", "status": "True"}, map[string]any{"type": "Healthy", "status": "True"},
			}},
		}})
	}
	return out
}

func TestInstallWaits(t *testing.T) {
	// unknown is a kind that the API server does not serve for some requests.
	unknown := func(resource string, requests int) fixture.Fault {
		return func(w http.ResponseWriter, r *http.Request) bool {
			if !strings.Contains(r.URL.Path, "/"+resource) || requests == 0 {
				return false
			}
			requests--
			fakeapi.Fail(w, apierrors.NewNotFound(schema.GroupResource{}, ""))
			return true
		}
	}
	healthy, unpulled := healthyPackages("v0.1.0"), healthyPackages("v0.1.0")
	unpulled[0].Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Installed", "status": "False", "message": "UNAUTHORIZED"}}}
	cases := map[string]struct {
		reason   string
		packages []*unstructured.Unstructured
		fault    fixture.Fault
		args     []string
		code     exit.Code
		want     string
	}{
		"NewKind": {
			"One run is enough, although the provider defines the last kind.", healthy, unknown("clusterproviderconfigs", 5), nil,
			exit.Fine, "waiting for the kind ClusterProviderConfig\n0s      function-chroma v0.1.0 is ready",
		},
		"NoObjects": {"Without Objects, no Chroma gets a PVC.", healthy, unknown("objects", -1), nil, exit.TimedOut, "timed out waiting for the kind Object"},
		"Upgrade": {
			"The previous version is healthy.", healthyPackages("v0.0.1"), nil, nil, exit.TimedOut,
			"timed out waiting for Function function-chroma-function-chroma, Configuration",
		},
		"NoPull": {
			"Crossplane knows the cause.", unpulled, nil, nil, exit.TimedOut, "timed out waiting for Function function-chroma-function-chroma (UNAUTHORIZED)",
		},
		"NoProvider": {"The provider writes the PVCs.", healthy[:2], nil, nil, exit.TimedOut, "timed out waiting for provider-kubernetes"},
		"NoWait":     {"A script can wait itself.", nil, unknown("clusterproviderconfigs", -1), []string{"--wait=false"}, exit.Error, "Run the command again"},
		"DryRun": {
			"A dry run installs no provider.", nil, unknown("clusterproviderconfigs", -1), []string{"--dry-run=server"},
			exit.Fine, "would be applied when provider-kubernetes runs",
		},
		"NoCrossplane": {"To wait would not help.", nil, unknown("pkg.crossplane.io", -1), nil, exit.Error, "needs Crossplane 2.3"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, slices.Clone(tc.packages)...)
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", append([]string{"install", "--apply", "--yes", "--version", "v0.1.0", "--timeout=5s"}, tc.args...)...)
			if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
		})
	}
}

func TestInstallKeepsSettings(t *testing.T) {
	const images, packages = "images: {allowed: [registry.example.org/chroma]}", "--version=v0.1.0 --wait=false "
	cases := map[string]struct {
		reason, input, before, now string
		helm                       bool
		refusal                    string
	}{
		"NoSettings":      {reason: "Nothing can be lost."},
		"Forgotten":       {reason: "Other images would be allowed.", input: images, before: "--input=-", refusal: "has settings for images"},
		"Removed":         {reason: "An empty file removes the settings.", input: images, before: "--input=-", now: "--input=-"},
		"OpenShift":       {reason: "The flag repeats its setting.", before: "--openshift", now: "--openshift"},
		"OpenShiftForgot": {reason: "OpenShift would refuse the next Pod.", before: "--openshift", refusal: "has settings for security"},
		"Claims":          {reason: "The flag is repeated.", before: packages + "--claims", now: packages + "--claims"},
		"ClaimsForgot":    {reason: "Two Configurations would define Chroma.", before: packages + "--claims", now: packages, refusal: "Repeat its --claims"},
		"ClaimsAdded":     {reason: "Two Configurations would define Chroma.", before: packages, now: packages + "--claims", refusal: "Omit --claims"},
		"Roles":           {reason: "The flag is repeated.", before: "--aggregate-roles", now: "--aggregate-roles"},
		"RolesForgot":     {reason: "The teams would lose their Chromas.", before: "--aggregate-roles", refusal: "Repeat --aggregate-roles"},
		"RolesRemoved":    {reason: "The user has chosen.", before: "--aggregate-roles", now: "--aggregate-roles=false"},
		"Helm":            {reason: "The values of the release would be lost.", helm: true, refusal: "Use helm upgrade"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t)
			fixture.Run(t, server, tc.input, strings.Fields("install --apply --yes "+tc.before)...)
			if tc.helm {
				server.Edit("DeploymentRuntimeConfig", manifests.Name, func(config *unstructured.Unstructured) {
					config.SetAnnotations(map[string]string{"meta.helm.sh/release-name": "chroma"})
				})
			}
			writes := len(server.Writes())
			got := fixture.Run(t, server, "", strings.Fields("install --apply --yes "+tc.now)...)
			refused := got.Code == exit.Refused && len(server.Writes()) == writes
			if refused != (tc.refusal != "") || !refused && got.Code != exit.Fine || !strings.Contains(got.Err, tc.refusal) {
				t.Errorf("\n%s\nwant the refusal %q, got:\n%s", tc.reason, tc.refusal, got)
			}
		})
	}
}

// TestPluginKnowsInputOfInstallation asks about an image that only the settings of the installation allow.
func TestPluginKnowsInputOfInstallation(t *testing.T) {
	const input = "images: {allowed: [registry.example.org/chroma, docker.io/chromadb/chroma], products: {registry.example.org/chroma: chroma}}"
	for stdin, want := range map[string]exit.Code{"{}": exit.Refused, input: exit.Fine} {
		printed, err := manifests.Objects([]byte(fixture.Run(t, nil, stdin, "install", "--version", "v0.1.0", "--input", "-").Out))
		if err != nil {
			t.Fatal(err)
		}
		isFunction := func(object *unstructured.Unstructured) bool { return object.GetKind() == "Function" }
		installed, objects := printed[slices.IndexFunc(printed, isFunction)], fixture.Load(t, "ready")
		server := fixture.Serve(t, objects...)
		server.Edit("Function", objects[slices.IndexFunc(objects, isFunction)].GetName(), func(function *unstructured.Unstructured) {
			function.SetAnnotations(installed.GetAnnotations())
			function.Object["spec"].(map[string]any)["runtimeConfigRef"] = installed.Object["spec"].(map[string]any)["runtimeConfigRef"]
		})
		got := fixture.Run(t, server, "", "upgrade", "check", "demo", "-n", "default", "--image", "registry.example.org/chroma:1.5.9")
		if got.Code != want || strings.Contains(got.Out+got.Err, "does not read") {
			t.Errorf("%s: want exit code %d without a note, got:\n%s", stdin, want, got)
		}
	}
}

// bodyOf a write or of a manifest, however it is encoded.
func bodyOf(t *testing.T, text string) string {
	t.Helper()
	body, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}
