package valdclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"

	"google.golang.org/grpc"
)

// EachObject passes on all vectors of an agent, indexed or not, in no order. Do not ask a gateway: it reports success
// although an agent has failed.
func (c *Client) EachObject(ctx context.Context, found func(Vector), unreadable func(UnreadableError)) error {
	return c.stream(ctx, "/vald.v1.Object/StreamListObject", []message{nil}, found, unreadable)
}

// ListObjects returns what EachObject finds. It fails if the agent cannot read a vector.
func (c *Client) ListObjects(ctx context.Context) (all []Vector, err error) {
	var failure error
	err = c.EachObject(ctx, func(vector Vector) { all = append(all, vector) }, func(cause UnreadableError) { failure = cause })
	if err = errors.Join(err, failure); err != nil {
		return nil, err
	}
	return all, nil
}

// GetObjects returns the vectors that an agent can read, in no order. The agent says "not found" also for a damaged vector.
func (c *Client) GetObjects(ctx context.Context, ids []string) (all []Vector, err error) {
	requests := make([]message, len(ids))
	for i, id := range ids {
		requests[i] = idRequest(id)
	}
	absent := 0
	err = c.stream(ctx, "/vald.v1.Object/StreamGetObject", requests,
		func(vector Vector) { all = append(all, vector) }, func(UnreadableError) { absent++ })
	if answers := len(all) + absent; err == nil && answers != len(ids) {
		err = fmt.Errorf("StreamGetObject: the agent has answered %d of %d requests", answers, len(ids))
	}
	if err != nil {
		return nil, err
	}
	return all, nil
}

func (c *Client) stream(ctx context.Context, method string, requests []message, found func(Vector), unreadable func(UnreadableError)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := c.connection.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, method)
	if err == nil {
		// The server stops reading while its answers wait. RecvMsg reports the errors of both directions.
		go func() {
			for _, request := range requests {
				if stream.SendMsg(request) != nil {
					return
				}
			}
			_ = stream.CloseSend()
		}()
	}
	for err == nil {
		var answer message
		if err = stream.RecvMsg(&answer); errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = passOn(answer, found, unreadable)
		}
	}
	return fmt.Errorf("%s: %w", path.Base(method), err)
}

func passOn(answer message, found func(Vector), unreadable func(UnreadableError)) error {
	vector, err := decodeListed(answer)
	if cause, is := errors.AsType[UnreadableError](err); is {
		unreadable(cause)
		return nil
	}
	if err == nil {
		found(vector)
	}
	return err
}
