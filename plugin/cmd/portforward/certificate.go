package portforward

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/function-chroma/function-chroma/internal/cluster"
)

// handshakeTimeout is short, because the port is forwarded only afterwards.
const handshakeTimeout = 3 * time.Second

// certificateOf the server in a Pod. Its Secret can have a newer one, and many users cannot read Secrets.
func certificateOf(
	ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured,
) (*x509.Certificate, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	plain, err := client.Dial(ctx, pod, serverPort)
	if err != nil {
		return nil, err
	}
	defer plain.Close()
	connection := tls.Client(plain, &tls.Config{InsecureSkipVerify: true}) //nolint:gosec // Nothing is sent.
	if err := connection.HandshakeContext(ctx); err != nil {
		return nil, fmt.Errorf("cannot read the certificate: %w", err)
	}
	return connection.ConnectionState().PeerCertificates[0], nil
}

// adviseHost with which a client reaches the local address, and accepts the certificate.
func adviseHost(certificate *x509.Certificate, address, service, namespace string) string {
	ip, direct := "127.0.0.1", []string{"localhost", "127.0.0.1"}
	if other := net.ParseIP(address); other != nil && !other.IsUnspecified() && address != ip {
		ip, direct = address, []string{address}
	}
	for _, host := range direct {
		if certificate.VerifyHostname(host) == nil {
			return "The certificate is for " + host + ": connect to that host."
		}
	}
	// The Service comes first: a line in /etc/hosts would hide a public name.
	for _, name := range append([]string{service + "." + namespace + ".svc", service}, certificate.DNSNames...) {
		host := strings.ToLower(strings.Replace(name, "*", service, 1))
		if len(validation.IsDNS1123Subdomain(host)) == 0 && certificate.VerifyHostname(host) == nil {
			return fmt.Sprintf(`The certificate is for %s: add the line "%s %[1]s" to /etc/hosts, and connect to that name.`,
				host, ip)
		}
	}
	return "The certificate has no DNS name, so clients cannot verify it on a forwarded port."
}
