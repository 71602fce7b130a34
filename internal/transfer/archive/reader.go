package archive

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// An Archive is a source.
type Archive struct {
	folder   string
	manifest manifest
	entries  map[transfer.Path]entry
}

// Open an archive, and check each of its files.
func Open(folder string) (*Archive, error) {
	text, err := os.ReadFile(filepath.Join(folder, ManifestFile)) //nolint:gosec // The caller names the folder.
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	a := &Archive{folder: folder, entries: map[transfer.Path]entry{}}
	if a.manifest, err = parseManifest(text); err != nil {
		return nil, err
	}
	for _, one := range a.manifest.Collections {
		if sum, err := checksum(filepath.Join(folder, one.File)); err != nil || sum != one.SHA256 {
			return nil, fmt.Errorf("%w: the file of %s is missing, or has another checksum", ErrDamaged, one.Path)
		}
		a.entries[one.Path] = one
	}
	return a, nil
}

func checksum(path string) (string, error) {
	file, err := os.Open(path) //nolint:gosec // It is below the folder of the archive.
	if err != nil {
		return "", err
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return "", fmt.Errorf("cannot read %s: %w", path, err)
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// Incomplete names what the source had, and the archive lacks.
func (a *Archive) Incomplete() []string { return a.manifest.Incomplete }

// Catalog lists the chosen collections.
func (a *Archive) Catalog(_ context.Context, of transfer.Selection) (transfer.Catalog, error) {
	catalog := transfer.Catalog{AllTenants: true}
	catalog.Databases = slices.DeleteFunc(slices.Clone(a.manifest.Databases), func(d transfer.Database) bool { return !of.HasDatabase(d) })
	for _, one := range a.manifest.Collections {
		if of.Has(one.Path) {
			catalog.Collections = append(catalog.Collections, one.Collection)
		}
	}
	return catalog, nil
}

// Count the records of a collection.
func (a *Archive) Count(_ context.Context, collection transfer.Collection) (int, error) {
	return a.entries[collection.Path].Records, nil
}

// Read opens a collection.
func (a *Archive) Read(ctx context.Context, collection transfer.Collection) (transfer.Reader, error) {
	listed := a.entries[collection.Path]
	file, err := os.Open(filepath.Join(a.folder, listed.File))
	if err != nil {
		return nil, err
	}
	r := newRecords(file)
	err = r.eachID(ctx, func(id string, length int) error {
		r.index(id, length)
		return nil
	})
	if err == nil && len(r.lines) != listed.Records {
		err = fmt.Errorf("%w: %s has %d records instead of %d", ErrDamaged, listed.Path, len(r.lines), listed.Records)
	}
	if err != nil {
		_ = file.Close() // It was only read.
		return nil, err
	}
	return r, nil
}
