package backupport

import (
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"math/big"
	"net/http"
	"os"
)

// TLSConfig has a new certificate. The tokens prove who both sides are, not the certificate.
func TLSConfig() (*tls.Config, error) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, fmt.Errorf("cannot create a key: %w", err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	certificate, err := x509.CreateCertificate(nil, template, template, public, private)
	if err != nil {
		return nil, fmt.Errorf("cannot create a certificate: %w", err)
	}
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: private}},
	}, nil
}

// Protect routes from each client that does not know the password in a file.
func Protect(passwordFile string, routes http.Handler) http.Handler {
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		// The kubelet can create the file while the server runs.
		password, readErr := os.ReadFile(passwordFile)
		client, agent, bindErr := tokens(string(password), *request.TLS)
		given := request.Header.Get("Authorization")
		if readErr != nil || bindErr != nil || len(password) == 0 || !hmac.Equal([]byte(client), []byte(given)) {
			http.Error(response, "the request needs the token of this Chroma's backups", http.StatusUnauthorized)
			return
		}
		response.Header().Set(headerAgent, agent)
		routes.ServeHTTP(response, request)
	})
}
