package sqlite

import (
	"context"
	"io"
)

// Database is the file with everything except the vector indexes.
const Database = "chroma.sqlite3"

// A Scanner reads the columns of a row.
type Scanner interface {
	Scan(columns ...any) error
}

// A Reader of the database.
type Reader interface {
	// Folder with the file of the database.
	Folder() string
	// Each runs a query and calls scan for each row. The function scan can run other statements.
	Each(ctx context.Context, scan func(Scanner) error, query string, arguments ...any) error
	// Number that a query returns. NULL and no row are 0.
	Number(ctx context.Context, query string, arguments ...any) (int64, error)
	// Has says whether the database has a table with a column.
	Has(ctx context.Context, table, column string) (bool, error)
	// Snapshot lets all queries of a function see the same data.
	Snapshot(ctx context.Context, read func() error) error
	// Local runs statements that change only the connection: its settings and its temporary tables.
	Local(ctx context.Context, query string, arguments ...any) error
}

// A Writer of the database.
type Writer interface {
	Reader

	// Exec runs statements that return nothing.
	Exec(ctx context.Context, query string, arguments ...any) error
	// Transaction makes all writes of a function, or none. Within another transaction, it is a part of that one.
	Transaction(ctx context.Context, write func() error) error
}

// A Handle is a *Stopped or a *Running.
type Handle interface {
	Reader
	io.Closer
}

// Immutable opens a database that nothing changes, and creates no file. So the volume can be mounted read-only.
func Immutable(ctx context.Context, folder string) (Handle, error) { //nolint:ireturn // It is neither of the two.
	return connect(ctx, folder, modeImmutable)
}
