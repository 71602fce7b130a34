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
	Event   string        `enum:",takeover,install,delete" help:"Run a hook of the Helm chart instead of the server." hidden:""`
	Values  string        `default:"{}"                    help:"Values of the chart, as JSON."                       hidden:""`
	Timeout time.Duration `default:"4m"                    help:"How long the hook waits."                            hidden:""`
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
