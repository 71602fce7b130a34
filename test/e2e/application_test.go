//go:build e2e && linux

package e2e

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/e2e/images"
)

// TestApplication is a user who may edit one namespace, and has only kubectl.
func TestApplication(t *testing.T) {
	s := newScene(t, 0)
	newShop(s, "7111").outlivesNamespace(func(file string) {
		for _, role := range []string{"edit", "function-chroma:edit"} {
			s.kubectl("create", "rolebinding", role, "--clusterrole="+role, "--user=developer")
		}
		_, err := s.run(t.Context(), []byte(file), "kubectl", "apply", "--as=developer", "-n", s.namespace, "-f", "-")
		s.must(err)
	}, func() {})
}

// A shop is an application that comes in one file with its Chroma: manifests/application.yaml.
type shop struct{ *disaster }

// newShop starts the repository of its backups on a port that no other test has.
func newShop(s *scene, port string) shop {
	s.Helper()
	a := shop{newDisaster(s, kindChroma, "demo", port)}
	s.makeClass(s.namespace, "10Gi", 2)
	s.pushCurl()
	return a
}

// pushCurl pushes the image of the applications in the examples.
func (s *scene) pushCurl() {
	s.Helper()
	curl, err := images.Shell(s.Context(), "curl", "sed", "sleep")
	s.must(err)
	image, err := curl.Build()
	s.must(err)
	_, err = pushTags(image, "curlimages/curl", "8.14.1")
	s.must(err)
}

// outlivesNamespace deploys the file twice, and deletes the namespace in between. Whoever deploys it must stop before that.
func (a shop) outlivesNamespace(deploy func(file string), stop func()) {
	text, err := os.ReadFile(filepath.Join(a.root, "test/e2e/manifests/application.yaml"))
	a.must(err)
	file := strings.ReplaceAll(string(text), "team-a", a.namespace)
	defer stop()

	a.issueCertificate()
	deploy(file)
	first, token := a.waitSearched(), a.tokenOfApplication()
	a.kubectl("create", "job", "--from=cronjob/demo-backup", "nightly")
	a.waitReason("BackupReady", "BackupSucceeded", "1 record")
	if public := a.kubectl("get", "events,chromas,objects.kubernetes.m.crossplane.io,pods", "-o", "yaml") +
		a.kubectl("logs", "demo-1", "--all-containers"); strings.Contains(public, token) {
		a.Error("the token is in a log, an event or an object other than a Secret")
	}

	stop()
	a.loseNamespace()
	a.applyFiles()
	a.issueCertificate()
	deploy(file)
	a.waitRestored("Restored")
	a.waitSearched(first)
	if a.tokenOfApplication() == token {
		a.Error("the new Chroma has the token of the deleted one")
	}
}

// waitSearched until the application has found its own record, and those of earlier Pods. It returns the name of its Pod.
func (a shop) waitSearched(earlier ...string) (pod string) {
	a.Helper()
	a.wait("the search of the application", restorePatience, eachSecond(func() (string, bool) {
		pod, _ = a.tryKubectl("get", "pods", "-l", "app=shop", "-o", "jsonpath={.items[0].metadata.name}")
		log, _ := a.tryKubectl("logs", pod)
		return log, strings.Contains(log, `"ids":[[`)
	}))
	a.says(a.kubectl("logs", pod), append(earlier, pod)...)
	return pod
}

func (a shop) tokenOfApplication() string {
	return a.kubectl("get", "secret", "demo-client-shop", "-o", "go-template={{.data.CHROMA_TOKEN | base64decode}}")
}

// issueCertificate with a new CA, as cert-manager does in a new namespace.
func (a shop) issueCertificate() {
	a.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	a.must(err)
	template := &x509.Certificate{
		DNSNames: []string{"demo-rw." + a.namespace + ".svc"}, NotAfter: time.Now().Add(24 * time.Hour), IsCA: true, BasicConstraintsValid: true,
	}
	template.Subject.CommonName = "demo"
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	a.must(err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	a.must(err)
	public := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}))
	a.secret("demo-tls", map[string]any{
		"ca.crt": public, "tls.crt": public, "tls.key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})),
	})
}
