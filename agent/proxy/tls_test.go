package proxy

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestHTTP2 sends a change with a read-only token, as a client that prefers HTTP/2.
func TestHTTP2(t *testing.T) {
	address := serve(t, "http://127.0.0.1:1", certificate(t))
	client := http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	defer client.CloseIdleConnections()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "https://"+address+collection+"/add", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set(v1alpha1.TokenHeader, reader)
	response, err := client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	if diff := cmp.Diff("HTTP/1.1 403 Forbidden", response.Proto+" "+response.Status); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// TestRenewedCertificate replaces the files while the proxy runs, as the kubelet does.
func TestRenewedCertificate(t *testing.T) {
	skip.Below(t, level.Merge)
	folder := certificate(t)
	address := serve(t, "http://127.0.0.1:1", folder)
	served := func() []byte {
		connection, err := (&tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}).DialContext(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		defer connection.Close()
		return connection.(*tls.Conn).ConnectionState().PeerCertificates[0].Raw
	}
	pair, err := tls.LoadX509KeyPair(filepath.Join(folder, "tls.crt"), filepath.Join(folder, "tls.key"))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(pair.Certificate[0], served()); diff != "" {
		t.Errorf("the first certificate: -want, +got:\n%s", diff)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(2)}
	renewed, err := x509.CreateCertificate(rand.Reader, template, template, pair.Leaf.PublicKey, pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: renewed})
	if err := os.WriteFile(filepath.Join(folder, "tls.crt"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	time.Sleep(2 * outdated)
	if diff := cmp.Diff(renewed, served()); diff != "" {
		t.Errorf("the renewed certificate: -want, +got:\n%s", diff)
	}
}
