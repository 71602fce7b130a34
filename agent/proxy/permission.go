package proxy

import (
	"fmt"

	"github.com/function-chroma/function-chroma/internal/token"
)

// A permission says what the proxy does with a call.
type permission int

const (
	forbidden permission = iota
	// gone is a route of the API that Chroma has removed.
	gone
	allowed
	// allowedIfOwned needs the owner of the collection.
	allowedIfOwned
	// allowedIfExisting lets get_or_create return a collection, but not create one.
	allowedIfExisting
	// allowedForOwnDatabase gets the answer of a tenant that has no other database.
	allowedForOwnDatabase
)

// permit decides a call of a client. The message is for a refused call, and depends on no data of the server.
func permit(client token.Client, called call) (_ permission, message string) {
	restricted := client.Limited() || client.ReadOnly
	switch {
	case restricted && called.reach == reachRemoved:
		return gone, "The v1 API is deprecated. Please use /v2 apis, or upgrade your client to Chroma 1.0 or later."
	case restricted && called.reach == reachUnknown:
		return forbidden, "The agent does not know this method and path. Check the URL and the version of your client. " +
			"If the server has this route, use a token that can write to the whole server."
	case !opens(client.Scope, called):
		return forbidden, outOfScope(client, called)
	case client.ReadOnly && called.name == "create_collection":
		return allowedIfExisting, ""
	case client.ReadOnly && called.effect != Reads:
		return forbidden, readOnly(client)
	case client.Limited() && (called.reach == reachCollection || called.reach == reachRecords):
		return allowedIfOwned, ""
	case client.Database != "" && called.reach == reachDatabases:
		return allowedForOwnDatabase, ""
	}
	return allowed, ""
}

// opens says whether a scope has all that the path of a call names.
func opens(scope token.Scope, called call) bool {
	switch called.reach {
	case reachNothing:
		return true
	case reachTenantName, reachDatabases:
		return !scope.Limited() || scope.Tenant == called.scope.Tenant
	case reachTenant:
		return scope.Contains(token.Scope{Tenant: called.scope.Tenant})
	case reachDatabase, reachCollection, reachRecords:
		return scope.Contains(called.scope)
	case reachServer, reachUnknown, reachRemoved:
	}
	return !scope.Limited()
}

func outOfScope(client token.Client, called call) string {
	fix := "Pass the tenant and the database to your client."
	switch {
	case called.reach == reachServer:
		fix = "This operation needs a token for the whole server."
	case called.reach == reachTenant && called.scope.Tenant == client.Tenant:
		fix = "This operation needs a token for the whole tenant."
	}
	return fmt.Sprintf("The token of %s opens only %s. %s", client.Name, client.Scope, fix)
}

func readOnly(client token.Client) string {
	if client.Limited() {
		return fmt.Sprintf("The token of %s is read-only: it cannot change anything in %s.", client.Name, client.Scope)
	}
	return "The token of " + client.Name + " is read-only: it cannot change anything."
}
