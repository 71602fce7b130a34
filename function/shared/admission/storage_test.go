package admission

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestLargestRequest(t *testing.T) {
	const ofClass = "fast.storageclass.storage.k8s.io/requests.storage"
	const limits = `limits: [{metadata: {name: l}, spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 30}}]}}]`
	quota := func(name string, hard int) string {
		return fmt.Sprintf(`quotas: [{metadata: {name: q}, status: {hard: {%s: %d}, used: {%[1]s: 40}}}]`, name, hard)
	}
	for text, want := range map[string]string{
		"":                            "0 ",
		limits:                        "30 LimitRange l",
		quota("requests.storage", 45): "15 ResourceQuota q",
		quota(ofClass, 45):            "15 ResourceQuota q",
		quota("slow"+ofClass, 45):     "0 ",
		limits + "," + quota("requests.storage", 100): "30 LimitRange l",
	} {
		var rules Rules
		var pvc corev1.PersistentVolumeClaim
		for text, into := range map[string]any{"{" + text + "}": &rules, `spec: {storageClassName: fast, resources: {requests: {storage: 10}}}`: &pvc} {
			if err := yaml.Unmarshal([]byte(text), into); err != nil {
				t.Fatal(err)
			}
		}
		bytes, rule := rules.LargestRequest(&pvc)
		if diff := cmp.Diff(want, fmt.Sprint(bytes, " ", rule)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", text, diff)
		}
	}
}
