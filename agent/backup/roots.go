package backup

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"os"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// writeRoots writes the certificates of the public authorities into a file, because the image has none. It leaves out authorities that are
// trusted only with constraints: a file cannot have constraints.
func writeRoots(path string) error {
	text := &bytes.Buffer{}
	for root := range bundle.Roots() {
		if root.Constraint != nil {
			continue
		}
		if err := pem.Encode(text, &pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}); err != nil {
			return fmt.Errorf("cannot write the certificates: %w", err)
		}
	}
	if err := os.WriteFile(path, text.Bytes(), 0o600); err != nil {
		return fmt.Errorf("cannot write the certificates: %w", err)
	}
	return nil
}
