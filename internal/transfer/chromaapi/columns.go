package chromaapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// columns are records as the API has them.
type columns struct {
	IDs []string `json:"ids"`
	// Embeddings are lists of numbers, or in a write also bytes.
	Embeddings any                 `json:"embeddings"`
	Documents  []*string           `json:"documents"`
	URIs       []*string           `json:"uris"`
	Metadatas  []transfer.Metadata `json:"metadatas"`
}

func encodeRecords(records []transfer.Record, base64 bool) columns {
	var out columns
	embeddings := make([]any, len(records))
	for i, record := range records {
		if embeddings[i] = record.Vector; base64 {
			embeddings[i] = transfer.VectorBytes(record.Vector)
		}
		if len(record.Metadata) == 0 {
			record.Metadata = nil
		}
		out.IDs, out.Metadatas = append(out.IDs, record.ID), append(out.Metadatas, record.Metadata)
		out.Documents, out.URIs = append(out.Documents, record.Document), append(out.URIs, record.URI)
	}
	out.Embeddings = embeddings
	return out
}

func decodeRecords(answer []byte) ([]transfer.Record, error) {
	vectors, rest, err := cutVectors(answer)
	if err != nil {
		return nil, err
	}
	var in columns
	if err := json.Unmarshal(rest, &in); err != nil {
		return nil, fmt.Errorf("cannot decode the answer: %w", err)
	}
	if count := len(in.IDs); in.IDs == nil ||
		len(vectors) != count || len(in.Documents) != count || len(in.URIs) != count || len(in.Metadatas) != count {
		return nil, errors.New("the answer lacks a vector or another part of a record")
	}
	records := make([]transfer.Record, len(in.IDs))
	for i, id := range in.IDs {
		if len(vectors[i]) == 0 {
			return nil, errors.New("the answer has an empty vector")
		}
		records[i] = transfer.Record{ID: id, Vector: vectors[i], Document: in.Documents[i], URI: in.URIs[i], Metadata: in.Metadatas[i]}
	}
	return records, nil
}

// cutVectors returns the embeddings of an answer, and the answer without them. They are most of its bytes, and
// with encoding/json a backup needs almost twice the CPU time (BenchmarkReadRecords). It would also read null as 0.
func cutVectors(answer []byte) (vectors [][]float32, rest []byte, err error) {
	decoder := json.NewDecoder(bytes.NewReader(answer))
	if _, err = decoder.Token(); err == nil {
		for err == nil && decoder.More() {
			var key json.Token
			if key, err = decoder.Token(); key == "embeddings" {
				start := decoder.InputOffset()
				text := &scanner{rest: answer[start:]}
				vectors, err := text.vectors()
				return vectors, slices.Concat(answer[:start], []byte(":null"), text.rest), err
			}
			if err == nil {
				err = decoder.Decode(&json.RawMessage{})
			}
		}
	}
	return nil, answer, nil // The caller finds what is wrong with it.
}

// A scanner reads lists of numbers in JSON.
type scanner struct{ rest []byte }

var errNoNumber = errors.New("a vector has a component that is no finite number")

// take says whether a character is next, apart from white space, and skips it.
func (s *scanner) take(character byte) bool {
	for len(s.rest) > 0 && s.rest[0] <= ' ' {
		s.rest = s.rest[1:]
	}
	if len(s.rest) == 0 || s.rest[0] != character {
		return false
	}
	s.rest = s.rest[1:]
	return true
}

// list calls element for each element of the next list.
func (s *scanner) list(element func() error) error {
	if !s.take('[') {
		return errors.New("the answer has no list of vectors")
	}
	for more := !s.take(']'); more; {
		if err := element(); err != nil {
			return err
		}
		if more = s.take(','); !more && !s.take(']') {
			return errors.New("the answer ends within a vector")
		}
	}
	return nil
}

// vectors reads the value after a key.
func (s *scanner) vectors() (all [][]float32, err error) {
	s.take(':')
	dimension := 0
	err = s.list(func() error {
		vector := make([]float32, 0, dimension)
		err := s.list(func() error {
			component, err := s.number()
			vector = append(vector, component)
			return err
		})
		all, dimension = append(all, vector), len(vector)
		return err
	})
	return all, err
}

func (s *scanner) number() (float32, error) {
	s.take(0) // It only skips white space.
	end := 0
	for ; end < len(s.rest); end++ {
		if c := s.rest[end]; (c < '0' || c > '9') && c != '.' && c != '-' && c != '+' && c|0x20 != 'e' {
			break
		}
	}
	value, err := strconv.ParseFloat(string(s.rest[:end]), 32)
	if s.rest = s.rest[end:]; err != nil {
		return 0, errNoNumber
	}
	return float32(value), nil
}
