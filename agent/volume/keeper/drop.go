package keeper

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// RefusalOf a drop that would fill the disk. It is empty if the drop fits, and in any doubt.
func (m *RoomMaker) RefusalOf(ctx context.Context, drop brake.Drop) string {
	switch fits, err := m.Gauge.fits(ctx, drop); {
	case err == nil && !fits:
		return brake.MessageForDrop(m.Gauge.Name)
	case unlessUnready(err) != nil && ctx.Err() == nil:
		m.Log(err)
	}
	return ""
}

// fits does not depend on the budget, because a large collection needs more than the room at which the brake begins.
func (g *Gauge) fits(ctx context.Context, drop brake.Drop) (_ bool, err error) {
	db, err := chromadb.Open(ctx, g.Folder, sqlite.OpenRunning)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	var size float64
	sizeErr := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&size) },
		`SELECT page_count * page_size FROM pragma_page_count, pragma_page_size`)
	disk, err := sqlite.Space(ctx, db)
	space := brake.SpaceForWAL(disk, sqlite.StatWAL(g.Folder).Size)
	// Most volumes have room for their whole database, so nothing needs counting.
	if err := errors.Join(sizeErr, err); err != nil || size <= space {
		return true, err
	}
	tables, tablesErr := brake.ReadTables(ctx, db)
	weight, err := brake.ReadWeight(ctx, db, drop)
	return tables.WALOfDrop(weight) <= space, errors.Join(tablesErr, err)
}
