package chromaapi

import (
	"context"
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
func (s *Server) Write(ctx context.Context, wanted transfer.Collection, existing *transfer.Collection) (transfer.Writer, error) {
	can, err := s.abilities(ctx)
	if err != nil {
		return nil, err
	}
	if existing == nil {
		created, err := s.create(ctx, wanted)
		if err != nil {
			return nil, err
		}
		existing = &created
	}
	if !transfer.SameMetadata(existing.Metadata, wanted.Metadata) {
		if err := s.setMetadata(ctx, *existing, wanted.Metadata); err != nil {
			return nil, fmt.Errorf("cannot set its metadata: %w", err)
		}
	}
	return records{server: s, path: pathByID(*existing), can: can}, nil
}

// create a collection, and check that it has the wanted settings.
func (s *Server) create(ctx context.Context, wanted transfer.Collection) (transfer.Collection, error) {
	// Chroma takes these keys for a second configuration, which must not stand beside a schema.
	metadata := maps.Clone(wanted.Metadata)
	maps.DeleteFunc(metadata, func(key string, _ json.RawMessage) bool { return strings.HasPrefix(key, "hnsw:") })
	want := settingsOf(wanted)
	// An older server ignores the schema. A newer one refuses both if neither is the default, and then needs only the schema.
	body := map[string]any{"name": wanted.Name, "configuration": want, "schema": wanted.Schema}
	if len(metadata) > 0 {
		body["metadata"] = metadata
	}
	var answer described
	err := s.call(ctx, post(collectionsPath(wanted.Path), body), &answer)
	if (statusOf(err) == http.StatusBadRequest || isBadSchema(err)) && len(wanted.Schema) > len("null") {
		delete(body, "configuration")
		err = s.call(ctx, post(collectionsPath(wanted.Path), body), &answer)
	}
	// Either the answer to an earlier attempt was lost, or a client has created the collection since the comparison.
	existed := statusOf(err) == http.StatusConflict
	if existed {
		err = s.call(ctx, get(pathByName(wanted.Path)), &answer)
	}
	if err != nil {
		return transfer.Collection{}, err
	}
	created := answer.in(wanted.Tenant, wanted.Database)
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
			if _, err := s.send(ctx, request{method: http.MethodDelete, path: pathByName(wanted.Path)}); err == nil {
				return created, fmt.Errorf("the target creates it with %s. Upgrade the target, or create the collection there yourself", fault)
			}
		}
		return created, fmt.Errorf("the target has created it with %s. Check the collection there before you start again", fault)
	}
	return created, nil
}

// setMetadata of a collection, and read it back.
func (s *Server) setMetadata(ctx context.Context, collection transfer.Collection, wanted transfer.Metadata) error {
	body := map[string]any{"new_metadata": withRemovals(collection.Metadata, wanted)}
	if err := s.call(ctx, request{method: http.MethodPut, path: pathByID(collection), body: body}, nil); err != nil {
		return err
	}
	var now described
	if err := s.call(ctx, get(pathByName(collection.Path)), &now); err != nil {
		return err
	}
	if !transfer.SameMetadata(wanted, now.Metadata) {
		return errors.New("the target returns other metadata")
	}
	return nil
}

// withRemovals returns the wanted metadata, and null for each other key of the old one. Chroma merges metadata.
func withRemovals(old, wanted transfer.Metadata) transfer.Metadata {
	out := transfer.Metadata{}
	for key := range old {
		out[key] = json.RawMessage("null")
	}
	maps.Copy(out, wanted)
	return out
}
