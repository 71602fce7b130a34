package chromaapi

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// ForkPrefix begins the name of each fork of a backup.
const ForkPrefix = "function-chroma-backup-"

const (
	// heartbeat is how often a running backup changes the metadata of its fork.
	heartbeat = 2 * time.Second
	// silence after which a fork counts as that of a crashed backup.
	silence = 5 * heartbeat
)

func isFork(collection transfer.Collection) bool {
	// The random part has a fixed length, so that a user's collection with this prefix is left alone.
	random, found := strings.CutPrefix(collection.Name, ForkPrefix)
	return found && len(random) == len(rand.Text()) && strings.ToUpper(random) == random
}

// Forks reads each collection of a distributed Chroma from a fork, which no client changes.
type Forks struct {
	*Server

	// Warn gets a fork that could not be removed. The records are complete nevertheless.
	Warn func(error)
}

// Catalog first removes the forks of crashed backups.
func (f Forks) Catalog(ctx context.Context, of transfer.Selection) (transfer.Catalog, error) {
	catalog, err := f.catalog(ctx, of)
	if err != nil {
		return catalog, err
	}
	forks := slices.DeleteFunc(slices.Clone(catalog.Collections), func(c transfer.Collection) bool { return !isFork(c) })
	catalog.Collections = slices.DeleteFunc(catalog.Collections, isFork)
	if len(forks) > 0 {
		select {
		case <-ctx.Done():
			return catalog, ctx.Err()
		case <-time.After(silence):
		}
	}
	for _, fork := range forks {
		var now described
		if f.call(ctx, get(pathByName(fork.Path)), &now) == nil && transfer.SameMetadata(now.Metadata, fork.Metadata) {
			f.remove(ctx, fork.Path)
		}
	}
	return catalog, nil
}

func (f Forks) remove(ctx context.Context, fork transfer.Path) {
	err := f.call(ctx, request{method: http.MethodDelete, path: pathByName(fork)}, nil)
	if err != nil && statusOf(err) != http.StatusNotFound {
		f.Warn(fmt.Errorf("the next backup removes the fork %s, which this one could not: %w", fork, err))
	}
}

// Read forks a collection.
func (f Forks) Read(ctx context.Context, collection transfer.Collection) (transfer.Reader, error) {
	can, err := f.abilities(ctx)
	if err != nil {
		return nil, err
	}
	fork := collection
	fork.Name = ForkPrefix + rand.Text()
	var answer described
	err = f.call(ctx, post(pathByID(collection)+"/fork", map[string]string{"new_name": fork.Name}), &answer)
	if statusOf(err) == http.StatusConflict { // The answer to an earlier attempt was lost.
		err = f.call(ctx, get(pathByName(fork.Path)), &answer)
	}
	if err != nil {
		if _, gone := f.Count(ctx, collection); errors.Is(gone, transfer.ErrGone) {
			return nil, transfer.ErrGone
		}
		return nil, fmt.Errorf("cannot fork the collection: %w", err)
	}
	fork.ID = answer.ID
	beating, stop := context.WithCancel(ctx)
	reader := &forkReader{server: f.Server, path: pathByID(fork), can: can, forks: f, fork: fork.Path, stop: stop}
	reader.beats.Go(func() { f.beat(beating, fork) })
	return reader, nil
}

// beat shows other backups that a fork is in use. They remove a fork whose metadata does not change.
func (f Forks) beat(ctx context.Context, fork transfer.Collection) {
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-time.After(heartbeat):
			body := map[string]any{"new_metadata": map[string]int64{"read_at": now.UnixMilli()}}
			_, _ = f.send(ctx, request{method: http.MethodPut, path: pathByID(fork), body: body}) // The next one can succeed.
		}
	}
}

type forkReader struct {
	records

	forks Forks
	fork  transfer.Path
	stop  func()
	beats sync.WaitGroup
}

func (r *forkReader) Close(ctx context.Context) error {
	r.stop()
	r.beats.Wait()
	r.forks.remove(ctx, r.fork)
	return nil
}
