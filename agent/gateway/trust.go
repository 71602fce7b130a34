package gateway

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/crypto/x509roots/fallback/bundle"

	"github.com/function-chroma/function-chroma/agent/access"
)

// sameCertificate trusts a server that has the certificate in a folder. Its names are those for clients, so the usual check would fail.
//
// After a renewal, two kubelets update their files at different times. So it also trusts the earlier certificates of the folder, and another
// valid certificate for the same name.
func sameCertificate(folder string) *tls.Config {
	current, earlier := access.Certificates(folder), sync.Map{}
	return &tls.Config{
		MinVersion: tls.VersionTLS12, InsecureSkipVerify: true, //nolint:gosec // VerifyConnection replaces the check.
		VerifyConnection: func(state tls.ConnectionState) error {
			own, err := current()
			if err != nil {
				return err
			}
			earlier.Store(string(own.Leaf.Raw), true)
			if _, same := earlier.Load(string(state.PeerCertificates[0].Raw)); same {
				return nil
			}
			if err := verifyRenewal(folder, own, state.PeerCertificates); err != nil {
				return fmt.Errorf("the server has another certificate than the gateway: %w", err)
			}
			return nil
		},
	}
}

// verifyRenewal with the authority in the Secret, the issuers of the own certificate, and the public authorities.
func verifyRenewal(folder string, own *tls.Certificate, chain []*x509.Certificate) error {
	if len(own.Leaf.DNSNames) == 0 {
		return errors.New("the certificate has no DNS name")
	}
	options := x509.VerifyOptions{
		// A short name like localhost can be in the certificates of others too.
		DNSName: slices.MaxFunc(own.Leaf.DNSNames, func(a, b string) int { return cmp.Compare(len(a), len(b)) }),
		Roots:   x509.NewCertPool(), Intermediates: x509.NewCertPool(),
	}
	for _, issuer := range chain[1:] {
		options.Intermediates.AddCert(issuer)
	}
	authority, _ := os.ReadFile(filepath.Join(folder, "ca.crt")) // The key is optional.
	options.Roots.AppendCertsFromPEM(authority)
	trust := func(raw []byte) {
		if issuer, err := x509.ParseCertificate(raw); err == nil {
			options.Roots.AddCert(issuer)
		}
	}
	for _, raw := range own.Certificate[1:] {
		trust(raw)
	}
	if _, err := chain[0].Verify(options); err == nil {
		return nil
	}
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			trust(root.Certificate)
		}
	}
	_, err := chain[0].Verify(options)
	return err //nolint:wrapcheck // The caller adds the context.
}
