package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A Lag is a collection whose log has entries that the server has not applied.
type Lag struct {
	Collection

	// Entry is the number of the first one.
	Entry int64
}

// Lagging returns the collections of a running server whose writes are not all applied. Each write lags for a moment.
func Lagging(ctx context.Context, folder string) (found []Lag, err error) {
	v, err := Open(ctx, folder)
	if errors.Is(err, ErrEmpty) || errors.Is(err, ErrUnknownFormat) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	found, err = v.lagging(ctx)
	// The server applies nothing until a collection has a dimension.
	return slices.DeleteFunc(found, func(lag Lag) bool { return lag.dimension == 0 }), err
}

func (v *Volume) lagging(ctx context.Context) (found []Lag, err error) {
	first := map[string]int64{}
	if err := v.each(ctx, func(row scanner) error {
		id, entry := "", int64(0)
		err := row.Scan(&id, &entry)
		first[id] = entry
		return err
	}, `SELECT collection, entry FROM (SELECT collection, (SELECT min(seq_id) FROM embeddings_queue WHERE topic = ? || collection
			AND seq_id > coalesce((SELECT seq_id FROM max_seq_id WHERE segment_id = s.id), 0)) AS entry
		FROM segments s WHERE scope = 'METADATA') WHERE entry IS NOT NULL`, (&Collection{}).topic()); err != nil || len(first) == 0 {
		return nil, err
	}
	collections, err := v.positions(ctx)
	for _, c := range collections {
		if entry := first[c.ID]; entry != 0 {
			found = append(found, Lag{Collection: c, Entry: entry})
		}
	}
	return found, err
}

// An obstacle keeps the server from applying an entry of the log.
type obstacle int

const (
	obstacleNone obstacle = iota
	// obstacleDocument is a document that is no text. It ends the server's only compactor, so the writes to all collections fail.
	obstacleDocument
	// obstacleSize is more metadata than the server's SQL statements can hold. All requests to the collection fail.
	obstacleSize
)

// The server's SQLite takes 32,766 variables in one statement. A value needs six, and a key to remove needs one.
const mostValues, mostKeys = 5461, 32765

func obstacleIn(m metadata) obstacle {
	scalars, items, lists, nulls := 0, 0, 0, 0
	for _, text := range m {
		switch parsed, _ := parseValue(text); {
		case string(text) == "null":
			nulls++
		case parsed.isList:
			lists, items = lists+1, items+len(parsed.items)
		default:
			scalars++
		}
	}
	switch document := m[keyDocument]; {
	case max(scalars, items) > mostValues, nulls+max(scalars, lists) > mostKeys:
		return obstacleSize
	case document != nil && document[0] != '"':
		return obstacleDocument
	}
	return obstacleNone
}

// removeObstacles from the entries that the server has yet to apply, and return a message if there were any. No client has seen these
// entries take effect.
func (v *Volume) removeObstacles(ctx context.Context) (message string, err error) {
	lags, err := v.lagging(ctx)
	if err != nil {
		return "", err
	}
	for i := range lags {
		obstacles, err := v.obstacles(ctx, &lags[i])
		if err != nil {
			return "", err
		}
		for number, found := range obstacles {
			if err := v.removeObstacle(ctx, number, found); err != nil {
				return "", err
			}
			if sentence := found.remedy(lags[i].Name); !strings.Contains(message, sentence) {
				message += " " + sentence
			}
		}
	}
	return message, nil
}

// obstacles by the numbers of their entries.
func (v *Volume) obstacles(ctx context.Context, lag *Lag) (map[int64]obstacle, error) {
	all, number, text := map[int64]obstacle{}, int64(0), []byte{}
	err := v.each(ctx, func(row scanner) error {
		err := row.Scan(&number, &text)
		parsed, _ := parseMetadata(text) // The server never writes unreadable metadata.
		if found := obstacleIn(parsed); found != obstacleNone {
			all[number] = found
		}
		return err
	}, `SELECT seq_id, metadata FROM embeddings_queue WHERE topic = ? AND seq_id >= ?`, lag.topic(), lag.Entry)
	return all, err
}

func (v *Volume) removeObstacle(ctx context.Context, number int64, found obstacle) error {
	if found == obstacleDocument {
		return v.exec(ctx, `UPDATE embeddings_queue SET metadata = json_remove(metadata, '$."`+keyDocument+`"') WHERE seq_id = ?`, number)
	}
	// The entry keeps its number, and deletes a record that does not exist.
	return v.exec(ctx, `UPDATE embeddings_queue SET operation = ?, id = lower(hex(randomblob(16))), vector = NULL, encoding = NULL,
		metadata = '{}' WHERE seq_id = ?`, opDelete, number)
}

// remedy says what removeObstacle has done in a collection.
func (o obstacle) remedy(collection string) string {
	if o == obstacleDocument {
		return fmt.Sprintf("The agent removed the key %s from a write to %q, because its value was no text.", keyDocument, collection)
	}
	return fmt.Sprintf("The agent dropped a failed write of one record to %q, because it had too much metadata.", collection)
}
