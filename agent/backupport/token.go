// Package backupport is the connection between the Pod of a backup and the agent beside the server.
package backupport

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"fmt"
)

// headerAgent has the token of the agent in a response to a backup.
const headerAgent = "Authentication-Info"

// tokens prove that a backup and the agent both know the password of the repository. They are bound to one TLS
// connection (RFC 9266), so a man in the middle cannot use them, and the connection needs no certificate authority.
func tokens(password string, connection tls.ConnectionState) (client, agent string, err error) {
	binding, err := connection.ExportKeyingMaterial("EXPORTER-Channel-Binding", nil, sha256.Size)
	if err != nil {
		return "", "", fmt.Errorf("cannot bind a token to the connection: %w", err)
	}
	return derive(password, "client "+string(binding)), derive(password, "agent "+string(binding)), nil
}

// derive a secret from a password, which it does not reveal.
func derive(password, purpose string) string {
	mac := hmac.New(sha256.New, []byte(password))
	mac.Write([]byte(purpose))
	return hex.EncodeToString(mac.Sum(nil))
}
