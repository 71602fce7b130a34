package valdclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/vdaas/vald-client-go/v1/payload"
)

// EachObject passes on all vectors of an agent, indexed or not, in no order. Do not ask a gateway: it reports success
// although an agent has failed.
func (c *Client) EachObject(ctx context.Context, found func(Vector), unreadable func(UnreadableError)) error {
	stream, err := c.api.StreamListObject(ctx, &payload.Object_List_Request{})
	if err != nil {
		return fmt.Errorf("StreamListObject: %w", err)
	}
	for {
		switch answer, err := stream.Recv(); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("StreamListObject: %w", err)
		case answer.GetVector() != nil:
			found(vectorOf(answer.GetVector()))
		default:
			unreadable(unreadableOf(answer.GetStatus().GetMessage()))
		}
	}
}

// GetObjects returns the vectors that an agent can read, in no order. The agent says "not found" also for a damaged vector.
func (c *Client) GetObjects(ctx context.Context, ids []string) (all []Vector, err error) {
	stream, err := c.api.StreamGetObject(ctx)
	if err != nil {
		return nil, fmt.Errorf("StreamGetObject: %w", err)
	}
	// The server stops reading while its answers wait. Recv reports the errors of both directions.
	go func(ids []string) {
		for _, id := range ids {
			if stream.Send(&payload.Object_VectorRequest{Id: &payload.Object_ID{Id: id}}) != nil {
				return
			}
		}
		_ = stream.CloseSend()
	}(slices.Clone(ids)) // After a failure, the goroutine can outlive the call.
	for answers := 0; ; answers++ {
		switch answer, err := stream.Recv(); {
		case errors.Is(err, io.EOF) && answers == len(ids):
			return all, nil
		case errors.Is(err, io.EOF):
			return nil, fmt.Errorf("StreamGetObject: the agent has answered %d of %d requests", answers, len(ids))
		case err != nil:
			return nil, fmt.Errorf("StreamGetObject: %w", err)
		case answer.GetVector() != nil:
			all = append(all, vectorOf(answer.GetVector()))
		}
	}
}

// HasVectorBefore says whether an agent has a vector that was last written before a time. It stops at the first one.
func (c *Client) HasVectorBefore(ctx context.Context, moment time.Time) (has bool, _ error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	err := c.EachObject(ctx, func(vector Vector) {
		if vector.Timestamp < moment.UnixNano() {
			has = true
			stop()
		}
	}, func(UnreadableError) {})
	if has {
		return true, nil
	}
	return false, err
}
