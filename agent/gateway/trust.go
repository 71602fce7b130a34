package gateway

import (
	"crypto/tls"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/internal/trust"
)

// sameCertificate trusts a server that has the certificate in a folder, or its renewal.
func sameCertificate(folder string) *tls.Config {
	return trust.Pinned(proxy.Certificates(folder), func() []byte {
		authority, _ := os.ReadFile(filepath.Join(folder, "ca.crt")) // The key is optional.
		return authority
	})
}
