package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"os"
	"path/filepath"
	"unicode/utf8"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A Draft is an archive while it is written. It is a target that starts empty, so a backup is verified like a copy.
// With a smaller interface, the engine would need more lines for type assertions than the trivial methods have.
type Draft struct {
	folder   string
	manifest manifest
	size     int64
	// surveyor can be nil. warnings has what it has found.
	surveyor Surveyor
	warnings map[transfer.Path][]string
}

// Create a draft in an empty folder.
func Create(folder string) (*Draft, error) {
	empty := manifest{Format: format, Version: Version, Databases: []transfer.Database{}, Collections: []entry{}}
	draft := &Draft{folder: folder, manifest: empty, warnings: map[transfer.Path][]string{}}
	return draft, os.Mkdir(filepath.Join(folder, recordsDir), 0o700)
}

// Finish the archive with the names of what it lacks, and return the size of its records in bytes.
func (d *Draft) Finish(incomplete []string) (int64, error) {
	d.manifest.Incomplete = incomplete
	return d.size, d.manifest.write(d.folder)
}

// Catalog is empty.
func (*Draft) Catalog(context.Context, transfer.Selection) (transfer.Catalog, error) {
	return transfer.Catalog{AllTenants: true}, nil
}

// Read fails, because the catalog is empty.
func (*Draft) Read(context.Context, transfer.Collection) (transfer.Reader, error) {
	return nil, transfer.ErrGone
}

// Admit accepts every collection unchanged.
func (*Draft) Admit(context.Context, transfer.Collection, *transfer.Collection) (transfer.Admission, error) {
	return transfer.Admission{}, nil
}

// CreateDatabase lists it in the manifest.
func (d *Draft) CreateDatabase(_ context.Context, database transfer.Database) error {
	d.manifest.Databases = append(d.manifest.Databases, database)
	return nil
}

// Write creates the file of a collection.
func (d *Draft) Write(_ context.Context, desired transfer.Collection, _ *transfer.Collection) (transfer.Writer, error) {
	listed := entry{Collection: desired, File: fileOf(desired.Path)}
	listed.Sparse = false // A restore searches for sparse vectors only where there are some.
	file, err := os.OpenFile(filepath.Join(d.folder, listed.File), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	w := &writer{records: newRecords(file), draft: d, listed: listed, sum: sha256.New()}
	if d.surveyor != nil {
		w.survey = d.surveyor.SurveyBackup(desired)
	}
	return w, nil
}

type writer struct {
	*records

	draft  *Draft
	listed entry
	sum    hash.Hash
	// survey can be nil.
	survey transfer.Survey
}

func (w *writer) Record(searches []transfer.Search) { w.listed.Searches = searches }

func (w *writer) Add(_ context.Context, all []transfer.Record) error {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for _, record := range all {
		if _, exists := w.lines[transfer.KeyOf(record.ID)]; exists {
			continue
		}
		if !utf8.ValidString(record.ID) {
			return transfer.RecordError{Cause: errors.New("its ID is not UTF-8")}
		}
		text := &bytes.Buffer{}
		if err := writeLine(text, lineOf(record)); err != nil {
			return transfer.RecordError{Cause: err}
		}
		if _, err := w.file.WriteAt(text.Bytes(), w.size()); err != nil {
			return fmt.Errorf("cannot write the temporary copy: %w", err)
		}
		w.sum.Write(text.Bytes())
		w.index(record.ID, text.Len())
		w.listed.Sparse = w.listed.Sparse || record.Metadata.HasSparse()
		if w.survey != nil {
			w.survey.Add(record)
		}
	}
	return nil
}

var errAppendOnly = errors.New("a record of a backup cannot be changed")

func (*writer) Replace(context.Context, []transfer.Change) error { return errAppendOnly }
func (*writer) Delete(context.Context, []string) error           { return errAppendOnly }

// Close lists the collection with the records that it has. A full disk can have left a part of one more.
func (w *writer) Close(context.Context) error {
	w.listed.Records, w.listed.SHA256 = len(w.lines), hex.EncodeToString(w.sum.Sum(nil))
	w.draft.manifest.Collections = append(w.draft.manifest.Collections, w.listed)
	if w.survey != nil {
		w.draft.warnings[w.listed.Path] = w.survey.Warnings()
	}
	w.draft.size += w.size()
	return errors.Join(w.file.Truncate(w.size()), w.file.Close())
}
