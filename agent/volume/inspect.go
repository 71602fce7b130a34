package volume

import (
	"context"

	"github.com/function-chroma/function-chroma/function/compatibility"
)

// An Inspection of a volume.
type Inspection struct {
	// Formats that the data can have. The migrations do not tell all formats apart. None: Chroma 0.x wrote the data.
	Formats []string `json:"formats"`
	// Versions that opened the data: the highest one of each product. Empty: no agent has recorded them.
	Versions []compatibility.Version `json:"versions,omitempty"`
	// Last version that opened the data.
	Last compatibility.Version `json:"last,omitzero"`
	// Starts of a server on the volume.
	Starts int `json:"starts"`
	// Collections with their indexes and logs.
	Collections []*Check `json:"collections"`
}

// Inspect the volume, and change nothing.
func (v *Volume) Inspect(ctx context.Context) (*Inspection, error) {
	migrations, err := read(ctx, v.database)
	if err != nil {
		return nil, err
	}
	found := &Inspection{Formats: migrations.Formats()}
	if found.Starts, err = v.starts(ctx); err != nil {
		return nil, err
	}
	s, err := readState(v.folder)
	if err != nil {
		return nil, err
	}
	record := s.Record.After(found.Starts)
	found.Versions, found.Last = record.Highest, record.Last
	collections, err := v.Collections(ctx)
	if err != nil {
		return nil, err
	}
	for _, collection := range collections {
		c, err := v.Check(ctx, collection)
		if err != nil {
			return nil, err
		}
		c.Close()
		found.Collections = append(found.Collections, c)
	}
	return found, nil
}

// starts of a server of Chroma 1.x: each one adds a row to this table.
func (v *Volume) starts(ctx context.Context) (count int, err error) {
	if exists, err := v.has(ctx, "acquire_write", "id"); err != nil || !exists {
		return 0, err
	}
	err = v.each(ctx, func(row scanner) error { return row.Scan(&count) }, `SELECT count(*) FROM acquire_write`)
	return count, err
}
