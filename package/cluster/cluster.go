package cluster

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"io"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
)

//go:embed *.yaml
var files embed.FS

// Name is the value of the label app.kubernetes.io/name, and the name of the function's DeploymentRuntimeConfig.
const Name = "function-chroma"

// OldestKubernetes is the first version that has admission policies.
const OldestKubernetes = "1.30"

// AnnotationInput on the Function has the settings of the installation. Users of the plugin may read a Function, but not its environment.
const AnnotationInput = "chroma.fn.crossplane.io/input"

// The ClusterRoles for users that the plugin names.
const (
	// EditRole operates Chromas.
	EditRole = "function-chroma:edit"
	// ClusterViewRole reads what the plugin needs outside a namespace.
	ClusterViewRole = "function-chroma:cluster-view"
)

// A File of manifests.
type File string

// The files that not every installation applies, or that it applies in a special way.
const (
	MemberList     File = "memberlist.yaml"
	OpenShift      File = "openshift.yaml"
	Packages       File = "packages.yaml"
	Earlier        File = "earlier.yaml"
	ProviderConfig File = "providerconfig.yaml"
)

// Files in the order in which to apply them.
func Files() []File {
	return []File{
		"pruning.yaml", MemberList, "clusterrole.yaml", "users.yaml", "admission.yaml", "provider.yaml", "runtime.yaml", "networkpolicy.yaml",
		OpenShift, Packages, Earlier, ProviderConfig,
	}
}

// Blanks are the texts that differ between installations: values for the plugin, and expressions for the chart.
type Blanks struct {
	// Namespace as a part of a text, and NamespaceValue as a whole YAML value.
	Namespace, NamespaceValue string
	// Registry, Version and Configuration are parts of addresses.
	Registry, Version, Configuration string
	// AggregateRoles is true or false.
	AggregateRoles string
	// These are whole YAML values.
	Function, Input, ProviderRepository string
	// These replace a whole line, which begins with PullSecretsField or SkipProviderField. Without a value they are empty, because an
	// empty field would overwrite what an administrator has set.
	PullSecrets, SkipProvider string
}

// The beginnings of the optional lines.
const (
	PullSecretsField  = "\n  packagePullSecrets: "
	SkipProviderField = "\n  skipDependencyResolution: "
)

// Fill the blanks of a file. The usual namespace is a blank too, so that files without other blanks can be applied as they are.
func (f File) Fill(with Blanks) (string, error) {
	text, err := files.ReadFile(string(f))
	if err != nil {
		return "", fmt.Errorf("cannot read the manifests: %w", err)
	}
	return strings.NewReplacer(
		"namespace: "+DefaultNamespace, "namespace: "+with.NamespaceValue, DefaultNamespace, with.Namespace,
		"${registry}", with.Registry, "${version}", with.Version, "${configuration}", with.Configuration, "${function}", with.Function,
		"${input}", with.Input, "${providerRepository}", with.ProviderRepository, "${aggregateRoles}", with.AggregateRoles,
		PullSecretsField+"${pullSecrets}", with.PullSecrets, SkipProviderField+"${skipProvider}", with.SkipProvider,
	).Replace(string(text)), nil
}

// Manifests of an installation.
type Manifests struct {
	// Before can be applied to a cluster that has only Crossplane.
	Before []byte
	// After are applied when provider-kubernetes has defined their kinds.
	After []byte
}

// Render the manifests of an installation.
func Render(with Parameters) (Manifests, error) {
	blanks, err := with.blanks()
	if err != nil {
		return Manifests{}, err
	}
	omitted := map[File]bool{OpenShift: !with.OpenShiftProvider, Packages: with.Version == "", Earlier: !with.KeepDefault}
	var out Manifests
	for _, file := range Files() {
		text, err := file.Fill(blanks)
		switch {
		case err != nil:
			return Manifests{}, err
		case file == ProviderConfig:
			out.After = append(out.After, text...)
		case !omitted[file]:
			out.Before = append(out.Before, text...)
		}
	}
	return out, nil
}

// Objects in manifests.
func Objects(manifests []byte) ([]*unstructured.Unstructured, error) {
	var out []*unstructured.Unstructured
	for decoder := yaml.NewYAMLToJSONDecoder(bytes.NewReader(manifests)); ; {
		var object *unstructured.Unstructured
		switch err := decoder.Decode(&object); {
		case errors.Is(err, io.EOF):
			return out, nil
		case err != nil:
			return nil, fmt.Errorf("cannot read the manifests: %w", err)
		case object != nil:
			out = append(out, object)
		}
	}
}

// FunctionName is the name that Crossplane gives the function when it installs it as a dependency: the path in the registry as a DNS label
// (ToDNSLabel in crossplane-runtime, which would bring in all of cosign).
func FunctionName(repository string) string {
	_, path, _ := strings.Cut(repository, "/")
	return strings.NewReplacer("/", "-", ".", "-", "_", "").Replace(path)
}
