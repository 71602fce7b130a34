package transfer

import "crypto/sha256"

// A Key stands for an ID in a set. A million of them take 12 MB, however long the IDs are.
type Key [12]byte

// KeyOf an ID.
func KeyOf(id string) Key {
	sum := sha256.Sum256([]byte(id))
	return Key(sum[:len(Key{})])
}
