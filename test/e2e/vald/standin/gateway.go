package standin

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/support/valdagent"
)

// A Gateway calls the agents. Only its correction moves vectors between them.
type Gateway struct {
	// Discover returns the addresses of the agents.
	Discover func(context.Context) ([]string, error)
	Replicas int
	// DialOptions of the connections to the agents.
	DialOptions []grpc.DialOption
}

// each calls all agents, the last one first. So new vectors go to new agents, as in Vald.
func (g Gateway) each(ctx context.Context, call func(ctx context.Context, address string, agent *valdclient.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	addresses, failures := g.Discover(ctx)
	for _, address := range slices.Backward(addresses) {
		agent, err := valdclient.New(address, g.DialOptions...)
		if err != nil {
			return err
		}
		failures = errors.Join(failures, call(ctx, address, agent))
		agent.Close()
	}
	return failures
}

// Answer is the Answer of the gateway.
func (g Gateway) Answer(ctx context.Context, method string, request []byte) ([][]byte, error) {
	vector := vectorOf(method, request)
	switch method {
	case "Insert", "Upsert":
		if found, err := g.join(ctx, "GetObject", vector); err == nil {
			if method == "Insert" || slices.Equal(floats(field(found[0], 2)), vector.Values) {
				return nil, status.Error(codes.AlreadyExists, "the vector exists")
			}
			if _, err := g.join(ctx, "Remove", vector); err != nil {
				return nil, err
			}
		}
		vector.Timestamp = cmp.Or(vector.Timestamp, time.Now().UnixNano())
		return g.join(ctx, "Insert", vector)
	case "Search":
		var all []valdclient.Neighbor
		_ = g.each(ctx, func(ctx context.Context, _ string, agent *valdclient.Client) error {
			found, err := agent.Search(ctx, floats(field(request, 1)), limitOf(request))
			all = append(all, found...)
			return err
		})
		return one(encodeNeighbors(closest(all, limitOf(request)))), nil
	case "IndexDetail":
		known, err := g.Discover(ctx)
		counts, _ := g.join(ctx, method, vector)
		return one(counts[0], integer(2, int64(g.Replicas)), integer(3, int64(len(known)))), err
	}
	return g.join(ctx, method, vector)
}

// join joins the answers of the agents. Like Vald, it hides agents that fail, unless they refuse the dimension.
func (g Gateway) join(ctx context.Context, method string, vector valdclient.Vector) ([][]byte, error) {
	limit, limited := map[string]int{"Insert": g.Replicas, "GetObject": 1}[method]
	var parts [][]byte
	err := g.each(ctx, func(ctx context.Context, address string, agent *valdclient.Client) error {
		if limited && len(parts) == limit {
			return nil
		}
		part, err := forward(ctx, address, agent, method, vector)
		if err == nil {
			parts = append(parts, part)
		}
		return err
	})
	if len(parts) > 0 && status.Code(err) != codes.InvalidArgument {
		err = nil
	} else if err == nil {
		err = status.Error(codes.Internal, "there is no agent")
	}
	return one(parts...), err
}

// forward returns the part of one agent in the answer.
func forward(ctx context.Context, address string, agent *valdclient.Client, method string, vector valdclient.Vector) ([]byte, error) {
	switch method {
	case "Insert":
		_, err := agent.Insert(ctx, vector)
		return text(3, address), err
	case "GetObject":
		found, err := agent.GetObject(ctx, vector.ID)
		return encodeVector(found), err
	case "Remove":
		return text(3, address), agent.Remove(ctx, vector.ID)
	case "IndexDetail":
		count, err := agent.IndexInfo(ctx)
		return ofAgent(address, encodeCount(count)), err
	}
	return nil, status.Error(codes.Unimplemented, method)
}

// Save does the work of the index manager.
func (g Gateway) Save(ctx context.Context) error {
	return g.each(ctx, func(ctx context.Context, _ string, agent *valdclient.Client) error {
		return agent.CreateAndSaveIndex(ctx)
	})
}

// Correct adds the missing replicas of each vector.
func (g Gateway) Correct(ctx context.Context) error {
	vectors, holders := map[string]valdclient.Vector{}, map[string][]string{}
	err := g.each(ctx, func(ctx context.Context, address string, agent *valdclient.Client) error {
		listed, err := valdagent.Vectors(ctx, agent)
		for _, vector := range listed {
			vectors[vector.ID], holders[vector.ID] = vector, append(holders[vector.ID], address)
		}
		return err
	})
	if err != nil {
		return err
	}
	return g.each(ctx, func(ctx context.Context, address string, agent *valdclient.Client) error {
		for id, vector := range vectors {
			if len(holders[id]) < g.Replicas && !slices.Contains(holders[id], address) {
				if _, err := agent.Insert(ctx, vector); err != nil {
					return err
				}
				holders[id] = append(holders[id], address)
			}
		}
		return nil
	})
}

// Discoverer tells Vald's own gateway about agents at these IP addresses.
func Discoverer(hosts []string) Answer {
	var pods [][]byte
	for _, host := range hosts {
		pods = append(pods, nested(1, text(4, host)))
	}
	return func(context.Context, string, []byte) ([][]byte, error) {
		return one(nested(1, nested(6, pods...))), nil
	}
}
