package check

import (
	"context"

	"github.com/function-chroma/function-chroma/plugin/live"
)

// tokens that the agent ignores, or that the function cannot put into their Secrets. Their clients get 401.
func (c *checker) tokens(ctx context.Context, v *live.View) {
	if problem := v.ClientsProblem(); problem != "" {
		c.addf("Clients", failed, "%s", problem)
	}
	v.ReadClients(ctx, c.client)
	for _, client := range v.InvalidClients() {
		c.addf("Token", warning, "the agent ignores client %s: %s. Correct the entry in Secret %s", client.Name, client.Problem, client.Secret)
	}
}
