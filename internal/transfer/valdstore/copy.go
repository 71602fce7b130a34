package valdstore

import (
	"context"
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

// Sides returns two Valds as the sides of a copy. The source is no Counter: a dry run would report its estimate.
func Sides(from, to *Store) (transfer.Source, transfer.Target) {
	to.InUse = true
	return struct{ transfer.Source }{from}, to
}
