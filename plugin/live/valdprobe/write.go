package valdprobe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// Write inserts a vector through a gateway, reads it and removes it. The second error says why the vector can still exist.
func (v Vald) Write(ctx context.Context, client *cluster.Client, id string) (failure, left error) {
	gateways, dimension := v.podsOf(v.Values.Gateway()), v.Values.Index().Dimension
	at := slices.IndexFunc(gateways, isReady)
	switch {
	case at < 0:
		return errors.New("no Pod of the gateway is ready"), nil
	case dimension < 1 || dimension > valdclient.MaxDimension:
		return fmt.Errorf("a request cannot carry a vector of dimension %d", dimension), nil
	}
	gateway, err := v.connect(ctx, client, "gateway.lb", gateways[at])
	if err != nil {
		return err, nil
	}
	defer gateway.Close()
	// A unit vector is unchanged by each object type, and by normalization.
	vector := valdclient.Vector{ID: id, Values: make([]float32, dimension)}
	vector.Values[0] = 1
	writing, cancel := context.WithTimeout(ctx, client.Timeout())
	defer cancel()
	failure = insertAndRead(writing, gateway, vector)

	// One agent can keep the vector although the insert has failed.
	removing, cancel := context.WithTimeout(context.WithoutCancel(ctx), min(client.Timeout(), time.Minute))
	defer cancel()
	if left = gateway.Remove(removing, id); failure != nil && valdclient.IsNotFound(left) {
		left = nil
	}
	return failure, left
}

func insertAndRead(ctx context.Context, gateway *valdclient.Client, vector valdclient.Vector) error {
	if _, err := gateway.Insert(ctx, vector); err != nil {
		return fmt.Errorf("cannot insert a vector: %w", err)
	}
	read, err := gateway.GetObject(ctx, vector.ID)
	if err != nil {
		return fmt.Errorf("cannot read the inserted vector: %w", err)
	}
	if !slices.Equal(read.Values, vector.Values) {
		return errors.New("the gateway returns another vector than the inserted one")
	}
	return nil
}
