//go:build tools

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log"
	"maps"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/google/go-containerregistry/pkg/registry"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// helm runs the program that the variable HELM names. `make package-test` sets it.
func helm(t *testing.T, stdin string, arguments ...string) ([]byte, error) {
	t.Helper()
	program := os.Getenv("HELM")
	if program == "" {
		skip.CannotRunf(t, "HELM is not set to Helm: run make package-test")
	}
	cmd, said := exec.CommandContext(t.Context(), program, arguments...), &bytes.Buffer{}
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), said
	output, err := cmd.Output()
	if err != nil {
		return nil, errors.Join(err, errors.New(said.String()))
	}
	return output, nil
}

func TestChartCanBePulled(t *testing.T) {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	cases := map[string]struct {
		release Release
		path    string
	}{
		"Usual":     {release(t, strings.TrimPrefix(server.URL, "http://")+"/team/function-chroma"), "charts/function-chroma"},
		"DockerHub": {onLocalHub(t), "function-chroma-chart"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r, pulled := tc.release, t.TempDir()
			r.Output = t.TempDir()
			must(t, errors.Join(r.buildChart(), r.pushChart(t.Context())))
			chart := []string{"oci://" + r.Registry + "/" + tc.path, "--version", r.Version, "--plain-http"}
			_, err := helm(t, "", slices.Concat([]string{"pull", "--destination", pulled}, chart)...)
			must(t, err)
			if !bytes.Equal(yamlIn(t, r.Output)[filepath.Base(r.chartArchive())], yamlIn(t, pulled)[filepath.Base(tc.path)+"-v1.2.3.tgz"]) {
				t.Error("Helm has pulled other bytes")
			}
			// Helm must accept a repository with another name than the chart.
			_, err = helm(t, "", slices.Concat([]string{"template", "function-chroma"}, chart)...)
			must(t, err)
		})
	}
}

// template of the chart with some values, as Argo CD renders it: without a cluster. The objects are by kind and name.
func template(t *testing.T, values string, flags ...string) (map[string]*unstructured.Unstructured, error) {
	t.Helper()
	r := release(t, cluster.DefaultRegistry+"/function-chroma")
	r.Output = t.TempDir()
	if err := r.buildChart(); err != nil {
		t.Fatal(err)
	}
	text, err := helm(t, values,
		append([]string{"template", "chroma", r.chartArchive(), "--namespace", "release", "--include-crds", "--values", "-"}, flags...)...)
	if err != nil {
		return nil, err
	}
	for document := range bytes.SplitSeq(text, []byte("\n---\n")) { // Helm accepts a key twice, but Flux does not.
		if _, err := yaml.YAMLToJSONStrict(document); err != nil {
			t.Error(err)
		}
	}
	return byName(t, text), nil
}

func byName(t *testing.T, manifests []byte) map[string]*unstructured.Unstructured {
	t.Helper()
	objects, err := cluster.Objects(manifests)
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]*unstructured.Unstructured{}
	for _, object := range objects {
		out[object.GetKind()+" "+object.GetName()] = object
	}
	return out
}

func render(t *testing.T, with cluster.Parameters) cluster.Manifests {
	t.Helper()
	manifests, err := cluster.Render(with)
	if err != nil {
		t.Fatal(err)
	}
	return manifests
}

// TestChartEqualsPlugin also shows that the first sync completes: the chart has only the kinds of Kubernetes and Crossplane.
func TestChartEqualsPlugin(t *testing.T) {
	for name, values := range map[string]string{
		"Usual":     "{}",
		"Private":   "{registry: 'registry.example.org:5000/a.b/c_d', pullSecrets: [one, two], input: {agent: {pullSecrets: [one]}}}",
		"OnlyHost":  "{registry: registry.example.org, claims: true, skipProvider: true, aggregateRoles: true, crossplaneNamespace: '123'}",
		"OpenShift": "{openshift: true, openshiftProvider: true, providerRepository: registry.example.org/provider, input: {security: {assignment: Function}}}",
		"Earlier":   "{keepDefault: true, input: {security: {runAsUser: 1000660000}, agent: {resources: {limits: {cpu: 1, memory: 1Gi}}}}}",
		"Text":      `{input: {vald: {providerConfigName: "$(HOME) $$ {{ .Values }} \"ä\" <a>\n---\n'${version}\\", defaultTemplate: {spec: {any: [1.5, true]}}}}}`,
	} {
		t.Run(name, func(t *testing.T) {
			with := cluster.Parameters{Version: "v1.2.3"}
			if err := yaml.UnmarshalStrict([]byte(values), &with); err != nil {
				t.Fatal(err)
			}
			manifests := render(t, with)
			got, err := template(t, values)
			if err != nil {
				t.Fatal(err)
			}
			for _, job := range []string{"Job function-chroma-install", "Job function-chroma-delete"} {
				if diff := cmp.Diff(manifests, render(t, parametersOf(t, got[job]))); diff != "" {
					t.Errorf("%s has other manifests: -plugin, +hook:\n%s", job, diff)
				}
			}
			maps.DeleteFunc(got, func(_ string, object *unstructured.Unstructured) bool {
				return object.GetAnnotations()["helm.sh/hook"] != ""
			})
			want := byName(t, manifests.Before)
			// Flux and Argo CD would overwrite another application's definition, also from crds/.
			delete(want, "CustomResourceDefinition memberlists.chroma.cluster")
			for _, object := range want { // No removal of the release deletes an object.
				annotations := map[string]string{"helm.sh/resource-policy": "keep", "argocd.argoproj.io/sync-options": "Prune=false,Delete=false"}
				maps.Copy(annotations, object.GetAnnotations())
				object.SetAnnotations(annotations)
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("-plugin, +chart:\n%s", diff)
			}
		})
	}
}

