package copying

import (
	"context"
	"encoding/json"
	"io"

	"github.com/function-chroma/function-chroma/agent/sysdb"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// Tenants lists the tenants of a distributed Chroma.
type Tenants struct{ arguments.Tenants }

// Run writes one line of JSON. A termination message would be too short for it.
func (t Tenants) Run(ctx context.Context, out io.Writer) error {
	names, err := sysdb.Tenants(ctx, t.Postgres)
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(report.Tenants{Names: names})
}
