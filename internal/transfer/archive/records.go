package archive

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// largestRead of several records. It limits the memory of a restore.
const largestRead = 8 << 20

// A line of a file is one record.
type line struct {
	ID        string            `json:"id"`
	Vector    []byte            `json:"vector"`
	Document  *string           `json:"document,omitempty"`
	URI       *string           `json:"uri,omitempty"`
	Metadata  transfer.Metadata `json:"metadata,omitempty"`
	Timestamp int64             `json:"timestamp,omitempty"`
}

func lineOf(r transfer.Record) line {
	return line{ID: r.ID, Vector: transfer.VectorBytes(r.Vector), Document: r.Document, URI: r.URI, Metadata: r.Metadata, Timestamp: r.Timestamp}
}

func parseLine(text []byte) (transfer.Record, error) {
	var l line
	if err := json.Unmarshal(text, &l); err != nil {
		return transfer.Record{}, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if l.ID == "" || len(l.Vector) == 0 || len(l.Vector)%4 != 0 {
		return transfer.Record{}, fmt.Errorf("%w: a record has no ID or no whole vector", ErrDamaged)
	}
	return transfer.Record{
		ID: l.ID, Vector: transfer.VectorOf(l.Vector), Document: l.Document, URI: l.URI, Metadata: l.Metadata, Timestamp: l.Timestamp,
	}, nil
}

// idIn a line. This writer puts it first, which saves decoding the rest.
func idIn(text []byte) (id string, err error) {
	if rest, first := bytes.CutPrefix(text, []byte(`{"id":`)); first {
		err := json.NewDecoder(bytes.NewReader(rest)).Decode(&id)
		return id, err
	}
	record, err := parseLine(text)
	return record.ID, err
}

// writeLine of JSON. Values of metadata keep their bytes, which a backup compares: an encoder of version 1 would escape U+2028.
func writeLine(to io.Writer, value any) error {
	encoder := jsontext.NewEncoder(to, json.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.EscapeForJS(false))
	return jsonv2.MarshalEncode(encoder, value) //nolint:wrapcheck // The callers name the file or the record.
}

// records are the open file of a collection.
type records struct {
	file *os.File

	mutex sync.RWMutex
	// lines has the number of the line of each ID.
	lines map[transfer.Key]uint32
	// starts has the offset of each line, and then the size of the file.
	starts []int64
}

func newRecords(file *os.File) *records {
	return &records{file: file, lines: map[transfer.Key]uint32{}, starts: []int64{0}}
}

func (r *records) size() int64 { return r.starts[len(r.starts)-1] }

// index the next line.
func (r *records) index(id string, length int) {
	r.lines[transfer.KeyOf(id)] = uint32(len(r.starts) - 1) //nolint:gosec // The memory ends long before.
	r.starts = append(r.starts, r.size()+int64(length))
}

// eachID passes the ID and the length of each line.
func (r *records) eachID(ctx context.Context, visit func(id string, length int) error) error {
	in := bufio.NewReaderSize(io.NewSectionReader(r.file, 0, 1<<62), 1<<20)
	for ctx.Err() == nil {
		text, err := in.ReadBytes('\n')
		if errors.Is(err, io.EOF) && len(text) == 0 {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%w: its last line does not end: %w", ErrDamaged, err)
		}
		id, err := idIn(text)
		if err == nil {
			err = visit(id, len(text))
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (r *records) IDs(ctx context.Context, page func([]string) error) error {
	var ids []string
	err := r.eachID(ctx, func(id string, _ int) (err error) {
		if ids = append(ids, id); len(ids) == 10_000 {
			err, ids = page(ids), nil
		}
		return err
	})
	if err != nil {
		return err
	}
	return page(ids)
}

func (r *records) Get(_ context.Context, ids []string) (found []transfer.Record, err error) {
	r.mutex.RLock()
	defer r.mutex.RUnlock()
	var total int64
	for _, id := range ids {
		number, has := r.lines[transfer.KeyOf(id)]
		if !has {
			continue
		}
		start, end := r.starts[number], r.starts[number+1]
		if total += end - start; total > largestRead && len(ids) > 1 {
			return nil, fmt.Errorf("the records are %w", transfer.ErrTooLarge)
		}
		text := make([]byte, end-start)
		if _, err := r.file.ReadAt(text, start); err != nil {
			return nil, err
		}
		record, err := parseLine(text)
		if err != nil {
			return nil, transfer.RecordError{Cause: err}
		}
		found = append(found, record)
	}
	return found, nil
}

func (r *records) Close(context.Context) error { return r.file.Close() }
