package token

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/plugin/change"
)

// A parent of collections is a tenant or a database.
type parent struct {
	kind, name string
	// listPath is the path that creates it.
	listPath string
}

func (c parent) path() string   { return c.listPath + "/" + url.PathEscape(c.name) }
func (c parent) String() string { return fmt.Sprintf("%s %q", c.kind, c.name) }

// missing tenant and database of a client. A token for a tenant gets a database too, because the Python client does not connect without one.
func (k keyring) missing(ctx context.Context, scope token.Scope) ([]parent, error) {
	administrator, found := token.Administrator(k.clients)
	if !found {
		return nil, k.needsAdministrator()
	}
	tenant := parent{kind: "tenant", name: scope.Tenant, listPath: "/tenants"}
	all := []parent{tenant, {kind: "database", name: scope.Home().Database, listPath: tenant.path() + "/databases"}}
	for i, one := range all {
		switch err := k.call(ctx, k.view.Pod, administrator.Token, http.MethodGet, one.path(), nil); statusOf(err) {
		case http.StatusOK:
		case http.StatusNotFound:
			if administrator.ReadOnly {
				return nil, k.needsAdministrator()
			}
			return all[i:], nil
		case http.StatusUnauthorized:
			return nil, exit.Errorf(exit.Unhealthy,
				"the server does not accept the token of client %s yet, which the command needs to create the tenant. Try again in a minute", administrator.Name)
		default:
			return nil, fmt.Errorf("cannot ask Pod %s for %s: %w", k.view.Pod.GetName(), one, err)
		}
	}
	return nil, nil
}

func (k keyring) needsAdministrator() error {
	return exit.Errorf(exit.Refused, "to create the tenant and the database, the command needs a token that can change the whole server. Secret %s has none. "+
		"Create one first: %s admin", k.access.Tokens, k.command("token create"))
}

// createAll parents. Chroma has no dry run.
func (k keyring) createAll(ctx context.Context, o *change.Options, log io.Writer, parents []parent) error {
	administrator, _ := token.Administrator(k.clients)
	for _, one := range parents {
		if o.Dry() {
			fmt.Fprintf(log, "%s would be created\n", one)
			continue
		}
		switch err := k.call(ctx, k.view.Pod, administrator.Token, http.MethodPost, one.listPath, map[string]string{"name": one.name}); statusOf(err) {
		case http.StatusOK:
			fmt.Fprintf(log, "%s created\n", one)
		case http.StatusConflict: // Another command was faster.
		default:
			return fmt.Errorf("cannot create %s, so no token was stored: %w", one, err)
		}
	}
	return nil
}
