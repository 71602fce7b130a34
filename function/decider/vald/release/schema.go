package release

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"regexp"
	"sync"
)

// schemaJSON is the schema of a ValdRelease's spec in Vald v1.8.0: only names, types and limits. NOTICE names the source.
// make vald-parity compares the file with a checkout of Vald.
//
//go:embed schema.json
var schemaJSON []byte

// A Node of the schema names others by their index. Equal nodes are in the file once, which makes it much smaller than the
// original with its 900 kB.
type Node struct {
	Type       string         `json:"type"`
	Properties map[string]int `json:"properties,omitempty"`
	Items      *int           `json:"items,omitempty"`
	// Free objects may have other members, too.
	Free    bool           `json:"free,omitempty"`
	Enum    []string       `json:"enum,omitempty"`
	Minimum *float64       `json:"minimum,omitempty"`
	Maximum *float64       `json:"maximum,omitempty"`
	Pattern *regexp.Regexp `json:"pattern,omitempty"`
}

// Schema of spec. The root is the last node. Do not change what is returned.
//
//nolint:gochecknoglobals // It is a constant that Go cannot write as one.
var Schema = sync.OnceValue(func() []Node {
	var nodes []Node
	if err := json.Unmarshal(schemaJSON, &nodes); err != nil {
		panic(fmt.Sprintf("the embedded schema is invalid: %v", err)) // A test decodes it.
	}
	return nodes
})
