package chromaapi

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/paging"
)

const (
	// largestAnswer with several records. It limits the memory of a copy.
	largestAnswer = 8 << 20
	// largestList of IDs.
	largestList = 24 << 20
)

// records of one collection.
type records struct {
	server *Server
	path   string
	can    abilities
	// normalizes says that the server stores the direction of a vector apart from its length.
	normalizes bool
}

// open needs a collection of the catalog, which has asked for the abilities.
func (s *Server) open(collection transfer.Collection) records {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return records{server: s, path: pathByID(collection), can: *s.known, normalizes: !s.known.distributed() && likelySpace(collection) == cosine}
}

// Count the records of a collection.
func (s *Server) Count(ctx context.Context, collection transfer.Collection) (count int, err error) {
	if _, err := s.abilities(ctx); err != nil {
		return 0, err
	}
	count, err = s.open(collection).count(ctx)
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
	if _, err := s.Count(ctx, collection); err != nil {
		return nil, err
	}
	return s.open(collection), nil
}

func (records) Close(context.Context) error { return nil }

// idsOfPage is an eighth of a large collection. A single node sorts all earlier records for each page, so few pages are faster.
// But it needs 1 kB for each ID of a page, and its threads keep some of that. With larger pages, this would exceed its reserve.
func idsOfPage(count int) int { return max(1<<14, count/8) }

func (r records) IDs(ctx context.Context, page func([]string) error) error {
	ids := paging.List[string]{
		Size: 1 << 19, Fit: idsOfPage, ID: func(id string) string { return id }, Count: func() (int, error) { return r.count(ctx) },
	}
	if r.can.distributed() { // It seeks, but reads whole records.
		ids.Size, ids.Lag = 10_000, frontendCache
		ids.Log = func() (paging.Log, error) { log, _, err := r.log(ctx); return log, err }
	}
	ids.Fetch = func(offset, limit int) ([]string, error) {
		ask := post(r.path+"/get", map[string]any{"include": []string{}, "offset": offset, "limit": limit})
		ask.most = largestList
		var answer columns
		err := r.ask(ctx, ask, &answer)
		if err == nil && answer.IDs == nil { // It must not pass for an empty collection.
			err = errors.New("the answer has no list of IDs")
		}
		return answer.IDs, err
	}
	pages, incomplete := ids.Pages()
	for i := range pages {
		if err := page(pages[i]); err != nil {
			return err
		}
		pages[i] = nil // The caller needs the memory.
	}
	return incomplete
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
	for i := slices.IndexFunc(all, r.isLarge); i >= 0; i = slices.IndexFunc(all, r.isLarge) {
		if err := r.write(ctx, "/add", all[:i]); err != nil {
			return err
		}
		if err := r.addLarge(ctx, all[i]); err != nil {
			return err
		}
		all = all[i+1:]
	}
	return r.write(ctx, "/add", all)
}

func (r records) Replace(ctx context.Context, changes []transfer.Change) error {
	all := make([]transfer.Record, len(changes))
	var shrinking []transfer.Record
	var ids []string
	for i, change := range changes {
		all[i] = change.New
		all[i].Metadata = withRemovals(change.Old.Metadata, change.New.Metadata)
		if change.Old.Document != nil && change.New.Document == nil || change.Old.URI != nil && change.New.URI == nil {
			shrinking, ids = append(shrinking, all[i]), append(ids, change.New.ID)
		}
	}
	// Only a deletion removes a document or a URI. The first write shows that the server accepts the new records.
	if err := r.write(ctx, "/upsert", all); err != nil || len(shrinking) == 0 {
		return err
	}
	return r.afterCompactor(ctx, shrinking, func() error {
		// An interruption or a wait between these two requests would leave the records missing.
		ctx := context.WithoutCancel(ctx)
		if err := r.deleteNow(ctx, ids); err != nil {
			return err
		}
		return r.writeNow(ctx, "/upsert", shrinking)
	})
}

func (r records) Delete(ctx context.Context, ids []string) error {
	r.server.admitting.Lock()
	err := r.pace(ctx, len(ids))
	r.server.admitting.Unlock()
	if err != nil {
		return err
	}
	return r.deleteNow(ctx, ids)
}

func (r records) deleteNow(ctx context.Context, ids []string) error {
	if len(ids) == 0 {
		return nil // Some versions would delete all records.
	}
	_, err := r.call(ctx, post(r.path+"/delete", map[string]any{"ids": ids}))
	return err
}

func (r records) write(ctx context.Context, verb string, all []transfer.Record) error {
	return r.afterCompactor(ctx, all, func() error { return r.writeNow(ctx, verb, all) })
}

func (r records) writeNow(ctx context.Context, verb string, all []transfer.Record) error {
	var parts []transfer.Record
	for _, record := range all {
		if r.isLarge(record) {
			parts = append(parts, inParts(record)...)
		} else {
			parts = append(parts, record)
		}
	}
	switch {
	case len(parts) == 0:
		return nil
	case len(parts) > r.can.MaxBatchSize:
		return fmt.Errorf("the batch is %w", transfer.ErrTooLarge)
	}
	_, err := r.call(ctx, post(r.path+verb, encodeRecords(parts, r.can.Base64)))
	return err
}
