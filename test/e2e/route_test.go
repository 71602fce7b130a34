//go:build e2e && route && linux

package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// listener of the example's Gateway, on the loopback of the node.
const listener = "127.0.0.1:8443"

// TestRoute follows docs/guides/access.md with the real Traefik and cert-manager. No request through the route may fail.
func TestRoute(t *testing.T) {
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "the controllers run on the node")
	}
	s.startRouteControllers()
	s.kubectl("apply", "-f", filepath.Join(s.root, "examples/route"))
	s.chromaCommand(fine, "token", "create", "shop", "app")
	s.kubectl("wait", "--for=condition=Ready", "certificate/shop", "chroma/shop", "--timeout=5m")
	s.waitGateway("shop")

	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(s.secretValue("shop-tls", `ca\.crt`))
	a := s.newApplication("shop", string(s.secretValue("shop-tokens", "app")), &tls.Config{RootCAs: roots, ServerName: "shop-rw"})
	routed := routedApplication{a}
	routed.useRoute()
	if status, _, body := a.ask("wrong", patience); status != http.StatusUnauthorized {
		t.Errorf("a wrong token: want 401, got %d: %s", status, body)
	}
	routed.outlastsHold()
	routed.renew()
	a.underLoad("a restart", func() {
		old := s.pod("shop").UID
		s.chromaCommand(fine, "restart", "shop", "--yes")
		s.waitNewServer("shop", old, "1.5.9")
	})
	a.underLoad("a new Pod of the gateway", func() {
		old := s.gatewayPods("shop")[:1]
		s.evict(old[0])
		s.waitPodsGone(old)
	})
	a.hasEachWriteOnce()
	routed.addLargeBatch()
}

// startRouteControllers with their definitions. Those of the Gateway API are a dependency of cert-manager.
func (s *scene) startRouteControllers() {
	s.Helper()
	for module, files := range map[string]string{
		"github.com/cert-manager/cert-manager": "deploy/crds/*.yaml", "sigs.k8s.io/gateway-api": "config/crd/standard/*.yaml",
	} {
		folder, err := s.module(s.Context(), "test/support/tools/cert-manager", module)
		s.must(err)
		definitions, _ := filepath.Glob(filepath.Join(folder, files)) // The pattern is valid.
		s.establish(strings.Join(slices.DeleteFunc(definitions, func(file string) bool { return strings.Contains(file, "_vap_") }), ","))
	}
	s.apply(map[string]any{
		"apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": map[string]any{"name": "traefik"},
		"spec": map[string]any{"controllerName": "traefik.io/gateway-controller"},
	})
	s.startController(filepath.Join(s.binaries, "cert-manager"))
	s.startController(filepath.Join(s.binaries, "traefik"), "--providers.kubernetesgateway", "--entrypoints.websecure.address="+listener,
		"--global.checknewversion=false")
}

func (s *scene) secretValue(name, key string) []byte {
	s.Helper()
	value, err := base64.StdEncoding.DecodeString(s.kubectl("get", "secret", name, "-o", "jsonpath={.data."+key+"}"))
	s.must(err)
	return value
}

// A routedApplication is outside the cluster.
type routedApplication struct{ *application }

func (a routedApplication) useRoute() {
	a.Helper()
	a.address, a.via, a.tls.ServerName = "https://chroma.example.com", listener, "chroma.example.com"
	a.wait("the route", patience, eachSecond(func() (string, bool) {
		status, _, body := a.ask(a.token, patience)
		return fmt.Sprint(status, " ", body), status == http.StatusOK
	}))
}

// outlastsHold compares the fields, because Traefik ignores the timeout of a route.
func (a routedApplication) outlastsHold() {
	a.Helper()
	duration := func(object, field string) time.Duration {
		parsed, err := time.ParseDuration(a.kubectl("get", object, "-o", "jsonpath={"+field+"}"))
		a.must(err)
		return parsed
	}
	if route, hold := duration("httproute/shop", ".spec.rules[0].timeouts.request"), duration("chroma/shop", ".spec.gateway.holdTimeout"); route <= hold {
		a.Errorf("the route gives up after %s, and the gateway holds a request for %s", route, hold)
	}
}

// renew the certificate as cmctl renew does, until the Gateway and each Pod present the new one.
func (a routedApplication) renew() {
	a.Helper()
	pods := append(a.gatewayPods(a.name), chroma.PodName(a.name))
	addresses := []string{listener}
	for _, pod := range pods {
		addresses = append(addresses, net.JoinHostPort(read[corev1.Pod](a.scene, kindPod, pod).Status.PodIP, strconv.Itoa(workload.Port)))
	}
	starts := func() string {
		return a.kubectl(slices.Concat([]string{"get", "pods"}, pods, []string{"-o", "jsonpath={.items[*].status.containerStatuses[*].containerID}"})...)
	}
	old, before := a.serialAt(listener), starts()
	a.underLoad("a renewal", func() {
		a.kubectl("patch", "certificate", "shop", "--subresource=status", "--type=json", "-p",
			`[{"op":"add","path":"/status/conditions/-","value":{"type":"Issuing","status":"True","reason":"ManuallyTriggered"}}]`)
		a.wait("the new certificate", 3*time.Minute, eachSecond(func() (string, bool) {
			stale := slices.DeleteFunc(slices.Clone(addresses), func(address string) bool { return a.serialAt(address) != old })
			return fmt.Sprint("the old one at ", stale), len(stale) == 0
		}))
	})
	if after := starts(); after != before || before == "" {
		a.Errorf("the renewal must restart no container: want %s, got %s", before, after)
	}
}

// serialAt returns the serial number of the certificate that an address presents.
func (a routedApplication) serialAt(address string) string {
	a.Helper()
	plain, err := a.dial(a.Context(), "tcp", address)
	a.must(err)
	connection := tls.Client(plain, a.tls)
	defer connection.Close()
	a.must(connection.HandshakeContext(a.Context()))
	return connection.ConnectionState().PeerCertificates[0].SerialNumber.String()
}

// addLargeBatch of 38 MiB, which is just below Chroma's limit.
func (a routedApplication) addLargeBatch() {
	a.Helper()
	const count, size = 1000, 38 << 20
	var batch client.Records
	document := strings.Repeat("a", size/count)
	for i := range count {
		batch.IDs, batch.Embeddings = append(batch.IDs, fmt.Sprint("large-", i)), append(batch.Embeddings, embedding(i))
		batch.Documents = append(batch.Documents, &document)
	}
	server := client.NewVia(a.address, a.connect(a.token, false))
	a.must(server.Add(a.Context(), a.collection, batch))
	if got, err := server.Count(a.Context(), a.collection); err != nil || got != len(a.acknowledged)+count {
		a.Errorf("want %d records, got %d and %v", len(a.acknowledged)+count, got, err)
	}
}
