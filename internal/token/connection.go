package token

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"strconv"
)

// The keys of an application's Secret. Chroma's clients know only the names for the tenant and the database, with the same meaning. The token is
// not in CHROMA_API_KEY, which the Python client sends to Chroma Cloud. That client also fails if a CHROMA_SERVER_* differs from its arguments.
const (
	KeyHost     = "CHROMA_HOST"
	KeyPort     = "CHROMA_PORT"
	KeySSL      = "CHROMA_SSL"
	KeyTenant   = "CHROMA_TENANT"
	KeyDatabase = "CHROMA_DATABASE"
	KeyToken    = "CHROMA_TOKEN"
	KeyCA       = "ca.crt"
)

// A Connection says how applications reach a server.
type Connection struct {
	Service, Namespace string
	Port               int
	TLS                bool
	// Authority of the server's certificate. Nil: there is no TLS, or the application's own list of CAs must have it.
	Authority []byte
}

// Data of the Secret for the application of a client.
func (c Connection) Data(client Client) map[string][]byte {
	home := client.Home()
	data := map[string][]byte{
		KeyHost: []byte(c.Service + "." + c.Namespace + ".svc"), KeyPort: []byte(strconv.Itoa(c.Port)), KeySSL: []byte(strconv.FormatBool(c.TLS)),
		KeyTenant: []byte(home.Tenant), KeyDatabase: []byte(home.Database), KeyToken: []byte(client.Token),
	}
	if c.Authority != nil {
		data[KeyCA] = c.Authority
	}
	return data
}

// AuthorityIn the data of a TLS Secret. A self-signed certificate is its own CA. The result has only certificates, because the readers
// of an application's Secret may lack the permission for the TLS Secret.
func AuthorityIn(data map[string][]byte) (authority []byte) {
	for block, rest := pem.Decode(data[KeyCA]); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "CERTIFICATE" {
			authority = append(authority, pem.EncodeToMemory(block)...)
		}
	}
	first, _ := pem.Decode(data["tls.crt"])
	if authority != nil || first == nil {
		return authority
	}
	if certificate, err := x509.ParseCertificate(first.Bytes); err != nil || !bytes.Equal(certificate.RawIssuer, certificate.RawSubject) {
		return nil
	}
	return pem.EncodeToMemory(first)
}
