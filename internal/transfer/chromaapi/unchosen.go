package chromaapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// mostUnchosen tenants are named. A server can have thousands, and each takes some requests.
const mostUnchosen = 5

// refuseUnchosen returns an error if a tenant that was not read has a collection that the selection would take.
func (s *Server) refuseUnchosen(ctx context.Context, of transfer.Selection, read []string) error {
	unchosen := transfer.UnchosenError{}
	for _, tenant := range s.config.KnownTenants {
		if slices.Contains(read, tenant) {
			continue
		}
		of.Tenants = []string{tenant}
		other, err := s.listTenants(ctx, of, identity{})
		switch {
		case statusOf(err) == http.StatusForbidden: // The user has chosen with a limited token.
			return nil
		case err != nil:
			return fmt.Errorf("cannot tell whether the other tenants have collections: %w", err)
		case slices.ContainsFunc(other.Collections, func(c transfer.Collection) bool { return !isFork(c) }):
			unchosen.Tenants = append(unchosen.Tenants, tenant)
		}
		if len(unchosen.Tenants) == mostUnchosen {
			break
		}
	}
	if unchosen.Tenants == nil {
		return nil
	}
	return unchosen
}
