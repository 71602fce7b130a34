package searches

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// Throughput returns the searches a second of some clients, which go through all cases for a while.
func Throughput(ctx context.Context, server Server, cases []Case, clients int, duration time.Duration) (float64, error) {
	var group errgroup.Group
	var searches atomic.Int64
	began := time.Now()
	for range clients {
		group.Go(func() (err error) {
			for err == nil && time.Since(began) < duration {
				round := int(searches.Add(1))
				_, err = server(ctx, cases[round%len(cases)].Search(round))
			}
			return err
		})
	}
	err := group.Wait()
	return float64(searches.Load()) / time.Since(began).Seconds(), err
}
