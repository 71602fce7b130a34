package repository

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/catalog"
)

// The list of collections is one more key in the small file of a copy. A file of its own would stay on a restored
// volume, but the agent of each release writes this one again before the first server starts.
const (
	fileState      = "function-chroma.json"
	keyCollections = "collections"
)

// ListCollections in a copy, so that a restore can read them without the database. It returns the value for
// Contents.Set.
func ListCollections(folder string, all []chromadb.Collection) (set string, err error) {
	return setOf(all), AddToState(folder, keyCollections, all)
}

// AddToState adds a key to the small file of a copy.
func AddToState(folder, key string, value any) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("cannot add the %s to the copy: %w", key, err)
		}
	}()
	path, state := filepath.Join(folder, fileState), map[string]json.RawMessage{}
	info, statErr := os.Stat(path)
	text, readErr := os.ReadFile(path)
	if err := errors.Join(statErr, readErr, json.Unmarshal(text, &state)); err != nil {
		return err
	}
	state[key], err = json.Marshal(value)
	if err != nil {
		return err
	}
	text, err = json.Marshal(state)
	if err != nil {
		return err
	}
	// copiedAt needs the time of this file.
	return errors.Join(os.WriteFile(path, text, 0o600), os.Chtimes(path, info.ModTime(), info.ModTime()))
}

// ReadState reads what AddToState has added to a snapshot.
func (r Repository) ReadState(ctx context.Context, id, key string, value any) error {
	text, err := r.ReadFile(ctx, id, fileState)
	if err != nil {
		return err
	}
	state := map[string]json.RawMessage{}
	if err := json.Unmarshal(text, &state); err != nil {
		return err
	}
	return json.Unmarshal(state[key], value)
}

// setOf collections is a hash of their IDs.
func setOf(all []chromadb.Collection) string {
	ids := make([]string, len(all))
	for i := range all {
		ids[i] = all[i].ID
	}
	slices.Sort(ids)
	sum := sha256.Sum256([]byte(strings.Join(ids, "\n")))
	return hex.EncodeToString(sum[:8])
}

// collections of a snapshot. Without a list, it downloads the database.
func (r Repository) collections(ctx context.Context, of catalog.Backup) (all []chromadb.Collection, err error) {
	if of.Set == "" {
		return r.collectionsInDatabase(ctx, of.ID)
	}
	err = r.ReadState(ctx, of.ID, keyCollections, &all)
	return all, err
}

func (r Repository) collectionsInDatabase(ctx context.Context, id string) (all []chromadb.Collection, err error) {
	folder := filepath.Join(r.Scratch, "earlier")
	if err := os.RemoveAll(folder); err != nil { // A container that was killed leaves it.
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	if err := r.RestoreMatching(ctx, id, folder, sqlite.Database+"*"); err != nil {
		return nil, err
	}
	v, err := chromadb.Open(ctx, folder, sqlite.OpenStopped)
	if err != nil {
		return nil, err
	}
	all, err = chromadb.Collections(ctx, v)
	return all, errors.Join(err, v.Close())
}
