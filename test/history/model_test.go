package history

import (
	"archive/tar"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// A place is the tenant, the database and the name of a collection, with slashes between them.
type place string

func (p place) parts() (tenant, database, name string) {
	all := strings.SplitN(string(p), "/", 3)
	return all[0], all[1], all[2]
}

// open returns the client for the database of a collection, and the collection.
func (p place) open(t *testing.T, chroma *client.Client) (*client.Client, client.Collection, error) {
	t.Helper()
	tenant, database, name := p.parts()
	chroma = chroma.In(tenant, database)
	collection, err := chroma.Collection(t.Context(), name)
	return chroma, collection, err
}

func (p place) path(id string) string {
	tenant, database, _ := p.parts()
	return "/tenants/" + tenant + "/databases/" + database + "/collections/" + id
}

// A model has the vectors that clients have written. It decides whether the agent may return another vector than Chroma alone. A nil vector
// is not known.
type model map[place]map[string][]float32

// unpack a folder of Chroma 0.x, and return its vectors.
func unpack(t *testing.T, archive, folder string) model {
	t.Helper()
	file, err := os.Open(archive)
	must(t, err)
	defer file.Close()
	plain, err := gzip.NewReader(file)
	must(t, err)
	for entries := tar.NewReader(plain); ; {
		entry, err := entries.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		must(t, err)
		if path := filepath.Join(folder, entry.Name); entry.Typeflag == tar.TypeReg {
			text, err := io.ReadAll(entries)
			must(t, errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, text, 0o600)))
		}
	}
	written := model{}
	text, err := os.ReadFile(filepath.Join(folder, "vectors.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	must(t, errors.Join(err, json.Unmarshal(text, &written), os.Remove(filepath.Join(folder, "vectors.json")))) // An erasure would name it.
	return written
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
