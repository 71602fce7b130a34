package main

import (
	"context"
	"errors"
	"log"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// A gateway calls the agents. Only its correction moves vectors between them.
type gateway struct {
	agentsPath string
	replicas   int
}

// each calls all agents, the last one first. So new vectors go to new agents, as in Vald.
func (g gateway) each(ctx context.Context, call func(ctx context.Context, address string, agent *valdclient.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	addresses, failures := discover(ctx, g.agentsPath)
	for _, address := range slices.Backward(addresses) {
		agent, err := valdclient.New(address)
		if err != nil {
			return err
		}
		failures = errors.Join(failures, call(ctx, address, agent))
		agent.Close()
	}
	return failures
}

// answer joins the answers of the agents. Like Vald, it hides agents that fail, unless they refuse the dimension.
func (g gateway) answer(ctx context.Context, method string, request []byte) ([][]byte, error) {
	limit, limited := map[string]int{"Insert": g.replicas, "Upsert": g.replicas, "GetObject": 1}[method]
	var parts [][]byte
	err := g.each(ctx, func(ctx context.Context, address string, agent *valdclient.Client) error {
		if limited && len(parts) == limit {
			return nil
		}
		part, err := forward(ctx, address, agent, method, vectorOf(request))
		if err == nil {
			parts = append(parts, part)
		}
		return err
	})
	if len(parts) > 0 && status.Code(err) != codes.InvalidArgument {
		err = nil
	}
	return one(parts...), err
}

// forward returns the part of one agent in the answer.
func forward(ctx context.Context, address string, agent *valdclient.Client, method string, vector valdclient.Vector) ([]byte, error) {
	switch method {
	case "Insert", "Upsert":
		_, err := agent.Insert(ctx, vector)
		return text(3, address), err
	case "GetObject":
		found, err := agent.GetObject(ctx, vector.ID)
		return encodeVector(found.ID, found.Values), err
	case "Remove":
		return text(3, address), agent.Remove(ctx, vector.ID)
	case "IndexDetail":
		count, err := agent.IndexInfo(ctx)
		return ofAgent(address, integer(1, count.Stored)), err
	}
	return nil, status.Error(codes.Unimplemented, method)
}

// saveEvery does the work of the index manager. Without a positive interval, it never saves.
func (g gateway) saveEvery(ctx context.Context, interval time.Duration) {
	for range time.Tick(interval) {
		err := g.each(ctx, func(ctx context.Context, _ string, agent *valdclient.Client) error {
			return agent.CreateAndSaveIndex(ctx)
		})
		if err != nil {
			log.Print(err)
		}
	}
}

// correct adds the missing replicas of each vector.
func (g gateway) correct(ctx context.Context) error {
	vectors, holders := map[string]valdclient.Vector{}, map[string][]string{}
	err := g.each(ctx, func(ctx context.Context, address string, agent *valdclient.Client) error {
		listed, err := agent.ListObjects(ctx)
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
			if len(holders[id]) < g.replicas && !slices.Contains(holders[id], address) {
				if _, err := agent.Insert(ctx, vector); err != nil {
					return err
				}
				holders[id] = append(holders[id], address)
			}
		}
		return nil
	})
}
