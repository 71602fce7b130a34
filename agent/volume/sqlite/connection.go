package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"

	driver "modernc.org/sqlite" // It needs no cgo.
	codes "modernc.org/sqlite/lib"
)

// A mode in which SQLite opens a file.
type mode string

const (
	modeRead   mode = "ro"
	modeWrite  mode = "rw"
	modeCreate mode = "rwc"
	// modeImmutable takes no locks, and ignores the journals.
	modeImmutable mode = "ro&immutable=1"
)

// busyTimeout is how many milliseconds a statement waits for a lock.
const busyTimeout = "1000"

// A connection that reads.
type connection struct {
	folder, file string
	// conn is the only connection of the pool, so that its settings and its temporary tables hold for all statements.
	pool *sql.DB
	conn *sql.Conn
	// statements are prepared once, because a volume can have thousands of collections.
	statements    map[string]*sql.Stmt
	inTransaction bool
}

func connect(ctx context.Context, folder string, m mode) (*connection, error) {
	file, err := filepath.Abs(filepath.Join(folder, Database))
	if err != nil {
		return nil, fmt.Errorf("cannot find the database: %w", err)
	}
	address := url.URL{Scheme: "file", Path: file, RawQuery: "_pragma=busy_timeout(" + busyTimeout + ")&mode=" + string(m)}
	pool, err := sql.Open("sqlite", address.String())
	if err != nil {
		return nil, fmt.Errorf("cannot open %s: %w", file, err)
	}
	connections.add(file)
	conn, err := pool.Conn(ctx)
	if err != nil {
		connections.remove(file)
		return nil, errors.Join(fmt.Errorf("cannot read %s: %w", Database, err), pool.Close())
	}
	return &connection{folder: folder, file: file, pool: pool, conn: conn, statements: map[string]*sql.Stmt{}}, nil
}

// Close the database.
func (c *connection) Close() (err error) {
	defer connections.remove(c.file)
	for _, statement := range c.statements {
		err = errors.Join(err, statement.Close())
	}
	if err := errors.Join(err, c.conn.Close(), c.pool.Close()); err != nil {
		return fmt.Errorf("cannot close %s: %w", Database, err)
	}
	return nil
}

func (c *connection) Folder() string { return c.folder }

func (c *connection) statement(ctx context.Context, query string) (statement *sql.Stmt, err error) {
	if statement = c.statements[query]; statement == nil {
		if statement, err = c.conn.PrepareContext(ctx, query); err != nil {
			return nil, err //nolint:wrapcheck // The callers add the context.
		}
		c.statements[query] = statement
	}
	return statement, nil
}

func (c *connection) Each(ctx context.Context, scan func(Scanner) error, query string, arguments ...any) error {
	statement, err := c.statement(ctx, query) //nolint:sqlclosecheck // Close closes all of them.
	if err != nil {
		return fmt.Errorf("cannot read %s: %w", Database, err)
	}
	rows, err := statement.QueryContext(ctx, arguments...)
	if err != nil {
		return fmt.Errorf("cannot read %s: %w", Database, err)
	}
	defer rows.Close()
	for rows.Next() {
		if err := scan(rows); err != nil {
			return fmt.Errorf("cannot read a row of %s: %w", Database, err)
		}
	}
	if err := rows.Err(); err != nil {
		return fmt.Errorf("cannot read %s: %w", Database, err)
	}
	return nil
}

func (c *connection) Number(ctx context.Context, query string, arguments ...any) (int64, error) {
	found := sql.NullInt64{}
	err := c.Each(ctx, func(row Scanner) error { return row.Scan(&found) }, query, arguments...)
	return found.Int64, err
}

func (c *connection) Has(ctx context.Context, table, column string) (bool, error) {
	count, err := c.Number(ctx, `SELECT count(*) FROM pragma_table_info(?) WHERE name = ?`, table, column)
	return count > 0, err
}

func (c *connection) Snapshot(ctx context.Context, read func() error) error {
	return c.within(ctx, `BEGIN`, read)
}

func (c *connection) Local(ctx context.Context, query string, arguments ...any) error {
	return c.exec(ctx, query, arguments...)
}

func (c *connection) exec(ctx context.Context, query string, arguments ...any) error {
	statement, err := c.statement(ctx, query) //nolint:sqlclosecheck // Close closes all of them.
	if err == nil {
		_, err = statement.ExecContext(ctx, arguments...)
	}
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", Database, err)
	}
	return nil
}

// within a transaction that this statement begins.
func (c *connection) within(ctx context.Context, begin string, run func() error) error {
	if c.inTransaction {
		return run()
	}
	c.inTransaction = true
	defer func() { c.inTransaction = false }()
	err := c.exec(ctx, begin)
	if err == nil {
		err = run()
	}
	if err == nil {
		err = c.exec(ctx, `COMMIT`)
	}
	if err != nil {
		_ = c.exec(context.WithoutCancel(ctx), `ROLLBACK`) // SQLite may have done that already.
	}
	return err
}

// A writer is a connection that also writes.
type writer struct{ *connection }

func (w writer) Exec(ctx context.Context, query string, arguments ...any) error {
	return w.exec(ctx, query, arguments...)
}

func (w writer) Transaction(ctx context.Context, write func() error) error {
	return w.within(ctx, `BEGIN IMMEDIATE`, write)
}

// hasCode says whether SQLite has failed with this primary result code.
func hasCode(err error, code int) bool {
	const primary = 0xff
	failure, failed := errors.AsType[*driver.Error](err)
	return failed && failure.Code()&primary == code
}

// IsBusy says whether the server has kept a lock for too long. A later try can succeed.
func IsBusy(err error) bool {
	return hasCode(err, codes.SQLITE_BUSY) || errors.Is(err, errCheckpoint) || errors.Is(err, errReaders)
}

// IsFull says whether SQLite has failed for lack of space.
func IsFull(err error) bool { return hasCode(err, codes.SQLITE_FULL) }
