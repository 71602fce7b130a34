package restic

import (
	"bytes"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// writeRoots writes the certificates of the public authorities into a file, because the image has none. It leaves out
// authorities that are trusted only with constraints: a file cannot have constraints.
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
	// Another restic can be reading the file.
	file, err := os.CreateTemp(filepath.Dir(path), "certificates")
	if err != nil {
		return fmt.Errorf("cannot write the certificates: %w", err)
	}
	_, err = text.WriteTo(file)
	if err := errors.Join(err, file.Close(), os.Rename(file.Name(), path)); err != nil {
		return fmt.Errorf("cannot write the certificates: %w", err)
	}
	return nil
}
