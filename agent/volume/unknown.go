package volume

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// HasUnknownFormat says whether only the running server can read the data.
func HasUnknownFormat(ctx context.Context, folder string) bool {
	v, err := chromadb.Open(ctx, folder, sqlite.OpenRunning)
	if err == nil {
		_ = v.Close() // It was only read.
	}
	return errors.Is(err, chromadb.ErrUnknownFormat)
}

// Tenants in data of any format that still has their table.
func Tenants(ctx context.Context, folder string) (names []string, err error) {
	v, err := chromadb.OpenAny(ctx, folder, sqlite.OpenRunning)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	err = v.Each(ctx, func(row sqlite.Scanner) error {
		names = append(names, "")
		return row.Scan(&names[len(names)-1])
	}, `SELECT id FROM tenants`)
	return names, err
}
