package protocol

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
)

// Hash returns a short text that changes with a value. The value can have strings, numbers, and structs and maps of them.
func Hash(value any) string { return Fingerprint(value)[:16] }

// Fingerprint is a Hash of twice the length. Composed objects have both in their annotations, so never change them.
func Fingerprint(value any) string {
	encoded, err := json.Marshal(value)
	if err != nil {
		encoded = fmt.Append(nil, value) // Such values always encode.
	}
	sum := sha256.Sum256(encoded)
	return hex.EncodeToString(sum[:16])
}
