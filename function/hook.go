package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"k8s.io/client-go/rest"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/package/setup"
)

// A Hook of the Helm chart runs in the image of the function, so that an installation needs no other image.
type Hook struct {
	Event, Values string
	Timeout       time.Duration
}

func (h Hook) run(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, h.Timeout)
	defer cancel()
	config, err := rest.InClusterConfig()
	if err != nil {
		return fmt.Errorf("cannot find the API server: %w", err)
	}
	client, err := cluster.New(config)
	if err != nil {
		return err
	}
	return setup.RunHook(ctx, client, h.Event, h.Values, os.Stderr)
}
