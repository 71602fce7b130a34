package chromaapi

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi/block"
)

const (
	// largestWrite is what our gateway lets into one record of distributed Chroma at a time.
	largestWrite = 4 << 20
	// largestIndexed is a little less than a block of distributed Chroma. It acknowledges a larger record, and then
	// never indexes the collection again. Several writes can grow a record to this size.
	largestIndexed = block.Largest
)

func textSize(record transfer.Record) (size int) {
	for key, value := range record.Metadata {
		size += len(key) + len(value)
	}
	for _, text := range []*string{&record.ID, record.Document, record.URI} {
		if text != nil {
			size += len(*text)
		}
	}
	return size
}

// storedSize estimates a record in a block, where a text has no escapes and each key has some bytes around it.
func storedSize(record transfer.Record) int {
	size := textSize(record) + 4*len(record.Vector) + block.AroundValue*len(record.Metadata)
	for _, value := range record.Metadata {
		if text := ""; size > largestIndexed && json.Unmarshal(value, &text) == nil {
			size -= len(value) - len(text)
		}
	}
	return size
}

// unindexable says what a record has that distributed Chroma cannot index, or nothing.
func unindexable(record transfer.Record) string {
	const effect = " (distributed Chroma would stop indexing its collection)"
	switch {
	case storedSize(record) > largestIndexed:
		return "about 8 MiB or more" + effect
	case len(record.Vector) > block.MostDimensions:
		return fmt.Sprint("more than ", block.MostDimensions, " dimensions", effect)
	case record.Document != nil && block.Repetitive(*record.Document):
		return "a document that repeats three characters two million times" + effect
	}
	return ""
}

// largestPart stays below largestWrite even if JSON needs six bytes for each character.
const largestPart = largestWrite / 8

func (r records) isLarge(record transfer.Record) bool {
	return r.can.distributed() && textSize(record) > largestPart
}

// inParts splits a record into several with the same ID, which Chroma merges. A value is never split.
func inParts(record transfer.Record) []transfer.Record {
	part := transfer.Record{ID: record.ID, Vector: record.Vector}
	parts, size := []transfer.Record{part, part}, largestPart
	parts[0].Document, parts[1].URI = record.Document, record.URI
	for _, key := range slices.Sorted(maps.Keys(record.Metadata)) {
		value := record.Metadata[key]
		if size += len(key) + len(value); size > largestPart {
			part.Metadata = transfer.Metadata{}
			parts, size = append(parts, part), len(key)+len(value)
		}
		part.Metadata[key] = value
	}
	return parts
}

// addLarge adds a record in one request, so that an interruption leaves no part of it. Only an upsert merges parts.
func (r records) addLarge(ctx context.Context, record transfer.Record) error {
	if existing, err := r.Get(ctx, []string{record.ID}); err != nil || len(existing) > 0 {
		return err
	}
	return r.write(ctx, "/upsert", []transfer.Record{record})
}
