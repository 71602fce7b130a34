package history

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
)

// Token derives a token that opens only the routes of the agent, but no data. The agent's port has no TLS, so the
// plugin sends this token. It does not reveal the client's token, and the proxy refuses it.
func Token(token string) string {
	hash := sha256.Sum256([]byte(token))
	mac := hmac.New(sha256.New, hash[:])
	mac.Write([]byte("history"))
	return hex.EncodeToString(mac.Sum(nil))
}
