package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/package/setup"
)

// Expressions of the chart for the names of the packages.
const (
	functionExpression      = `{{ include "function-chroma.function" $ }}`
	configurationExpression = `{{ include "function-chroma.configuration" $ }}`
)

// These annotations keep an object when the release is removed. Helm decides by the manifests of the last upgrade, and Argo CD renders
// them without the cluster, so neither knows whether a Chroma exists. The hook post-delete knows, and removes the objects.
const (
	keepForArgoCD = "\n    argocd.argoproj.io/sync-options: Prune=false,Delete=false"
	keepForHelm   = "\n    helm.sh/resource-policy: keep"
)

// chartArchive is where the Helm chart lies.
func (r Release) chartArchive() string { return filepath.Join(r.Output, "function-chroma-chart.tgz") }

// chartMetadata is the content of Chart.yaml. JSON is YAML too.
func (r Release) chartMetadata() ([]byte, error) {
	return json.Marshal(map[string]string{
		"apiVersion": "v2", "name": cluster.Name, "version": r.Version, "appVersion": r.Version,
		// Without -0, Helm would refuse the versions of managed clusters, like v1.30.3-gke.100.
		"kubeVersion": ">=" + cluster.OldestKubernetes + ".0-0",
		"description": "Runs Chroma and Vald with Crossplane, and protects their data.", "home": "https://github.com/function-chroma/function-chroma",
	})
}

// buildChart as an archive without times, so that it stays the same.
func (r Release) buildChart() error {
	files, err := r.chartFiles()
	if err != nil {
		return fmt.Errorf("cannot generate the chart: %w", err)
	}
	content := &bytes.Buffer{}
	compressed := gzip.NewWriter(content)
	archive := tar.NewWriter(compressed)
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if err := addContent(archive, cluster.Name+"/"+path, 0o644, []byte(files[path])); err != nil {
			return err
		}
	}
	if err := errors.Join(archive.Close(), compressed.Close()); err != nil {
		return fmt.Errorf("cannot archive the chart: %w", err)
	}
	if err := os.MkdirAll(r.Output, 0o755); err != nil {
		return fmt.Errorf("cannot create the output folder: %w", err)
	}
	return os.WriteFile(r.chartArchive(), content.Bytes(), 0o644)
}

// chartFiles by their path in the chart: the manifests of package/cluster, the files of package/chart, and the monitoring.
func (r Release) chartFiles() (map[string]string, error) {
	files, templatesErr := manifestTemplates()
	deletions, deletionsErr := deletionRules()
	takeovers, takeoversErr := takeoverRules()
	metadata, metadataErr := r.chartMetadata()
	schema, schemaErr := r.valuesSchema()
	if err := errors.Join(templatesErr, deletionsErr, takeoversErr, metadataErr, schemaErr); err != nil {
		return nil, err
	}
	files["Chart.yaml"], files["values.schema.json"] = string(metadata), string(schema)
	blanks := strings.NewReplacer("${registry}", r.Registry, "${deletions}", deletions, "${takeovers}", takeovers,
		"${definitions}", strings.Join(setup.DefinitionNames(), ", "))
	for folder, paths := range map[string][]string{
		".":             {"LICENSE"},
		"examples":      {"monitoring/alerts.yaml", "monitoring/dashboard.json", "monitoring/podmonitors.yaml"},
		"package/chart": {"values.yaml", "templates/_helpers.tpl", "templates/hooks.yaml", "templates/monitoring.yaml", "templates/NOTES.txt"},
	} {
		for _, path := range paths {
			text, err := os.ReadFile(filepath.Join(r.Root, folder, path))
			if err != nil {
				return nil, err
			}
			files[path] = blanks.Replace(string(text))
		}
	}
	return files, nil
}

// manifestTemplates are the manifests with expressions in their blanks.
func manifestTemplates() (map[string]string, error) {
	blanks := cluster.Blanks{
		Namespace: "{{ .Values.crossplaneNamespace }}", NamespaceValue: "{{ quote .Values.crossplaneNamespace }}",
		Registry: "{{ .Values.registry }}", Version: "{{ .Chart.AppVersion }}", Configuration: configurationExpression, Function: functionExpression,
		Input: `{{ include "function-chroma.input" . }}`, ProviderRepository: "{{ .Values.providerRepository }}",
		AggregateRoles: "{{ if .Values.aggregateRoles }}true{{ else }}false{{ end }}",
		PullSecrets:    "{{ if .Values.pullSecrets }}" + cluster.PullSecretsField + `{{ include "function-chroma.pullSecrets" . }}{{ end }}`,
		SkipProvider:   "{{ if .Values.skipProvider }}" + cluster.SkipProviderField + "true{{ end }}",
	}
	out := map[string]string{}
	for _, file := range cluster.Files() {
		text, err := file.Fill(blanks)
		if err != nil {
			return nil, err
		}
		template := "templates/" + string(file)
		switch file {
		// The hook post-install creates these. Helm 4, Flux and Argo CD would overwrite another definition of MemberLists with one in crds/.
		case cluster.ProviderConfig, cluster.MemberList:
		case cluster.Earlier:
			out[template] = "{{- if .Values.keepDefault }}\n" + text + "{{- end }}\n"
		case cluster.OpenShift:
			out[template] = "{{- if .Values.openshiftProvider }}\n" + kept(text) + "{{- end }}\n"
		default:
			out[template] = kept(text)
		}
	}
	return out, nil
}

