package volume

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// An Inspection of a volume.
type Inspection struct {
	// Formats that the data can have. The migrations do not tell all formats apart. None: Chroma 0.x wrote the data.
	// The format is unknown if a later release has added an index or a table.
	Formats []string `json:"formats"`
	// Versions that opened the data: the highest one of each product. Empty: no agent has recorded them.
	Versions []compatibility.Version `json:"versions,omitempty"`
	// Last version that opened the data.
	Last compatibility.Version `json:"last,omitzero"`
	// Starts of a server on the volume.
	Starts int `json:"starts"`
	// Migrations says what is wrong with the rows of this table. Empty: nothing is.
	Migrations string `json:"migrations,omitempty"`
	// Collections with their indexes and logs.
	Collections []*repair.Check `json:"collections"`
}

// Inspect the volume, and change nothing.
func Inspect(ctx context.Context, db sqlite.Reader) (*Inspection, error) {
	layout, err := chromadb.Layout(ctx, db)
	if err != nil {
		return nil, err
	}
	found := &Inspection{Formats: layout.Formats(), Migrations: inspectMigrations(ctx, db)}
	if migrations, err := chromadb.ReadMigrations(ctx, db); err != nil || migrations != layout {
		found.Formats = []string{compatibility.FormatUnknown}
	}
	found.Starts, err = chromadb.Starts(ctx, db)
	if err != nil {
		return nil, err
	}
	s, err := state.Read(db.Folder())
	if err != nil {
		return nil, err
	}
	record := s.Record.After(found.Starts)
	found.Versions, found.Last = record.Highest, record.Last
	collections, err := chromadb.Collections(ctx, db)
	if err != nil {
		return nil, err
	}
	for _, collection := range collections {
		c, err := repair.CheckCollection(ctx, db, collection)
		if err != nil {
			return nil, err
		}
		c.Close()
		found.Collections = append(found.Collections, c)
	}
	return found, nil
}

// inspectMigrations says what keeps a known server from starting. Empty: nothing does.
func inspectMigrations(ctx context.Context, db sqlite.Reader) string {
	switch conversion, err := chromadb.CheckApplied(ctx, db); {
	case err != nil:
		return err.Error()
	case len(conversion) > 0:
		return "the rows have SHA-256 hashes or another form that the server refuses; the agent converts them before a start"
	}
	return ""
}
