// Package trust decides which certificates of servers a client accepts.
package trust

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

var errAuthority = errors.New("the file of the authority has no certificate in the format PEM")

// Config returns the TLS settings of a client. Both arguments are PEM, and can be empty. With a certificate, it is
// Pinned. Otherwise the client checks the host name, and trusts the given, the public and the system's authorities.
func Config(certificate, authority []byte) (*tls.Config, error) {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if len(authority) > 0 && !roots.AppendCertsFromPEM(authority) {
		return nil, errAuthority
	}
	if len(certificate) == 0 {
		addPublic(roots)
		return &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots}, nil
	}
	own := &tls.Certificate{}
	for block, rest := pem.Decode(certificate); block != nil; block, rest = pem.Decode(rest) {
		own.Certificate = append(own.Certificate, block.Bytes)
	}
	if len(own.Certificate) == 0 {
		return nil, errors.New("the certificate of the server is not in the format PEM")
	}
	if own.Leaf, err = x509.ParseCertificate(own.Certificate[0]); err != nil {
		return nil, fmt.Errorf("cannot read the certificate of the server: %w", err)
	}
	return Pinned(func() (*tls.Certificate, error) { return own, nil }, func() []byte { return authority }), nil
}

// Pinned trusts a server that shows the certificate of its Secret, at any address: its names are for other clients.
// After a renewal, two kubelets update their files at different times. So it also trusts the earlier results of
// current, and a valid certificate for the same name.
func Pinned(current func() (*tls.Certificate, error), authority func() []byte) *tls.Config {
	var seen sync.Map
	return &tls.Config{
		MinVersion: tls.VersionTLS12, InsecureSkipVerify: true, //nolint:gosec // VerifyConnection replaces the check.
		VerifyConnection: func(state tls.ConnectionState) error {
			own, err := current()
			if err != nil {
				return err
			}
			seen.Store(string(own.Leaf.Raw), true)
			if _, same := seen.Load(string(state.PeerCertificates[0].Raw)); same {
				return nil
			}
			if err := verifyRenewal(own, authority(), state.PeerCertificates); err != nil {
				err = fmt.Errorf("the server shows another certificate than the one in its Secret: %w", err)
				return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
			}
			return nil
		},
	}
}

// verifyRenewal trusts the authorities in the Secret and the public ones, but none that the environment names.
func verifyRenewal(own *tls.Certificate, authority []byte, shown []*x509.Certificate) error {
	if len(own.Leaf.DNSNames) == 0 {
		return errors.New("the certificate has no DNS name")
	}
	options := x509.VerifyOptions{
		// A short name like localhost can be in the certificates of others too. A wildcard matches only itself.
		DNSName: slices.MaxFunc(own.Leaf.DNSNames, func(a, b string) int { return len(a) - len(b) }),
		Roots:   x509.NewCertPool(), Intermediates: x509.NewCertPool(),
	}
	if len(authority) > 0 && !options.Roots.AppendCertsFromPEM(authority) {
		return errAuthority
	}
	for _, issuer := range own.Certificate[1:] {
		add(options.Roots, issuer)
	}
	for _, issuer := range shown[1:] {
		options.Intermediates.AddCert(issuer)
	}
	if _, err := shown[0].Verify(options); err == nil {
		return nil // Parsing the public authorities would slow down each handshake.
	}
	addPublic(options.Roots)
	_, err := shown[0].Verify(options)
	return err //nolint:wrapcheck // The caller adds the context.
}

// addPublic adds the public authorities, because the image of the agent has none.
func addPublic(roots *x509.CertPool) {
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			add(roots, root.Certificate)
		}
	}
}

func add(roots *x509.CertPool, raw []byte) {
	if parsed, err := x509.ParseCertificate(raw); err == nil {
		roots.AddCert(parsed)
	}
}
