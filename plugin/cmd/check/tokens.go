package check

import (
	"context"

	"github.com/function-chroma/function-chroma/plugin/live"
)

// tokens that the agent ignores. Their clients get 401.
func (c *checker) tokens(ctx context.Context, v *live.View) {
	v.ReadClients(ctx, c.client)
	for _, client := range v.InvalidClients() {
		c.addf("Token", warning, "the agent ignores client %s: %s. Correct the entry in Secret %s", client.Name, client.Problem, client.Secret)
	}
}
