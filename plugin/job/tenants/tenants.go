// Package tenants lists the tenants of a Chroma in a cluster, which the API of Chroma cannot do.
package tenants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// defaultTimeout leaves a node the time to pull the image of the agent.
const defaultTimeout = 3 * time.Minute

// Options of List. Each can be empty.
type Options struct {
	// Token of the user for a single node. The default is a token from the Secret of the Chroma.
	Token string
	// AgentImage of the user for the Job. The default is the image of the function.
	AgentImage string
	// Timeout of the whole call.
	Timeout time.Duration
}

// List all tenants in the order of their names, also the empty ones. For a distributed Chroma, it creates a short Job.
func List(ctx context.Context, client *cluster.Client, of *live.View, with Options) (names []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(with.Timeout, defaultTimeout))
	defer cancel()
	if of.Distributed() {
		names, err = fromPostgres(ctx, client, of, with.AgentImage)
	} else {
		names, err = fromAgent(ctx, client, of, with.Token)
	}
	if err == nil && len(names) == 0 {
		err = errors.New("the answer has no tenant, not even the default one")
	}
	if err != nil {
		return nil, fmt.Errorf("cannot list the tenants of Chroma %s: %w", of.Name(), err)
	}
	slices.Sort(names)
	return names, nil
}

func command(verb string, of *live.View) string {
	return fmt.Sprintf("kubectl chroma %s %s -n %s", verb, of.Name(), of.Namespace())
}
