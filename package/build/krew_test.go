package main

import (
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// plugin is the manifest that Krew reads (krew.googlecontainertools.github.com/v1alpha2), with all its fields.
type plugin struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Metadata   struct {
		Name string `json:"name"`
	} `json:"metadata"`
	Spec struct {
		Version          string `json:"version"`
		Homepage         string `json:"homepage"`
		ShortDescription string `json:"shortDescription"`
		Description      string `json:"description"`
		Caveats          string `json:"caveats"`
		Platforms        []struct {
			Selector metav1.LabelSelector        `json:"selector"`
			URI      string                      `json:"uri"`
			SHA256   string                      `json:"sha256"`
			Bin      string                      `json:"bin"`
			Files    []struct{ From, To string } `json:"files"`
		} `json:"platforms"`
	} `json:"spec"`
}

func TestKrewReadsManifest(t *testing.T) {
	content, err := os.ReadFile("../krew.yaml")
	if err != nil {
		t.Fatal(err)
	}
	makefile, err := os.ReadFile("../release.mk")
	if err != nil {
		t.Fatal(err)
	}
	var manifest plugin
	if err := yaml.UnmarshalStrict(content, &manifest); err != nil {
		t.Fatalf("Krew refuses unknown fields: %v", err)
	}
	spec := manifest.Spec
	if manifest.APIVersion != "krew.googlecontainertools.github.com/v1alpha2" || manifest.Kind != "Plugin" || manifest.Metadata.Name != "chroma" {
		t.Errorf("not the plugin chroma: %+v", manifest)
	}
	// Krew's naming guide: one line, without words that apply to every plugin.
	const line = 50
	if spec.Homepage == "" || spec.Description == "" || len(spec.ShortDescription) > line || strings.Contains(spec.ShortDescription, "kubectl") {
		t.Errorf("descriptions: %+v", spec)
	}
	for _, p := range spec.Platforms {
		platform := p.Selector.MatchLabels["os"] + "_" + p.Selector.MatchLabels["arch"]
		if !strings.Contains(string(makefile), " "+platform) {
			t.Errorf("release.mk does not build for %s", platform)
		}
		if p.SHA256 != "SHA256_"+platform || !strings.HasSuffix(p.URI, "/VERSION/kubectl-chroma_"+platform+".tar.gz") || p.Bin == "" {
			t.Errorf("%s: %+v", platform, p)
		}
	}
}
