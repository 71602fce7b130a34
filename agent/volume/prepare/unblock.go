package prepare

import (
	"context"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// An obstacle keeps the server from applying an entry of the log.
type obstacle int

const (
	obstacleNone obstacle = iota
	// obstacleDocument is a document that is no text. It ends the server's only compactor, so the writes to all
	// collections fail.
	obstacleDocument
	// obstacleSize is more metadata than the server's SQL statements can hold. All requests to the collection fail.
	obstacleSize
)

// The server's SQLite takes 32,766 variables in one statement. A value needs six, and a key to remove needs one.
const mostValues, mostKeys = 5461, 32765

func obstacleIn(m chromadb.Metadata) obstacle {
	scalars, items, lists, nulls := 0, 0, 0, 0
	for _, text := range m {
		switch parsed, _ := chromadb.ParseValue(text); {
		case string(text) == "null":
			nulls++
		case parsed.IsList:
			lists, items = lists+1, items+len(parsed.Items)
		default:
			scalars++
		}
	}
	switch document := m[chromadb.KeyDocument]; {
	case max(scalars, items) > mostValues, nulls+max(scalars, lists) > mostKeys:
		return obstacleSize
	case document != nil && document[0] != '"':
		return obstacleDocument
	}
	return obstacleNone
}

// repairNeighbors of the collections that crash the server, and return a message if there were any.
func repairNeighbors(ctx context.Context, db sqlite.Writer) (message string, err error) {
	names, err := chromadb.RepairNeighbors(ctx, db)
	if err != nil || len(names) == 0 {
		return "", err
	}
	others := ""
	if len(names) > 1 {
		others = fmt.Sprintf(" and %d more", len(names)-1)
	}
	return fmt.Sprintf("The agent set max_neighbors of %q%s to %d, because 0 crashes the server.",
		names[0], others, chromadb.UsualNeighbors), nil
}

// removeObstacles from the settings, and from the entries that the server has yet to apply. It says what it has
// changed. No client has seen these entries take effect.
func removeObstacles(ctx context.Context, db sqlite.Writer) (sentences []string, err error) {
	repaired, err := repairNeighbors(ctx, db)
	if err != nil {
		return nil, err
	}
	if repaired != "" {
		sentences = append(sentences, repaired)
	}
	lags, err := chromadb.Lags(ctx, db)
	if err != nil {
		return nil, err
	}
	for i := range lags {
		obstacles, err := obstacles(ctx, db, &lags[i])
		if err != nil {
			return nil, err
		}
		for number, found := range obstacles {
			if err := removeObstacle(ctx, db, number, found); err != nil {
				return nil, err
			}
			if sentence := found.remedy(lags[i].Name); !slices.Contains(sentences, sentence) {
				sentences = append(sentences, sentence)
			}
		}
	}
	return sentences, nil
}

// obstacles by the numbers of their entries.
func obstacles(ctx context.Context, db sqlite.Reader, lag *chromadb.Lag) (map[int64]obstacle, error) {
	all := map[int64]obstacle{}
	err := eachUnapplied(ctx, db, lag, func(number int64, m chromadb.Metadata) {
		if found := obstacleIn(m); found != obstacleNone {
			all[number] = found
		}
	})
	return all, err
}

func eachUnapplied(
	ctx context.Context, db sqlite.Reader, lag *chromadb.Lag, visit func(number int64, m chromadb.Metadata),
) error {
	number, text := int64(0), []byte{}
	return db.Each(ctx, func(row sqlite.Scanner) error {
		err := row.Scan(&number, &text)
		parsed, _ := chromadb.ParseMetadata(text) // The server never writes unreadable metadata.
		visit(number, parsed)
		return err
	}, `SELECT seq_id, metadata FROM embeddings_queue WHERE topic = ? AND seq_id >= ?`, lag.Topic(), lag.Entry)
}

func removeObstacle(ctx context.Context, db sqlite.Writer, number int64, found obstacle) error {
	if found == obstacleDocument {
		return db.Exec(ctx, `UPDATE embeddings_queue
			SET metadata = json_remove(metadata, '$."`+chromadb.KeyDocument+`"') WHERE seq_id = ?`, number)
	}
	// The entry keeps its number, and deletes a record that does not exist.
	return db.Exec(ctx, `UPDATE embeddings_queue SET operation = ?, id = lower(hex(randomblob(16))),
		vector = NULL, encoding = NULL, metadata = '{}' WHERE seq_id = ?`, chromadb.OpDelete, number)
}

// remedy says what removeObstacle has done in a collection.
func (o obstacle) remedy(collection string) string {
	if o == obstacleDocument {
		return fmt.Sprintf("The agent removed the key %s from a write to %q, because its value was no text.",
			chromadb.KeyDocument, collection)
	}
	return fmt.Sprintf("The agent dropped a failed write of one record to %q, because it had too much metadata.",
		collection)
}
