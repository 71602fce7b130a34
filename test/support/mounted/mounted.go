// Package mounted writes folders as the kubelet does for a volume.
package mounted

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// Secret replaces all files in a folder at once: the link ..data leads to a new folder, and each file is a link through it.
func Secret(tb testing.TB, folder string, data map[string]string) {
	tb.Helper()
	version, err := os.MkdirTemp(folder, "..version") //nolint:usetesting // It must be in this folder.
	if err != nil {
		tb.Fatal(err)
	}
	for key, value := range data {
		_ = os.Symlink(filepath.Join("..data", key), filepath.Join(folder, key)) // An earlier version can have the key.
		err = errors.Join(err, os.WriteFile(filepath.Join(version, key), []byte(value), 0o600))
	}
	next := filepath.Join(folder, "..data_tmp")
	if err := errors.Join(err, os.Symlink(filepath.Base(version), next), os.Rename(next, filepath.Join(folder, "..data"))); err != nil {
		tb.Fatal(err)
	}
}

// Certificate returns a folder like that of a Secret of type kubernetes.io/tls.
func Certificate(tb testing.TB, pair tls.Certificate) string {
	tb.Helper()
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		tb.Fatal(err)
	}
	folder := tb.TempDir()
	Secret(tb, folder, map[string]string{
		"tls.crt": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]})),
		"tls.key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
	})
	return folder
}
