package chart_test

import (
	"encoding/json"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
)

// TestConfigFiles reads the files of every version as Chroma does. Without quotes, the namespace and the bucket would be numbers.
func TestConfigFiles(t *testing.T) {
	for _, version := range known() {
		files := 0
		for _, object := range version.Objects(chart.Values{Namespace: "1234", S3: chart.S3{Bucket: "1e3"}}) {
			text, err := json.Marshal(object.Manifest)
			if err != nil || strings.Contains(string(text), "${") {
				t.Errorf("%s %s has a placeholder that is not known: %v", version.Commit, object.Role, err)
			}
			configMap, ok := object.Manifest.(*applycorev1.ConfigMapApplyConfiguration)
			if !ok {
				continue
			}
			files++
			config := configMap.Data["config.yaml"]
			var content map[string]any
			if err := yaml.Unmarshal([]byte(config), &content); err != nil {
				t.Errorf("%s %s: %v", version.Commit, object.Component, err)
			}
			exact := []string{`kube_namespace: "1234"`, `bucket: "1e3"`}
			if object.Component == chart.Frontend {
				exact = []string{`kube_namespace: "1234"`, "max: 18446744073709551615\n"}
			}
			for _, want := range exact {
				if !strings.Contains(config, want) {
					t.Errorf("%s %s has no %s", version.Commit, object.Component, want)
				}
			}
		}
		if files != len(version.Components)-1 {
			t.Errorf("%s: all components but the sysdb have a config file, got %d", version.Commit, files)
		}
	}
}

// TestValuesAreNoPlaceholders: a value that looks like a placeholder, or that would end a string, is a value.
func TestValuesAreNoPlaceholders(t *testing.T) {
	text := `${namespace}", "a": "`
	for _, object := range known()[0].Objects(chart.Values{Name: text, Namespace: "vectors"}) {
		encoded, err := json.Marshal(object.Manifest)
		if err != nil {
			t.Fatal(err)
		}
		var manifest struct {
			Metadata struct{ Labels map[string]string }
		}
		if err := json.Unmarshal(encoded, &manifest); err != nil || manifest.Metadata.Labels["chroma.chromadotnet.org/chroma"] != text {
			t.Fatalf("%s: want the name as it is, got: %v %v", object.Role, manifest, err)
		}
	}
}
