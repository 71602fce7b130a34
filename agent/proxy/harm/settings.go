package harm

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// mostNeighbors in a vector index. Each takes 8 bytes for every record, and Chroma can apply no write if it cannot allocate them.
// With no neighbors, the server crashes.
const mostNeighbors = 100_000

// neighborPaths lead to the number of neighbors.
var neighborPaths = [][]string{ //nolint:gochecknoglobals // They never change.
	{"metadata", "hnsw:M"},
	{"configuration", "hnsw", "max_neighbors"},
	{"new_configuration", "hnsw", "max_neighbors"},
	{"schema", "defaults", "float_list", "vector_index", "config", "hnsw", "max_neighbors"},
	{"schema", "keys", "#embedding", "float_list", "vector_index", "config", "hnsw", "max_neighbors"},
}

// settings are the rules for creating and changing a collection.
type settings struct{ found error }

func (s *settings) see(path []step, token []byte) (skip bool) {
	for _, keys := range neighborPaths {
		if s.found != nil || len(path) > len(keys) || !slices.EqualFunc(path, keys[:len(path)], hasKey) {
			continue
		}
		name := strings.Join(keys[:len(path)], ".")
		switch number, err := strconv.ParseFloat(string(token), 64); {
		case len(path) == len(keys) && err == nil && (number < 1 || number > mostNeighbors):
			s.found = Error(fmt.Sprintf("%s is %s, which would break the collection or crash the server. Use 1 to %d. The default is 16.",
				name, token, mostNeighbors))
		case len(path) == 0 && token[0] == '[':
			s.found = Error("The body is a list. Send a JSON object.")
		case len(path) < len(keys) && token[0] == '[': // Chroma reads the fields by their position, which depends on its version.
			s.found = Error(name + " is a list. Send a JSON object.")
		}
	}
	return false
}

// hasKey also knows the earlier names in a schema, which Chroma still reads.
func hasKey(s step, key string) bool {
	switch s.key {
	case "key_overrides":
		return key == "keys"
	case "#float_list", "$vector_index":
		return key == s.key[1:]
	}
	return key == s.key
}

func (s *settings) harm() error { return s.found }
