package chromaapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

const (
	// largestAnswer with several records. It limits the memory of a copy.
	largestAnswer = 8 << 20
	// largestList of IDs.
	largestList = 24 << 20
	// largestDistributed record. Distributed Chroma acknowledges a much larger one, and then never indexes the collection again.
	largestDistributed = 4 << 20
)

// records of one collection.
type records struct {
	server *Server
	path   string
	can    abilities
}

// Count the records of a collection.
func (s *Server) Count(ctx context.Context, collection transfer.Collection) (count int, err error) {
	err = s.call(ctx, get(pathByID(collection)+"/count"), &count)
	if !isAbsent(err) {
		return count, err
	}
	switch err := s.call(ctx, get(pathByName(collection.Path)), nil); {
	case isAbsent(err):
		return 0, transfer.ErrGone
	case err != nil:
		return 0, err
	}
	return 0, errors.New("a client has deleted the collection and created it again. Start again")
}

// Read opens a collection that clients may change meanwhile.
func (s *Server) Read(ctx context.Context, collection transfer.Collection) (transfer.Reader, error) {
	can, err := s.abilities(ctx)
	if err == nil {
		_, err = s.Count(ctx, collection)
	}
	return records{server: s, path: pathByID(collection), can: can}, err
}

func (records) Close(context.Context) error { return nil }

func (r records) IDs(ctx context.Context, page func([]string) error) error {
	// A single node sorts all earlier records for each page, so the pages are as large as the memory of both sides allows.
	// Distributed Chroma seeks, but reads whole records.
	ids := listing[string]{size: 1 << 19, id: func(id string) string { return id }}
	if r.can.distributed() {
		ids.size = 10_000
	}
	ids.fetch = func(offset, limit int) ([]string, error) {
		ask := post(r.path+"/get", map[string]any{"include": []string{}, "offset": offset, "limit": limit})
		ask.most = largestList
		var answer columns
		err := r.server.call(ctx, ask, &answer)
		if err == nil && answer.IDs == nil { // It must not pass for an empty collection.
			err = errors.New("the answer has no list of IDs")
		}
		return answer.IDs, err
	}
	if err := r.server.call(ctx, get(r.path+"/count"), &ids.expected); err != nil {
		return err
	}
	return ids.each(page)
}

func (r records) Get(ctx context.Context, ids []string) ([]transfer.Record, error) {
	if len(ids) == 0 {
		return nil, nil // Without IDs, Chroma returns all records.
	}
	ask := post(r.path+"/get", map[string]any{"ids": ids, "include": []string{"embeddings", "documents", "uris", "metadatas"}})
	if len(ids) > 1 {
		ask.most = largestAnswer
	}
	answer, err := r.call(ctx, ask)
	if err != nil {
		return nil, err
	}
	found, err := decodeRecords(answer)
	if err != nil {
		return nil, transfer.RecordError{Cause: err}
	}
	return found, nil
}

func (r records) Add(ctx context.Context, all []transfer.Record) error {
	return r.write(ctx, "/add", all)
}

func (r records) Replace(ctx context.Context, changes []transfer.Change) error {
	all := make([]transfer.Record, len(changes))
	var shrinking []string
	for i, change := range changes {
		all[i] = change.New
		all[i].Metadata = withRemovals(change.Old.Metadata, change.New.Metadata)
		if change.Old.Document != nil && change.New.Document == nil || change.Old.URI != nil && change.New.URI == nil {
			shrinking = append(shrinking, change.New.ID)
		}
	}
	// Only a deletion removes a document or a URI. The first write shows that the server accepts the new records.
	if err := r.write(ctx, "/upsert", all); err != nil || len(shrinking) == 0 {
		return err
	}
	// An interruption between the next two requests would leave these records missing.
	ctx = context.WithoutCancel(ctx)
	if err := r.Delete(ctx, shrinking); err != nil {
		return err
	}
	return r.write(ctx, "/upsert", all)
}

func (r records) Delete(ctx context.Context, ids []string) error {
	if len(ids) == 0 {
		return nil // Some versions would delete all records.
	}
	_, err := r.call(ctx, post(r.path+"/delete", map[string]any{"ids": ids}))
	return err
}

func (r records) write(ctx context.Context, verb string, all []transfer.Record) error {
	if len(all) > r.can.MaxBatchSize {
		return fmt.Errorf("the batch is %w", transfer.ErrTooLarge)
	}
	for _, record := range all {
		if r.can.distributed() && textSize(record) > largestDistributed { // It has grown since the comparison.
			return transfer.RecordError{Cause: errors.New("distributed Chroma cannot index a record with more than 4 MiB")}
		}
	}
	_, err := r.call(ctx, post(r.path+verb, encodeRecords(all, r.can.Base64)))
	return err
}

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

// call the server about some records. Chroma answers 500 both for a record that it cannot read, and while a component
// restarts. The record is at fault if the request fails again between two successful counts of the collection.
func (r records) call(ctx context.Context, ask request) (answer json.RawMessage, err error) {
	counted := false
	err = r.server.persist(ctx, r.server.config.Patience, func() (again bool, err error) {
		answer, err = r.server.send(ctx, ask)
		if statusOf(err) == http.StatusInternalServerError && isTransient(err) {
			if _, failed := r.server.send(ctx, get(r.path+"/count")); failed == nil {
				answer, err = r.server.send(ctx, ask)
				_, failed = r.server.send(ctx, get(r.path+"/count"))
				counted = failed == nil && statusOf(err) == http.StatusInternalServerError
			}
		}
		return isTransient(err) && !counted, err
	})
	if status := statusOf(err); counted || status == http.StatusBadRequest || status == http.StatusUnprocessableEntity ||
		status == http.StatusNotImplemented {
		return nil, transfer.RecordError{Cause: err}
	}
	return answer, err
}
