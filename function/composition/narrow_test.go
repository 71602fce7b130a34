package composition_test

import (
	"testing"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/test/support/requests"
)

// neighbour mounts the PVC of the example.
func neighbour(t *testing.T) *fnv1.Resource {
	t.Helper()
	return &fnv1.Resource{Resource: requests.Struct(t, map[string]any{
		"apiVersion": "v1", "kind": "Pod",
		"metadata": map[string]any{"name": "backup", "namespace": "default", "managedFields": []any{map[string]any{"manager": "kubectl"}}},
		"spec": map[string]any{
			"containers": []any{map[string]any{"name": "backup", "image": "example.org/backup"}},
			"volumes":    []any{map[string]any{"name": "data", "persistentVolumeClaim": map[string]any{"claimName": "demo-1"}}},
		},
		"status": map[string]any{"phase": "Running"},
	})}
}

// TestNarrowedRequestGivesSameResponse: nothing is read of the answers that is not named.
func TestNarrowedRequestGivesSameResponse(t *testing.T) {
	fn, narrowed := requests.NewFunction(t, requests.Start), 0
	for _, request := range requests.Captured(t) {
		for question := range reconcile.FieldsOfAnswers() {
			if answer, asked := request.GetRequiredResources()[question]; asked {
				answer.Items = append(answer.Items, neighbour(t))
			}
		}
		smaller, err := requests.Served(request)
		if err != nil {
			t.Fatal(err)
		}
		if proto.Size(smaller) < proto.Size(request) {
			narrowed++
		}
		want, err := fn.RunFunction(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		got, err := fn.RunFunction(t.Context(), smaller)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
			t.Errorf("-whole, +narrowed:\n%s", diff)
		}
	}
	if narrowed == 0 {
		t.Error("no request had anything to leave out: what is tested here?")
	}
}

// TestTokensAreDiscarded before the function decodes a request.
func TestTokensAreDiscarded(t *testing.T) {
	for _, question := range []string{"tokens-secret", "tls-secret", "repository-secret"} {
		secret := &fnv1.Resource{Resource: requests.Struct(t, map[string]any{
			"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "demo"}, "data": map[string]any{"client": "VDBrZW4="},
		})}
		got, err := requests.Served(&fnv1.RunFunctionRequest{RequiredResources: map[string]*fnv1.Resources{question: {Items: []*fnv1.Resource{secret}}}})
		if err != nil {
			t.Fatal(err)
		}
		delete(secret.GetResource().GetFields(), "data")
		if diff := cmp.Diff(secret, got.GetRequiredResources()[question].GetItems()[0], protocmp.Transform()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", question, diff)
		}
	}
}

// TestClientsGetNoForeignValue: the function reads neither the private key, nor the data of a Secret that has the name for a client.
func TestClientsGetNoForeignValue(t *testing.T) {
	for question, want := range map[string]any{
		reconcile.AskAuthority: map[string]any{"ca.crt": "Q0E=", "tls.crt": "Y3J0"},
		"client-secret.app":    nil,
	} {
		secret := &fnv1.Resource{Resource: requests.Struct(t, map[string]any{
			"apiVersion": "v1", "kind": "Secret", "data": map[string]any{"ca.crt": "Q0E=", "tls.crt": "Y3J0", "tls.key": "a2V5"},
		})}
		got, err := requests.Served(&fnv1.RunFunctionRequest{RequiredResources: map[string]*fnv1.Resources{question: {Items: []*fnv1.Resource{secret}}}})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got.GetRequiredResources()[question].GetItems()[0].GetResource().AsMap()["data"]); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", question, diff)
		}
	}
}
