package chromaapi

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"slices"
	"strings"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// Trust returns the TLS settings of a client. Both arguments are PEM, and can be empty. The client trusts the public
// authorities, the given one, and a server that shows the given certificate or its renewal, under any name.
func Trust(certificate, authority []byte) (*tls.Config, error) {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	for root := range bundle.Roots() { // The image of the agent has none.
		if parsed, err := x509.ParseCertificate(root.Certificate); err == nil && root.Constraint == nil {
			roots.AddCert(parsed)
		}
	}
	if len(authority) > 0 && !roots.AppendCertsFromPEM(authority) {
		return nil, errors.New("the file of the authority has no certificate in the format PEM")
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots}
	if len(certificate) == 0 {
		return config, nil
	}
	block, issuers := pem.Decode(certificate)
	if block == nil {
		return nil, errors.New("the certificate of the server is not in the format PEM")
	}
	own, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil, errors.Join(errors.New("cannot read the certificate of the server"), err)
	}
	roots.AppendCertsFromPEM(issuers)
	config.InsecureSkipVerify = true // VerifyConnection replaces the check.
	config.VerifyConnection = func(state tls.ConnectionState) error { return verify(own, roots, state) }
	return config, nil
}

func verify(own *x509.Certificate, roots *x509.CertPool, state tls.ConnectionState) error {
	shown := state.PeerCertificates[0]
	if bytes.Equal(shown.Raw, own.Raw) {
		return nil
	}
	err := errors.New("the server shows another certificate than the one in its Secret")
	if len(own.DNSNames) > 0 {
		// A short name like localhost can be in the certificates of others too.
		name := slices.MaxFunc(own.DNSNames, func(a, b string) int { return len(a) - len(b) })
		options := x509.VerifyOptions{DNSName: strings.Replace(name, "*", "any", 1), Roots: roots, Intermediates: x509.NewCertPool()}
		for _, issuer := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(issuer)
		}
		if _, err = shown.Verify(options); err == nil {
			return nil
		}
	}
	return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
}
