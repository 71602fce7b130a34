package main

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"

	"github.com/function-chroma/function-chroma/agent/access"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// Tenants lists the tenants of a distributed Chroma.
type Tenants struct{ arguments.Tenants }

// Run writes one line of JSON. A termination message would be too short for it.
func (t Tenants) Run(ctx context.Context, out io.Writer) error {
	names, err := tenantsIn(ctx, t.Postgres)
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(report.Tenants{Names: names})
}

func (e Export) tenants(ctx context.Context) ([]string, error) { return tenantsIn(ctx, e.Postgres) }

// tenantsIn reads the table of the sysdb.
func tenantsIn(ctx context.Context, postgres string) (names []string, err error) {
	rows, err := queryPostgres(ctx, postgres, `SELECT id FROM tenants WHERE is_deleted IS NOT TRUE`)
	for _, row := range rows {
		names = append(names, string(row[0]))
	}
	return names, err
}

// tenants answers with all tenants, which the API of the server cannot list.
func (w Watch) tenants(response http.ResponseWriter, request *http.Request) {
	names, err := volume.Tenants(request.Context(), w.Folder)
	if err != nil {
		http.Error(response, err.Error(), http.StatusConflict)
		return
	}
	if err := json.NewEncoder(response).Encode(names); err != nil {
		panic(http.ErrAbortHandler) // The client sees that the list is incomplete.
	}
}

// tenantsForPlugin answers only a forwarded port, because all Pods can reach the port of the metrics. It also checks
// the token: the sidecar of a service mesh can connect from the same address.
func (w Watch) tenantsForPlugin() http.Handler {
	forwarded := http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		// Other loopback addresses do not count. Istio passes on the requests of other Pods from 127.0.0.6.
		if host, _, _ := net.SplitHostPort(request.RemoteAddr); host != "127.0.0.1" && host != "::1" {
			http.Error(response, "the agent lists the tenants only through a forwarded port", http.StatusForbidden)
			return
		}
		w.tenants(response, request)
	})
	if w.tokens == nil {
		return forwarded
	}
	return access.ProtectNames(w.tokens, "the list of tenants", forwarded)
}
