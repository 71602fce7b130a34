package chromadb

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// UsualNeighbors is Chroma's default of max_neighbors.
const UsualNeighbors = 16

// A neighborsPlace is a column in which Chroma stores max_neighbors.
type neighborsPlace struct {
	table, column string
	// collection of a row, the condition that its setting is 0, and the column with the default instead.
	collection, zero, usual string
}

func neighborsPlaces() []neighborsPlace {
	inJSON := func(column, path string) neighborsPlace {
		path = `'$.` + path + `.hnsw.max_neighbors'`
		return neighborsPlace{
			table: "collections", column: column, collection: "id", usual: fmt.Sprintf(`json_set(%s, %s, %d)`, column, path, UsualNeighbors),
			// The search for the text spares a start the parsing of all settings.
			zero: fmt.Sprintf(`iif(instr(%[1]s, '"max_neighbors":0') AND json_valid(%[1]s), %[1]s ->> %[2]s = 0, false)`, column, path),
		}
	}
	inMetadata := func(table, collection string) neighborsPlace {
		return neighborsPlace{
			table: table, column: "int_value", collection: collection, zero: `key = 'hnsw:M' AND int_value = 0`, usual: strconv.Itoa(UsualNeighbors),
		}
	}
	return []neighborsPlace{
		inJSON("config_json_str", "vector_index"),
		inJSON("schema_str", "defaults.float_list.vector_index.config"),
		inJSON("schema_str", `keys."#embedding".float_list.vector_index.config`),
		inMetadata("collection_metadata", "collection_id"),
		inMetadata("segment_metadata", "(SELECT collection FROM segments WHERE id = segment_id)"),
	}
}

// RepairNeighbors gives the default to each collection whose max_neighbors is 0, and returns their names. The server crashes when it
// creates such an index.
func RepairNeighbors(ctx context.Context, db sqlite.Writer) (names []string, err error) {
	script := ""
	for _, place := range neighborsPlaces() {
		exists, err := db.Has(ctx, place.table, place.column)
		before := len(names)
		if exists {
			err = errors.Join(err, db.Each(ctx, func(row sqlite.Scanner) error {
				names = append(names, "")
				return row.Scan(&names[len(names)-1])
			}, `SELECT name FROM collections WHERE id IN (SELECT `+place.collection+` FROM `+place.table+` WHERE `+place.zero+`)`))
		}
		if err != nil {
			return nil, err
		}
		if len(names) > before {
			script += fmt.Sprintf(`UPDATE %s SET %s = %s WHERE %s;`, place.table, place.column, place.usual, place.zero)
		}
	}
	if script == "" {
		return nil, nil
	}
	slices.Sort(names)
	return slices.Compact(names), db.Transaction(ctx, func() error { return db.Exec(ctx, script) })
}
