//go:build e2e && linux

package e2e

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/valdrelease"
)

// installValdRelease and its Helm operator in the cluster with this address. The operator runs until the test ends.
func (s *scene) installValdRelease(address string, chart valdChart) {
	s.Helper()
	s.prepareForVald(address)
	s.startValdOperator(s.kubeconfig(address), chart)
}

// prepareForVald defines the kind ValdRelease. The node also gets the labels that vald-overlay.yaml selects, and the metrics API.
func (s *scene) prepareForVald(address string) {
	s.Helper()
	definition, err := json.Marshal(valdrelease.Definition())
	if err != nil {
		s.Fatal(err)
	}
	if _, err := s.run(s.Context(), definition, "kubectl", "--server="+address, "apply", "--server-side", "--force-conflicts", "-f", "-"); err != nil {
		s.Fatal(err)
	}
	// This reads the kinds from the API server, while kubectl get uses its cache. The operator ends if it does not find the kind.
	s.waitState("kind ValdRelease served", time.Minute, func() (string, bool) {
		output, err := s.tryKubectl("--server="+address, "api-resources", "--api-group="+valdv1.Group, "-o", "name")
		return output, err == nil && strings.Contains(output, kindValdRelease.resource.Resource)
	})
	if s.node != nil && address == s.config.Host {
		s.kubectl("label", "node", cluster.NodeName, "namespace=vald", "type=general")
		s.serveMetrics()
	}
}

// serveMetrics starts metrics-server, unless it runs, and waits for its API.
func (s *scene) serveMetrics() {
	s.Helper()
	s.do("start", cluster.MetricsServer)
	s.waitState("metrics-server", time.Minute, func() (string, bool) {
		connection, err := s.node.DialContext(s.Context(), "tcp", cluster.Address+":4443")
		return fmt.Sprint(err), err == nil && connection.Close() == nil
	})
	_, err := s.run(s.Context(), nil, "kubectl", "apply", "--server-side", "-f", s.manifestFile("metrics-api.yaml"))
	s.must(err)
	s.waitState("the metrics API", time.Minute, func() (string, bool) {
		output, err := s.tryKubectl("get", "--raw", "/apis/metrics.k8s.io/v1beta1/nodes")
		return output, err == nil
	})
}

func (s *scene) manifestFile(name string) string {
	return filepath.Join(s.root, "test", "e2e", "manifests", name)
}

// startValdOperator runs the Helm operator until the test ends. It watches only the namespace of the test.
func (s *scene) startValdOperator(kubeconfig string, chart valdChart) {
	s.Helper()
	watches, err := json.Marshal([]any{map[string]any{
		"group": valdv1.Group, "version": "v1", "kind": valdv1.KindValdRelease, "chart": chart.folder, "overrideValues": chart.values,
	}})
	folder := s.TempDir()
	for name, content := range map[string][]byte{"watches.yaml": watches, "kubeconfig": []byte(kubeconfig)} {
		err = errors.Join(err, os.WriteFile(filepath.Join(folder, name), content, 0o600))
	}
	if err != nil {
		s.Fatal(err)
	}
	s.start("env", "--chdir="+folder, "KUBECONFIG=kubeconfig", "WATCH_NAMESPACE="+s.namespace,
		filepath.Join(s.binaries, "helm-operator"), "run", "--metrics-bind-address=0", "--health-probe-bind-address=0")
}

// kubeconfig of the administrator for the cluster with this address.
func (s *scene) kubeconfig(address string) string {
	s.Helper()
	return strings.ReplaceAll(s.kubectl("config", "view", "--minify", "--flatten", "--raw"), s.config.Host, address)
}

// deleteValds while the operator still runs, because it removes its finalizers from the ValdReleases.
func (s *scene) deleteValds() {
	s.Helper()
	s.kubectl("delete", "valdoperatorreleases,valdreleases", "--all", "--timeout="+patience.String())
}

// startOtherCluster for ValdReleases. Call it again after it was stopped.
func (s *scene) startOtherCluster() {
	s.Helper()
	s.do("start", cluster.OtherAPIServer)
	s.waitState("the other cluster", 2*time.Minute, func() (string, bool) {
		output, err := s.tryKubectl("--server="+cluster.OtherAddress, "get", "--raw", "/readyz")
		return output, err == nil
	})
}

// otherReleases are the names of the ValdReleases in the other cluster.
func (s *scene) otherReleases() string {
	s.Helper()
	return strings.TrimSpace(s.kubectl("--server="+cluster.OtherAddress, "get", "valdreleases", "-o", "jsonpath={.items[*].metadata.name}"))
}

// connect a ProviderConfig to the cluster of the test, or to the other one.
func (s *scene) connect(id string, other bool) {
	s.Helper()
	credentials := map[string]any{"source": "InjectedIdentity"}
	if other {
		s.apply(map[string]any{
			"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": id},
			"data": map[string]any{"kubeconfig": base64.StdEncoding.EncodeToString([]byte(s.kubeconfig(cluster.OtherAddress)))},
		})
		credentials = map[string]any{"source": "Secret", "secretRef": map[string]any{"namespace": s.namespace, "name": id, "key": "kubeconfig"}}
	}
	s.apply(map[string]any{
		"apiVersion": protocol.ObjectAPIVersion, "kind": "ProviderConfig", "metadata": map[string]any{"name": id},
		"spec": map[string]any{"credentials": credentials},
	})
}
