//go:build e2e && linux

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const shortHold = 5 * time.Second

// TestNewGatewayPods gives clients to Pods that have never reached the server, but only while no other Pod works.
func TestNewGatewayPods(t *testing.T) {
	if world.node == nil {
		skip.CannotRunf(t, "the clients connect from the node")
	}
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["gateway"] = map[string]any{"holdTimeout": shortHold.String()}
	}))
	s.waitReady("demo", "1.5.9")
	s.waitGateway("demo")
	a := s.newApplication("demo", "", nil)
	a.replaceGatewayWithoutServer()
	a.rollOutBrokenGateway()
}

// replaceGatewayWithoutServer cordons the node, and binds only the Pods of the gateway to it.
func (a *application) replaceGatewayWithoutServer() {
	server, old := a.pod(a.name), a.gatewayPods(a.name)
	node := server.Spec.NodeName
	a.kubectl("cordon", node)
	a.Cleanup(func() { a.run(context.Background(), nil, "kubectl", "uncordon", node) })
	a.kubectl("delete", "pod", server.Name)
	a.kubectl(append([]string{"delete", "pod", "--grace-period=1"}, old...)...)
	fresh := a.waitGatewayPods(len(old))
	for _, pod := range fresh {
		binding := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "Binding", "metadata": map[string]any{"name": pod},
			"target": map[string]any{"kind": "Node", "name": node},
		}}
		pods := a.client.Resource(kindPod.resource).Namespace(a.namespace)
		if _, err := pods.Create(a.Context(), binding, metav1.CreateOptions{}, "binding"); err != nil {
			a.Fatalf("cannot bind Pod %s: %v", pod, err)
		}
	}
	a.waitGatewayEndpoints(fresh)
	a.wait("a route to the new Pods", 30*time.Second, func() (string, bool) {
		request, _ := http.NewRequestWithContext(a.Context(), http.MethodGet, a.address+"/api/v2/heartbeat", nil)
		response, err := a.connect("", false).Do(request)
		return fmt.Sprint(err), err == nil && response.Body.Close() == nil
	})
	began := time.Now()
	status, retryAfter, body := a.ask("", 2*shortHold)
	if took := time.Since(began); status != http.StatusServiceUnavailable || retryAfter == "" || took < shortHold {
		a.Errorf("want 503 with Retry-After after %s, got %d with %q after %s: %s", shortHold, status, retryAfter, took, body)
	}

	a.kubectl("uncordon", node)
	a.waitState("an answer of the server", 2*time.Minute, func() (string, bool) {
		status, _, body := a.ask("", 2*shortHold) // It fails the test if a connection is refused.
		return body, status == http.StatusOK
	})
	a.waitNewServer(a.name, server.UID, "1.5.9")
	a.waitGateway(a.name)
}

// rollOutBrokenGateway adds a Pod without DNS, which runs but never finds the server.
func (a *application) rollOutBrokenGateway() {
	working := a.gatewayPods(a.name)
	a.kubectl("patch", "deployment", chroma.GatewayName(a.name), "-p",
		`{"spec":{"template":{"spec":{"dnsPolicy":"None","dnsConfig":{"nameservers":["127.0.0.1"]}}}}}`)
	all := a.waitGatewayPods(len(working) + 1)
	a.waitState("a running Pod without DNS", patience, func() (string, bool) {
		return "a Pod that does not run", !slices.ContainsFunc(all, func(name string) bool {
			pod := read[corev1.Pod](a.scene, kindPod, name)
			return pod == nil || pod.Status.Phase != corev1.PodRunning
		})
	})
	a.underLoad("a broken rollout", func() { time.Sleep(2 * shortHold) })
	a.waitGatewayEndpoints(working)
	if diff := cmp.Diff(all, a.gatewayPods(a.name)); diff != "" {
		a.Errorf("Pods of the gateway: -want, +got:\n%s", diff)
	}
}

func (a *application) waitGatewayPods(count int) (pods []string) {
	a.Helper()
	a.waitState(fmt.Sprint(count, " Pods of the gateway"), patience, func() (string, bool) {
		pods = a.gatewayPods(a.name)
		return fmt.Sprint(pods), len(pods) == count
	})
	return pods
}

// waitGatewayEndpoints until the Service for clients leads to exactly these Pods.
func (a *application) waitGatewayEndpoints(pods []string) {
	a.Helper()
	a.wait(fmt.Sprint("clients for ", pods), patience, func() (string, bool) {
		got := a.kubectl("get", "endpointslices", "-l", "kubernetes.io/service-name="+chroma.ServiceName(a.name), "-o",
			`go-template={{range .items}}{{range .endpoints}}{{if .conditions.ready}}{{.targetRef.name}} {{end}}{{end}}{{end}}`)
		return got, slices.Equal(slices.Sorted(strings.FieldsSeq(got)), pods)
	})
}
