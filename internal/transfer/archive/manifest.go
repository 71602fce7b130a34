// Package archive reads and writes the folder of a backup that was made through the API. docs/development/records.md
// describes it for other programs.
package archive

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Version of the format. A change that an older reader would misread needs a new one.
const Version = 1

// ManifestFile lists the collections of an archive.
const ManifestFile = "manifest.json"

const (
	format     = "function-chroma-records"
	recordsDir = "collections"
)

// Files of an archive, below its folder.
func Files() []string { return []string{ManifestFile, recordsDir} }

// A manifest lists all that an archive has. It is written last, so a folder without one is no archive.
type manifest struct {
	Format      string              `json:"format"`
	Version     int                 `json:"version"`
	Databases   []transfer.Database `json:"databases"`
	Collections []entry             `json:"collections"`
	// Incomplete names what the source had, and the archive lacks.
	Incomplete []string `json:"incomplete,omitempty"`
}

// An entry of a manifest.
type entry struct {
	transfer.Collection

	File    string `json:"file"`
	Records int    `json:"records"`
	SHA256  string `json:"sha256"`
}

// fileOf a collection. Its name stays the same from backup to backup, and has no text of a user.
func fileOf(path transfer.Path) string {
	sum := sha256.Sum256([]byte(path.Tenant + "\x00" + path.Database + "\x00" + path.Name))
	return recordsDir + "/" + hex.EncodeToString(sum[:16]) + ".jsonl"
}

// ErrDamaged says that an archive does not have what its manifest lists.
var ErrDamaged = errors.New("the backup is damaged")

func parseManifest(text []byte) (m manifest, err error) {
	var head struct {
		Format  string `json:"format"`
		Version int    `json:"version"`
	}
	if err := json.Unmarshal(text, &head); err != nil || head.Format != format {
		return m, fmt.Errorf("%w: %s is not a manifest of the format %s", ErrDamaged, ManifestFile, format)
	}
	if head.Version != Version {
		return m, fmt.Errorf("the backup has version %d of its format, and this release reads version %d: upgrade function-chroma", head.Version, Version)
	}
	if err := json.Unmarshal(text, &m); err != nil {
		return m, fmt.Errorf("%w: %s: %w", ErrDamaged, ManifestFile, err)
	}
	for i, one := range m.Collections {
		m.Collections[i] = converted(one)
		if !filepath.IsLocal(one.File) {
			return m, fmt.Errorf("%w: the file of %s is outside of it", ErrDamaged, one.Path)
		}
	}
	return m, nil
}

func (m manifest) write(folder string) error {
	file, err := os.OpenFile(filepath.Join(folder, ManifestFile), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) //nolint:gosec // The caller names the folder.
	if err != nil {
		return err
	}
	return errors.Join(writeLine(file, m), file.Close())
}

// MarkSuspect marks all collections of a saved archive. It is for a cause that shows only after they were read.
func MarkSuspect(folder, cause string) error {
	path := filepath.Join(folder, ManifestFile)
	text, err := os.ReadFile(path) //nolint:gosec // The caller names the folder.
	if err != nil {
		return err
	}
	saved, err := parseManifest(text)
	if err != nil {
		return err
	}
	for i := range saved.Collections {
		saved.Collections[i].Suspect = cause
	}
	if err := os.Remove(path); err != nil {
		return err
	}
	return saved.write(folder)
}
