package root_test

import (
	"net/http"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

func TestList(t *testing.T) {
	for _, state := range []string{"ready", "retained", "pvc-lost"} {
		t.Run(state, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, state)...)
			golden.Compare(t, "volume/"+state+".txt", fixture.Run(t, server, "", "volume", "list", "-A").String())
			golden.Compare(t, "volume/"+state+".unused.json", fixture.Run(t, server, "", "volume", "list", "-A", "--unused", "-o", "json").Out)
		})
	}
}

func TestAdopt(t *testing.T) {
	args := func(more ...string) []string { return append([]string{"volume", "adopt"}, more...) }
	cases := map[string]fixture.Change{
		"Retained": {Reason: "An unused PVC gets the labels of the new Chroma.", State: "retained", Args: args("demo-1", "--yes"), Writes: 1},
		"InUse":    {Reason: "A PVC in use is refused. The error lists what uses it.", State: "ready", Args: args("demo-1"), Code: exit.Refused},
		"OtherName": {
			Reason: "A PVC with another name must be cloned first.",
			State:  "retained", Args: args("backup"), Before: backup, Code: exit.Refused, Want: "uses only the PVC NAME-1",
		},
		"Absent": {Reason: "A missing PVC is an error.", State: "retained", Args: args("nobody-1"), Code: exit.Error},
		"Client": {Reason: "A client-side dry run prints the change.", State: "retained", Args: args("demo-1", "--dry-run", "client")},
		"Server": {Reason: "A server-side dry run does not suggest the next step.", State: "retained", Args: args("demo-1", "--dry-run", "server")},
		"Unread": {Reason: "Pods that cannot be read may use the PVC.", State: "retained", Args: args("demo-1"), Fault: fixture.Forbid("/pods"), Code: exit.Error},
		"Unwritten": {
			Reason: "The API server refuses the change.",
			State:  "retained", Args: args("demo-1", "--yes"), Fault: fixture.Writing(fixture.Forbid("/")), Code: exit.Error,
		},
		"Elsewhere": {
			Reason: "Without permission for other namespaces, the command prints a note.", State: "retained", Args: args("demo-1", "--yes"), Fault: elsewhere,
			Writes: 1,
		},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

// backup is a PVC whose name no Chroma uses.
func backup(s *fixture.Server) {
	pvc := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "PersistentVolumeClaim"}}
	pvc.SetNamespace("default")
	pvc.SetName("backup")
	s.Add(pvc)
}

// elsewhere is a fault for users with permissions in one namespace only.
func elsewhere(w http.ResponseWriter, r *http.Request) bool {
	return !strings.Contains(r.URL.Path, "/namespaces/") && fixture.Forbid("/objects")(w, r)
}

func TestAdoptRefusesUsedPVC(t *testing.T) {
	object := func(content map[string]any) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: content}
	}
	cases := map[string]struct {
		reason string
		add    *unstructured.Unstructured
		edit   func(*unstructured.Unstructured)
		want   string
	}{
		"Pod": {reason: "A Pod uses the PVC.", want: "is used by Pod copy", add: object(map[string]any{
			"apiVersion": "v1", "kind": "Pod", "metadata": map[string]any{"name": "copy", "namespace": "default"},
			"spec": map[string]any{"volumes": []any{map[string]any{"name": "data", "persistentVolumeClaim": map[string]any{"claimName": "demo-1"}}}},
		})},
		"Object": {reason: "An Object in another namespace manages the PVC.", want: "is used by Object team/keeper", add: object(map[string]any{
			"apiVersion": "kubernetes.m.crossplane.io/v1alpha1", "kind": "Object", "metadata": map[string]any{"name": "keeper", "namespace": "team"},
			"spec": map[string]any{"forProvider": map[string]any{"manifest": map[string]any{
				"kind": "PersistentVolumeClaim", "metadata": map[string]any{"name": "demo-1", "namespace": "default"},
			}}},
		})},
		"Owner": {reason: "The PVC would be deleted together with its owner.",
			want: "deleted together with its owner, ConfigMap keeper", edit: func(pvc *unstructured.Unstructured) {
				pvc.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: "keeper", UID: "1"}})
			}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "retained")...)
			if tc.add != nil {
				server.Add(tc.add)
			}
			if tc.edit != nil {
				server.Edit("PersistentVolumeClaim", "demo-1", tc.edit)
			}
			args := []string{"volume", "adopt", "demo-1", "-n", "default"}
			got := fixture.Run(t, server, "", args...)
			fixture.Told(t, server, tc.reason, got, args...)
			if got.Code != exit.Refused || !strings.Contains(got.Err, tc.want) || len(server.Writes()) > 0 {
				t.Errorf("\n%s\nwant a refusal with %q, got %v and:\n%s", tc.reason, tc.want, server.Writes(), got)
			}
		})
	}
}
