package continuous

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

// keyCursor in the small file of a full backup has its cursor, so that steps can follow it without a download.
const keyCursor = "cursor"

// A cursor says what a full backup and its steps have. The zero value has nothing.
type cursor struct {
	Version int `json:"version"`
	// Lineage is that of the volume's state, and Schema a hash of its tables and triggers.
	Lineage string `json:"lineage"`
	Schema  string `json:"schema"`
	// Rows of the catalog, and Logs of the collections. Both are sorted.
	Rows digests    `json:"rows"`
	Logs []position `json:"logs"`
	// Checksum is what the next step names as Previous.
	Checksum string `json:"checksum"`
	// Time and Reading say when the server last had this state.
	Time    time.Time `json:"time"`
	Reading reading   `json:"reading"`
	// Receipt of the last step, or of the full backup.
	Receipt receipt.Receipt `json:"receipt,omitzero"`
}

// A reading of the database. With the same connection and version, nothing has changed.
type reading struct {
	Connection string `json:"connection"`
	Version    int64  `json:"version"`
}

// A position is the last entry of a collection that clients have seen. Chroma applies each request as a whole.
type position struct {
	Collection string `json:"collection"`
	Entry      int64  `json:"entry"`
	// Anchor is a hash of that entry. A volume that went back in time gives its number to another write.
	Anchor string `json:"anchor"`

	// merged is the last entry that a compaction has changed.
	merged int64
}

func (p position) compare(other position) int { return strings.Compare(p.Collection, other.Collection) }

func topicOf(collection string) string { return (&chromadb.Collection{ID: collection}).Topic() }

// digests are one text in JSON, because there can be 100,000.
type digests []digest

func (d digests) MarshalText() ([]byte, error) {
	joined := make([]byte, 0, len(d)*len(digest{}))
	for i := range d {
		joined = append(joined, d[i][:]...)
	}
	return base64.StdEncoding.AppendEncode(nil, joined), nil
}

func (d *digests) UnmarshalText(text []byte) error {
	joined, err := base64.StdEncoding.AppendDecode(nil, text)
	if err != nil || len(joined)%len(digest{}) != 0 {
		return errDamaged
	}
	*d = make(digests, 0, len(joined)/len(digest{}))
	for one := range slices.Chunk(joined, len(digest{})) {
		*d = append(*d, digest(one))
	}
	return nil
}

// isVisible says whether clients can tell the state after a step from the one before.
func (s *step) isVisible() bool {
	return len(s.positions) > 0 || slices.ContainsFunc(s.removedRows, digest.visible) ||
		slices.ContainsFunc(s.rows, func(row []byte) bool { return digestOf(row).visible() })
}

// advance past a step.
func (c *cursor) advance(s *step) {
	added, gone := make([]digest, len(s.rows)), slices.Clone(s.positions)
	for i, row := range s.rows {
		added[i] = digestOf(row)
	}
	for _, id := range s.removedLogs {
		gone = append(gone, position{Collection: id})
	}
	c.Rows = changed(c.Rows, s.removedRows, added, digest.compare)
	c.Logs = changed(c.Logs, gone, s.positions, position.compare)
	c.Checksum, c.Time, c.Reading, c.Receipt = s.checksum, s.Time, s.Reading, s.Receipt
}

// changed returns a sorted list after some changes. Most steps have few, and some have 100,000.
func changed[T any](sorted, removed, added []T, compare func(a, b T) int) []T {
	kept := sorted[:0]
	for _, item := range slices.SortedFunc(slices.Values(removed), compare) {
		if i, found := slices.BinarySearchFunc(sorted, item, compare); found {
			kept, sorted = append(kept, sorted[:i]...), sorted[i+1:]
		}
	}
	kept = append(kept, sorted...)
	result := make([]T, 0, len(kept)+len(added))
	for _, item := range slices.SortedFunc(slices.Values(added), compare) {
		i, _ := slices.BinarySearchFunc(kept, item, compare)
		result, kept = append(append(result, kept[:i]...), item), kept[i:]
	}
	return append(result, kept...)
}

