package intake

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"io"

	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi/block"
)

const (
	// LargestRecord in a request, in bytes of JSON without the vector. It leaves half a block for later updates.
	LargestRecord = 4 << 20
	// mostRecords whose sizes are kept in memory. Those of further ones are added up. Chroma's clients send 1,000.
	mostRecords = 100_000
	// documentKey is where Chroma's log has the document.
	documentKey = "chroma:document"
)

// An Error says why a write is refused, and what the client must change.
type Error string

func (e Error) Error() string { return string(e) }

func refuse(index, has int, what string, limit any, fix string) error {
	return Error(fmt.Sprintf("The record at index %d has %d %s. Distributed Chroma could not index it, "+
		"so the limit is %v. Nothing was written. %s", index, has, what, limit, fix))
}

// A Write is what one add, update or upsert asks of its collection.
type Write struct {
	// text is the size of all records without their vectors.
	records, text int
	keys          keys
}

// WriteOf some records whose size without vectors is known. Nothing limits their keys.
func WriteOf(records, text int) Write { return Write{records: records, text: text} }

// A part of a record is what a body has at one index.
type part struct {
	id                                 uint64
	encoded, idSize, texts, dimensions int
}

// Measure a body, as far as it is valid. Chroma refuses an invalid one. Merges says that it joins the parts of an ID.
func Measure(body io.Reader, merges bool) (write Write, err error) {
	var parts []part
	for found := range elements(body) {
		if found.index == len(parts) && len(parts) < mostRecords {
			parts = append(parts, part{})
		}
		if err := parts[min(found.index, mostRecords-1)].add(found, &write.keys); err != nil {
			return write, err
		}
	}
	merged := map[uint64]part{}
	for index, p := range parts {
		write.records, write.text = write.records+1, write.text+p.idSize+p.texts
		if before := merged[p.id]; merges {
			p.texts, p.dimensions = p.texts+before.texts, max(p.dimensions, before.dimensions)
			merged[p.id] = p
		}
		if size := p.idSize + p.texts + 4*p.dimensions; size > block.Largest {
			return write, refuse(index, size, "bytes, with the earlier ones of the same ID", block.Largest, "Split the record.")
		}
	}
	return write, nil
}

func (p *part) add(found element, all *keys) error {
	if found.field == "embeddings" {
		if p.dimensions = dimensions(found.value); p.dimensions > block.MostDimensions {
			return refuse(found.index, p.dimensions, "dimensions", block.MostDimensions, "Use shorter vectors.")
		}
		return nil
	}
	if p.encoded += len(found.value); p.encoded > LargestRecord {
		return refuse(found.index, p.encoded, "bytes of JSON without its vector", "4 MiB", "Split the record.")
	}
	var document []byte
	switch found.field {
	case "ids":
		id := textOf(found.value)
		p.id, p.idSize = maphash.Bytes(seed, id), len(id)
	case "documents":
		document = textOf(found.value)
		p.texts += len(document)
	case "uris":
		p.texts += len(textOf(found.value))
	case "metadatas":
		var metadata map[string]json.RawMessage
		_ = json.Unmarshal(found.value, &metadata) // Chroma refuses anything else.
		for key, value := range metadata {
			if text := textOf(value); text != nil { // Null removes a key.
				p.texts += len(key) + len(text) + block.AroundValue
				all.add(key)
			}
		}
		document = textOf(metadata[documentKey])
	}
	if len(document) > block.MostRepeats && block.Repetitive(string(document)) {
		return refuse(found.index, len(document), "bytes in a document that keeps repeating three characters",
			fmt.Sprint(block.MostRepeats, " repeats"), "Shorten the document.")
	}
	return nil
}

// textOf a string, or the JSON of another value, or nil for null.
func textOf(value []byte) []byte {
	switch {
	case len(value) == 0 || value[0] == 'n':
		return nil
	case value[0] != '"':
		return value
	case bytes.IndexByte(value, '\\') < 0:
		return value[1 : len(value)-1]
	}
	var text string
	_ = json.Unmarshal(value, &text) // It is a valid string.
	return []byte(text)
}

// dimensions of a list of numbers, or of floats in base64.
func dimensions(vector []byte) int {
	if vector[0] == '[' {
		return bytes.Count(vector, []byte(",")) + 1
	}
	return len(textOf(vector)) * 3 / 16
}
