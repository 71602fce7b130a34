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
	var file brake.Tables
	sizeErr := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&file.Size) },
		`SELECT page_count * page_size FROM pragma_page_count, pragma_page_size`)
	disk, err := sqlite.Space(ctx, db)
	wal := sqlite.StatWAL(g.Folder).Size
	// Most volumes have room for their whole database, so nothing needs counting.
	if err := errors.Join(sizeErr, err); err != nil || file.FitsDrop(1, disk, wal) {
		return true, err
	}
	tables, tablesErr := brake.ReadTables(ctx, db)
	part, err := brake.ReadPart(ctx, db, drop)
	return tables.FitsDrop(part, disk, wal), errors.Join(tablesErr, err)
}