// kept manifests have the annotations that keep them.
func kept(manifests string) string {
	const metadata, annotations = "\nmetadata:", "\n  annotations:"
	documents := strings.Split(manifests, "\n---")
	for i, document := range documents {
		if !strings.Contains(document, annotations) {
			document = strings.Replace(document, metadata, metadata+annotations, 1)
		}
		for _, keep := range []string{keepForHelm, keepForArgoCD} {
			if !strings.Contains(document, keep) {
				document = strings.Replace(document, annotations, annotations+keep, 1)
			}
		}
		documents[i] = document
	}
	return strings.Join(documents, "\n---")
}

// deletionRules let the hook post-delete delete exactly the objects of the installation.
func deletionRules() (string, error) {
	installation, err := installationWith(cluster.Parameters{Version: "any"})
	return rulesFor(installation.Removable(), "get, delete"), err
}

// takeoverRules let the hook pre-install change the field managers of each object that the chart can have.
func takeoverRules() (string, error) {
	installation, err := installationWith(cluster.Parameters{Version: "any", OpenShiftProvider: true, KeepDefault: true})
	return rulesFor(installation.Adoptable(), "get, patch"), err
}

func installationWith(parameters cluster.Parameters) (setup.Installation, error) {
	manifests, err := cluster.Render(parameters)
	if err != nil {
		return setup.Installation{}, err
	}
	return setup.New(nil, manifests, nil)
}

// rulesFor a ClusterRole, one for each object.
func rulesFor(objects []*unstructured.Unstructured, verbs string) string {
	expressions := map[string]string{"Function": functionExpression, "Configuration": configurationExpression}
	var rules []string
	for _, object := range objects {
		resource, _ := meta.UnsafeGuessKindToResource(object.GroupVersionKind())
		name, varies := expressions[object.GetKind()]
		if !varies {
			name = object.GetName()
		}
		rules = append(rules, fmt.Sprintf("- {apiGroups: [%q], resources: [%s], resourceNames: ['%s'], verbs: [%s]}", resource.Group, resource.Resource, name, verbs))
	}
	return strings.Join(rules, "\n")
}

// valuesSchema with the schema of the Input.
func (r Release) valuesSchema() ([]byte, error) {
	text, schemaErr := os.ReadFile(filepath.Join(r.Root, "package/chart/schema.yaml"))
	definition, inputErr := os.ReadFile(filepath.Join(r.Root, "package/input/chroma.fn.crossplane.io_inputs.yaml"))
	var schema map[string]any
	var input struct {
		Spec struct {
			Versions []struct {
				Schema struct {
					Root map[string]any `json:"openAPIV3Schema"`
				} `json:"schema"`
			} `json:"versions"`
		} `json:"spec"`
	}
	text = bytes.ReplaceAll(text, []byte("${address}"), []byte(cluster.AddressPattern))
	if err := errors.Join(schemaErr, inputErr, yaml.Unmarshal(text, &schema), yaml.Unmarshal(definition, &input)); err != nil {
		return nil, fmt.Errorf("cannot read the schemas: %w", err)
	}
	properties, is := schema["properties"].(map[string]any)
	if !is || len(input.Spec.Versions) != 1 {
		return nil, errors.New("cannot read the schemas: want properties of the values, and one version of the Input")
	}
	properties["input"] = input.Spec.Versions[0].Schema.Root
	refuseUnknownFields(input.Spec.Versions[0].Schema.Root)
	return json.MarshalIndent(schema, "", "  ")
}

// refuseUnknownFields in a schema of Kubernetes, as the function does. JSON Schema would accept them.
func refuseUnknownFields(schema map[string]any) {
	properties, is := schema["properties"].(map[string]any)
	if !is {
		return
	}
	schema["additionalProperties"] = false
	for _, property := range properties {
		if below, is := property.(map[string]any); is {
			refuseUnknownFields(below)
		}
	}
}
