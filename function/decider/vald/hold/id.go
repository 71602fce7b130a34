package hold

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/function-chroma/function-chroma/internal/finding"
)

// ID names a change for its permission. The revision identifies the state that the change starts from, so a used permission covers
// nothing else. Another value for the agents gives another ID, even if the message is the same.
func (c Change) ID(revision string, risks []finding.Finding) string {
	const length = 5
	sum := sha256.Sum256(encode([]any{revision, risks, podValues(c.To)}))
	return hex.EncodeToString(sum[:length])
}