// parametersOf the Job of a hook.
func parametersOf(t *testing.T, job *unstructured.Unstructured) cluster.Parameters {
	t.Helper()
	containers, _, _ := unstructured.NestedSlice(job.Object, "spec", "template", "spec", "containers")
	arguments, _, _ := unstructured.NestedStringSlice(containers[0].(map[string]any), "args")
	var out cluster.Parameters
	if err := json.Unmarshal([]byte(strings.TrimPrefix(arguments[len(arguments)-1], "--hook-values=")), &out); err != nil {
		t.Fatal(err)
	}
	return out
}

func TestChartRefusesValues(t *testing.T) {
	for values, want := range map[string]string{
		"pullSecret: [registry]":                             "'pullSecret' not allowed",
		"pullSecrets: [{name: registry}]":                    "/pullSecrets/0",
		"registry: https://example.org":                      "/registry",
		"claims: 'false'":                                    "/claims",
		"hooks: {timeout: 4}":                                "/hooks/timeout",
		"input: {agent: {pullSecret: [a]}}":                  "'pullSecret' not allowed",
		"input: {pvcs: {accessMode: ReadWriteMany}}":         "ReadWriteOncePod",
		"{openshift: true, input: {security: {fsGroup: 1}}}": "remove runAsUser, runAsGroup and fsGroup",
	} {
		if _, err := template(t, values); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want an error with %q, got %v", values, want, err)
		}
	}
}

func TestChartNeedsKubernetesOfDocs(t *testing.T) {
	for version, want := range map[string]bool{"v1.29.15": false, "v1.30.0": true, "v1.30.3-gke.100": true, "v1.30.0-eks-036c24b": true, "v1.35.4+k3s1": true} {
		_, err := template(t, "{}", "--kube-version", version)
		if want && err != nil || !want && (err == nil || !strings.Contains(err.Error(), "kubeVersion")) {
			t.Errorf("%s: want that Helm accepts it: %t, got %v", version, want, err)
		}
	}
}

func TestChartHasMonitoringOfExamples(t *testing.T) {
	got, err := template(t, "{crossplaneNamespace: platform, monitoring: {enabled: true, labels: {release: prometheus}}}")
	if err != nil {
		t.Fatal(err)
	}
	read := func(file string) string { return readRoot(t, filepath.Join("examples", "monitoring", file)) }
	want := byName(t, []byte(strings.ReplaceAll(read("podmonitors.yaml")+"---\n"+read("alerts.yaml"), "crossplane-system", "platform")))
	for _, object := range want {
		object.SetNamespace("release")
		object.SetLabels(map[string]string{"release": "prometheus"})
	}
	dashboard, _, _ := unstructured.NestedString(got["ConfigMap function-chroma-dashboard"].Object, "data", "function-chroma.json")
	if diff := cmp.Diff(read("dashboard.json"), dashboard); diff != "" {
		t.Errorf("dashboard: -example, +chart:\n%s", diff)
	}
	others := cmpopts.IgnoreMapEntries(func(name string, _ *unstructured.Unstructured) bool {
		return !slices.Contains([]string{"PodMonitor", "PrometheusRule"}, strings.Fields(name)[0])
	})
	if diff := cmp.Diff(want, got, others); diff != "" {
		t.Errorf("-examples, +chart:\n%s", diff)
	}
}
