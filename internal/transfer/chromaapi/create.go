package chromaapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Write opens a collection. It creates the collection, or corrects its metadata.
func (s *Server) Write(ctx context.Context, desired transfer.Collection, existing *transfer.Collection) (transfer.Writer, error) {
	can, err := s.abilities(ctx)
	if err != nil {
		return nil, err
	}
	if existing == nil {
		created, err := s.create(ctx, corrected(desired))
		if err != nil {
			return nil, err
		}
		existing = &created
	}
	if !transfer.SameMetadata(existing.Metadata, desired.Metadata) {
		if err := s.setMetadata(ctx, *existing, desired.Metadata); err != nil {
			return nil, fmt.Errorf("cannot set its metadata: %w", err)
		}
	}
	opened := records{server: s, path: pathByID(*existing), can: can}
	if existing.Dimension == 0 && desired.Dimension > 0 {
		return undimensioned{records: opened, desired: desired}, nil
	}
	return opened, nil
}

// An undimensioned collection has never had a record, unlike its source.
type undimensioned struct {
	records

	desired transfer.Collection
}

// Close gives the collection its dimension if no record has. An update of a missing ID does that, and leaves no record.
func (u undimensioned) Close(ctx context.Context) error {
	var now described
	if err := u.server.call(ctx, get(pathByName(u.desired.Path)), &now); err != nil || now.Dimension != 0 {
		return err
	}
	err := u.write(ctx, "/update", []transfer.Record{{ID: rand.Text(), Vector: probes(u.desired.Dimension)[0]}})
	if err == nil {
		err = u.server.call(ctx, get(pathByName(u.desired.Path)), &now)
	}
	if err == nil && now.Dimension == u.desired.Dimension {
		return nil
	}
	return fmt.Errorf("the empty collection cannot keep its dimension %d: %w", u.desired.Dimension,
		cmp.Or(err, errors.New("the target sets it only with the first record")))
}

// create a collection, and check that it has the desired settings.
func (s *Server) create(ctx context.Context, desired transfer.Collection) (transfer.Collection, error) {
	// Chroma takes these keys for a second configuration, which must not stand beside a schema.
	metadata := maps.Clone(desired.Metadata)
	maps.DeleteFunc(metadata, func(key string, _ json.RawMessage) bool { return strings.HasPrefix(key, "hnsw:") })
	want := settingsOf(desired)
	// An older server ignores the schema. A newer one refuses both if neither is the default, and then needs only the schema.
	body := map[string]any{"name": desired.Name, "configuration": want, "schema": desired.Schema}
	if len(metadata) > 0 {
		body["metadata"] = metadata
	}
	var answer described
	err := s.call(ctx, post(collectionsPath(desired.Path), body), &answer)
	if (statusOf(err) == http.StatusBadRequest || isBadSchema(err)) && hasSchema(desired) {
		delete(body, "configuration")
		err = s.call(ctx, post(collectionsPath(desired.Path), body), &answer)
	}
	// Either the answer to an earlier attempt was lost, or a client has created the collection since the comparison.
	existed := statusOf(err) == http.StatusConflict
	if existed {
		err = s.call(ctx, get(pathByName(desired.Path)), &answer)
	}
	if err != nil {
		return transfer.Collection{}, err
	}
	created := answer.in(desired.Tenant, desired.Database)
	got := settingsOf(created)
	fault := got.conflict(want)
	if fault == "" && !slices.Equal(got.indexes, want.indexes) {
		fault = "other indexes than its schema has"
	}
	switch {
	case existed && (fault != "" || !transfer.SameMetadata(created.Metadata, metadata)):
		return created, errors.New("a client has created it meanwhile. Start again")
	case fault != "":
		// If it stayed, the next run would take it for the choice of the user. But a client can have written to it
		// already, or can do so before a repeated request.
		if count, err := s.Count(ctx, created); err == nil && count == 0 {
			if _, err := s.send(ctx, request{method: http.MethodDelete, path: pathByName(desired.Path)}); err == nil {
				return created, fmt.Errorf("the target creates it with %s. Upgrade the target, or create the collection there yourself", fault)
			}
		}
		return created, fmt.Errorf("the target has created it with %s. Check the collection there before you start again", fault)
	}
	return created, nil
}

// setMetadata of a collection, and read it back.
func (s *Server) setMetadata(ctx context.Context, collection transfer.Collection, desired transfer.Metadata) error {
	body := map[string]any{"new_metadata": withRemovals(collection.Metadata, desired)}
	if err := s.call(ctx, request{method: http.MethodPut, path: pathByID(collection), body: body}, nil); err != nil {
		return err
	}
	var now described
	if err := s.call(ctx, get(pathByName(collection.Path)), &now); err != nil {
		return err
	}
	if !transfer.SameMetadata(desired, now.Metadata) {
		return errors.New("the target returns other metadata")
	}
	return nil
}

// withRemovals returns the desired metadata, and null for each other key of the old one. Chroma merges metadata.
func withRemovals(old, desired transfer.Metadata) transfer.Metadata {
	out := transfer.Metadata{}
	for key := range old {
		out[key] = json.RawMessage("null")
	}
	maps.Copy(out, desired)
	return out
}