// Mark the verified copy of a database with its cursor, and return where it stands. Without a lineage, no steps can
// follow it.
func Mark(ctx context.Context, folder string) (lineage string, lastEntry int64, err error) {
	s, err := state.Read(folder)
	if err != nil || s.Lineage == "" {
		return "", 0, err
	}
	db, err := chromadb.Open(ctx, folder, sqlite.OpenStopped)
	if err != nil {
		return "", 0, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	if watched, err := isWatched(ctx, db, s); err != nil || !watched {
		return "", 0, err
	}
	c := cursor{Version: Version, Lineage: s.Lineage, Time: s.Copied, Checksum: originOf(s)}
	if c.Schema, err = hashOfSchema(ctx, db); err != nil {
		return "", 0, err
	}
	if c.Logs, err = readPositions(ctx, db); err != nil {
		return "", 0, err
	}
	for i := range c.Logs {
		if c.Logs[i].Anchor, err = anchorOf(ctx, db, c.Logs[i]); err != nil {
			return "", 0, err
		}
	}
	rows, _, err := readRows(ctx, db)
	c.Rows = slices.SortedFunc(maps.Keys(rows), digest.compare)
	if err != nil {
		return "", 0, err
	}
	return s.Lineage, c.lastEntry(), repository.AddToState(folder, keyCursor, c)
}

// lastEntry of the log, in any collection.
func (c *cursor) lastEntry() (last int64) {
	for _, p := range c.Logs {
		last = max(last, p.Entry)
	}
	return last
}

// originOf a copy is what its first step names as Previous.
func originOf(s state.State) string { return s.Lineage + "@" + s.Copied.UTC().Format(time.RFC3339Nano) }

// readRows of the catalog, with its tables.
func readRows(ctx context.Context, db sqlite.Reader) (map[digest][]byte, []table, error) {
	rows := map[digest][]byte{}
	catalog, err := readCatalog(ctx, db)
	for _, t := range catalog {
		err = errors.Join(err, t.each(ctx, db, func(row []byte) error {
			rows[digestOf(row)] = slices.Clone(row)
			return nil
		}, "true"))
	}
	return rows, catalog, err
}

// isWatched says whether the log has all writes, and would show an edit.
func isWatched(ctx context.Context, db sqlite.Reader, s state.State) (bool, error) {
	since, err := log.TrustedHistory(ctx, db, s)
	if err != nil || since.IsZero() {
		return false, err
	}
	edits, err := chromadb.ReadEdits(ctx, db)
	return edits.Watched && !edits.Any(), err
}

func anchorOf(ctx context.Context, db sqlite.Reader, p position) (string, error) {
	return hashOf(ctx, db, `SELECT concat_ws(' ', created_at, operation, id, hex(substr(vector, 1, 64)),
			iif(octet_length(metadata) < 65536, metadata, octet_length(metadata)))
		FROM embeddings_queue WHERE seq_id = ? AND topic = ?`, p.Entry, topicOf(p.Collection))
}

func hashOf(ctx context.Context, db sqlite.Reader, query string, arguments ...any) (string, error) {
	all := &rowEncoder{}
	err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(all) }, query, arguments...)
	sum := sha256.Sum256(all.text)
	return hex.EncodeToString(sum[:8]), err
}

// readPositions without their anchors. Deleted collections with a history count, for a restore to an earlier second.
func readPositions(ctx context.Context, db sqlite.Reader) (all []position, err error) {
	query := `SELECT c.id, (SELECT seq_id FROM max_seq_id WHERE segment_id = s.id),
			coalesce((SELECT merged FROM function_chroma_collections WHERE id = c.id), 0)
		FROM segments s JOIN collections c ON c.id = s.collection WHERE scope = 'METADATA'`
	if keeps, err := db.Has(ctx, "function_chroma_deleted", "id"); err != nil {
		return nil, err
	} else if keeps {
		query += ` UNION ALL SELECT d.id, coalesce((SELECT seq_id FROM max_seq_id WHERE segment_id = s.id), position),
				coalesce(merged, 0)
			FROM function_chroma_deleted d JOIN function_chroma_segments s ON s.collection = d.id
			WHERE scope = 'METADATA' AND whole AND d.id NOT IN (SELECT id FROM collections)`
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		p, entry := position{}, any(nil)
		err := row.Scan(&p.Collection, &entry, &p.merged)
		p.Entry = chromadb.NumberOf(entry)
		all = append(all, p)
		return err
	}, query)
	slices.SortFunc(all, position.compare)
	return all, err
}
