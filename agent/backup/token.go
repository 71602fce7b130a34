package backup

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"fmt"
)

// PasswordVariable is restic's name for the password of a repository.
const PasswordVariable = "RESTIC_PASSWORD"

// Tokens prove that a backup and the agent both know the password of the repository. They are bound to one TLS connection (RFC 9266), so a man
// in the middle cannot use them, and the connection needs no certificate authority.
func Tokens(password string, connection tls.ConnectionState) (client, agent string, err error) {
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
