package trial

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// Traits of a release are what the agent has to know about its data.
type Traits struct {
	// Format has the columns that a server shows: Migrations, NeedsIndex and ExactFloats.
	Format compatibility.Format
	// Scripts are the migrations, like "sysdb 00010-collection-schema.sqlite.sql".
	Scripts []string
	// ForeignTables are those that the erasure does not know.
	ForeignTables []string
}

// Probe the release that wrote the data, on a copy in an empty folder.
func (d *Data) Probe(ctx context.Context, folder string) (Traits, error) {
	traits := Traits{Format: compatibility.Format{Migrations: compatibility.Migrations(d.migrations)}}
	db, err := sqlite.Immutable(ctx, d.folder)
	if err != nil {
		return traits, err
	}
	defer db.Close()
	traits.Scripts, err = texts(ctx, db, `SELECT dir || ' ' || filename FROM migrations ORDER BY dir, version`)
	if err != nil {
		return traits, err
	}
	tables, err := texts(ctx, db, `SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 ORDER BY name`)
	if err != nil {
		return traits, err
	}
	traits.ForeignTables = slices.DeleteFunc(tables, erase.KnowsTable)
	indexes, err := texts(ctx, db, `SELECT id FROM segments WHERE scope = 'VECTOR'`)
	if err != nil {
		return traits, err
	}
	err = os.CopyFS(folder, os.DirFS(d.folder))
	for _, index := range indexes {
		err = errors.Join(err, os.RemoveAll(filepath.Join(folder, index)))
	}
	if err != nil {
		return traits, fmt.Errorf("cannot copy the data without its indexes: %w", err)
	}
	return traits, with(ctx, d.from.Program, folder, func(chroma *client.Client) (err error) {
		traits.Format.ExactFloats, err = keepsFloats(ctx, chroma)
		if err != nil {
			return err
		}
		traits.Format.NeedsIndex, err = failsQuery(ctx, chroma)
		return err
	})
}

func texts(ctx context.Context, db sqlite.Reader, query string) (all []string, err error) {
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		all = append(all, "")
		return row.Scan(&all[len(all)-1])
	}, query)
	return all, err
}

// keepsFloats says whether floats of metadata return unchanged. A server that rounds changes about one in seven.
func keepsFloats(ctx context.Context, chroma *client.Client) (bool, error) {
	collection, err := create(ctx, chroma, "floats", "", nil)
	if err != nil {
		return false, err
	}
	sent, shares, random := numbered(0, 500, "floats"), map[string]float64{}, rand.New(rand.NewPCG(1, 1))
	for i, name := range sent.IDs {
		shares[name] = random.Float64()
		sent.Metadatas[i][keyShare] = shares[name]
	}
	if err := chroma.Add(ctx, collection, sent); err != nil {
		return false, err
	}
	found, err := chroma.Get(ctx, collection, client.Selection{Include: []string{"metadatas"}})
	exact := 0
	for i, name := range found.IDs {
		number, _ := found.Metadatas[i][keyShare].(json.Number)
		if share, err := number.Float64(); err == nil && share == shares[name] {
			exact++
		}
	}
	return exact == len(shares), err
}

// failsQuery says whether the server refuses to search the collection whose index it has flushed.
func failsQuery(ctx context.Context, chroma *client.Client) (bool, error) {
	collection, err := chroma.Collection(ctx, records)
	if err != nil {
		return false, err
	}
	_, err = chroma.Query(ctx, collection.ID, client.Query{Embeddings: [][]float32{vector(1, "query")}, Results: 1, Include: []string{"distances"}})
	if refusal := (*client.Error)(nil); errors.As(err, &refusal) {
		return true, nil
	}
	return false, err
}
