//go:build e2e && linux

package e2e

import (
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestWebhook changes every image of a Chroma to a mirror, as many companies do.
func TestWebhook(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "the API server reaches the webhook only on the node of the tests")
	}
	s.mutatePods(http.HandlerFunc(useMirror))
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitState("Ready with the mirrored image", 2*time.Minute, func() (string, bool) { return s.settled("demo", mirrored(image("1.5.9"))) })
	uid, version := s.pod("demo").UID, s.pod("demo").ResourceVersion
	time.Sleep(5 * time.Second)
	if pod := s.pod("demo"); pod == nil || pod.UID != uid {
		t.Errorf("the function replaces the Pod because of the changed image")
	} else if pod.ResourceVersion != version {
		s.logf("TestWebhook: the Pod changed meanwhile, from %s to %s", version, pod.ResourceVersion)
	}
	s.write("demo")
	s.verify("demo")
}

func mirrored(image string) string {
	return strings.Replace(image, "docker.io/", "mirror.example.org/", 1)
}

// useMirror for the first container of a Pod.
func useMirror(w http.ResponseWriter, r *http.Request) {
	var review admissionv1.AdmissionReview
	var pod corev1.Pod
	if json.NewDecoder(r.Body).Decode(&review) != nil || json.Unmarshal(review.Request.Object.Raw, &pod) != nil {
		http.Error(w, "want the review of a Pod", http.StatusBadRequest)
		return
	}
	review.Response = &admissionv1.AdmissionResponse{
		UID: review.Request.UID, Allowed: true, PatchType: new(admissionv1.PatchTypeJSONPatch),
		Patch: []byte(`[{"op":"replace","path":"/spec/containers/0/image","value":"` + mirrored(pod.Spec.Containers[0].Image) + `"}]`),
	}
	if err := json.NewEncoder(w).Encode(review); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

// mutatePods that are created in the scene's namespace, until the test ends.
func (s *scene) mutatePods(webhook http.Handler) {
	s.Helper()
	listener, err := s.node.Listen(s.Context())
	if err != nil {
		s.Fatal(err)
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: webhook, ReadHeaderTimeout: time.Minute}}
	server.StartTLS()
	s.Cleanup(server.Close)
	s.applyGlobal(map[string]any{
		"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration", "metadata": map[string]any{"name": s.namespace},
		"webhooks": []any{map[string]any{
			"name": "mirror.example.org", "sideEffects": "None", "admissionReviewVersions": []any{"v1"},
			"clientConfig": map[string]any{
				"url": server.URL, "caBundle": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
			},
			"namespaceSelector": map[string]any{"matchLabels": map[string]any{"kubernetes.io/metadata.name": s.namespace}},
			"rules": []any{map[string]any{
				"apiGroups": []any{""}, "apiVersions": []any{"v1"}, "resources": []any{"pods"}, "operations": []any{"CREATE"},
			}},
		}},
	})
	s.Cleanup(func() {
		if _, err := s.run(contextOf(s.T), nil, "kubectl", "delete", "mutatingwebhookconfiguration", s.namespace); err != nil {
			s.Error(err)
		}
	})
	time.Sleep(2 * time.Second) // Admission reads webhooks from a cache.
}
