package valdstore

import (
	"cmp"
	"context"
	"fmt"
	"net"

	"google.golang.org/grpc"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Through replaces the network and the DNS of the cluster, for a program outside it. Call it before other methods.
func (s *Store) Through(
	dial func(ctx context.Context, address string) (net.Conn, error),
	lookup func(ctx context.Context, host string) ([]string, error),
) {
	s.options, s.lookup = append(s.options, grpc.WithContextDialer(dial)), lookup
}

// Sides returns two Valds as the sides of a copy.
func Sides(from, to *Store) (transfer.Source, transfer.Target) {
	to.InUse = true
	return indexed{from}, to
}

// An indexed source indexes before it is read. Until then, Vald hides each vector whose update had a timestamp.
// It is no Counter, because a dry run would report the estimate.
type indexed struct{ store *Store }

func (i indexed) Catalog(ctx context.Context, of transfer.Selection) (transfer.Catalog, error) {
	catalog, err := i.store.Catalog(ctx, of)
	if err != nil {
		return catalog, err
	}
	agents := newReader(i.store.surveyed, i.store.timing, i.store.timing.read)
	for _, m := range agents.members { // One at a time, because an agent answers no search meanwhile.
		agents.call(ctx, m, m.indexQueue)
	}
	if err := agents.failures(); err != nil {
		catalog.Gaps = append(catalog.Gaps, fmt.Sprintf("the changes that are not indexed (%v)", err))
	}
	return catalog, ctx.Err()
}

func (i indexed) Read(ctx context.Context, collection transfer.Collection) (transfer.Reader, error) {
	return i.store.Read(ctx, collection)
}

// indexQueue indexes all earlier changes. It can need a second call: Vald ignores one while another caller waits.
func (a agent) indexQueue(ctx context.Context) error {
	for calls := 0; ; {
		count, err := a.count(ctx)
		switch {
		case err != nil, count.Indexing:
		case count.Uncommitted == 0, calls == 2:
			return nil
		case !count.Saving:
			calls, err = calls+1, a.client.CreateIndex(ctx)
		}
		if err = cmp.Or(err, sleep(ctx, a.timing.pause)); err != nil {
			return err
		}
	}
}
