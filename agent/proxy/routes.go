package proxy

import "strings"

// routes of Chroma's API, each with its operation, effect and reach. A test compares them with the OpenAPI document of a real server.
// In get_collection and delete_collection, {collection_id} is a name. A fork stays in the database of its source.
// The body of attach_function could make the server write anywhere.
const routes = `
get_user_identity          reads   nothing     GET    /api/v2/auth/identity
get_collection_by_crn      reads   server      GET    /api/v2/collections/{crn}
healthcheck                reads   nothing     GET    /api/v2/healthcheck
heartbeat                  reads   nothing     GET    /api/v2/heartbeat
pre_flight_checks          reads   nothing     GET    /api/v2/pre-flight-checks
reset                      any     server      POST   /api/v2/reset
create_tenant              writes  server      POST   /api/v2/tenants
get_tenant                 reads   tenant-name GET    /api/v2/tenants/{tenant_name}
update_tenant              writes  server      PATCH  /api/v2/tenants/{tenant_name}
list_databases             reads   tenant      GET    /api/v2/tenants/{tenant}/databases
create_database            writes  tenant      POST   /api/v2/tenants/{tenant}/databases
get_database               reads   database    GET    /api/v2/tenants/{tenant}/databases/{database}
delete_database            deletes tenant      DELETE /api/v2/tenants/{tenant}/databases/{database}
list_collections           reads   database    GET    /api/v2/tenants/{tenant}/databases/{database}/collections
create_collection          writes  database    POST   /api/v2/tenants/{tenant}/databases/{database}/collections
get_collection_by_id       reads   collection  GET    /api/v2/tenants/{tenant}/databases/{database}/collections/by-id/{collection_id}
get_collection             reads   database    GET    /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}
update_collection          writes  collection  PUT    /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}
delete_collection          deletes database    DELETE /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}
collection_add             writes  records     POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/add
detach_function            writes  server      POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/attached_functions/{name}/detach
collection_count           reads   records     GET    /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/count
collection_delete          writes  records     POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/delete
fork_collection            writes  collection  POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/fork
fork_count                 reads   collection  GET    /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/fork_count
attach_function            writes  server      POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/functions/attach
get_attached_function      reads   server      GET    /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/functions/{function_name}
collection_get             reads   records     POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/get
indexing_status            reads   collection  GET    /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/indexing_status
collection_query           reads   records     POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/query
collection_search          reads   records     POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/search
collection_update          writes  records     POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/update
collection_upsert          writes  records     POST   /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/upsert
count_collections          reads   database    GET    /api/v2/tenants/{tenant}/databases/{database}/collections_count
version                    reads   nothing     GET    /api/v2/version
`

// addedRoutes are those that VecturaDB has too. The first route that matches counts, and in Chroma a database can have the name by-id.
// A function writes what it reads from a new input to its output collection, which the request does not name.
const addedRoutes = `
get_databases_by_ids          reads  databases  POST /api/v2/tenants/{tenant}/databases/batch/get
get_database_by_id            reads  databases  GET  /api/v2/tenants/{tenant}/databases/by-id/{database_id}
add_attached_function_input writes server POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/attached_functions/{name}/add_input
collection_conditional_commit writes records    POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/conditional/commit
collection_conditional_get    reads  records    POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/conditional/get
count_databases               reads  databases  GET  /api/v2/tenants/{tenant}/databases_count
`

// formerRoutes are those of the functions in Chroma 1.2.0 to 1.3.5.
const formerRoutes = `
create_task      writes server  POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/tasks/create
remove_task      writes server  POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/tasks/delete
detach_function  writes server  POST /api/v2/tenants/{tenant}/databases/{database}/attached_functions/{attached_function_id}/detach
`

// moreRoutes are in no OpenAPI document.
const moreRoutes = `
heartbeat                  reads   nothing     GET    /api/v2
documentation              reads   nothing     GET    /openapi.json
documentation              reads   nothing     GET    /docs
documentation              reads   nothing     GET    /docs/
documentation              reads   nothing     GET    /docs/{file}
`

type route struct {
	operation

	method   string
	segments []string
}

func parseRoutes(table string) []route {
	var out []route
	for line := range strings.Lines(table) {
		if fields := strings.Fields(line); len(fields) > 0 {
			found := operation{name: fields[0], effect: Effect(fields[1]), reach: reach(fields[2])}
			out = append(out, route{operation: found, method: fields[3], segments: strings.Split(fields[4], "/")})
		}
	}
	return out
}

var routesOfChroma = parseRoutes(routes + addedRoutes + formerRoutes + moreRoutes) //nolint:gochecknoglobals // It never changes.
