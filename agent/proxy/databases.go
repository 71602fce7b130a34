package proxy

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"

	"github.com/function-chroma/function-chroma/internal/token"
)

// largestBatch of databases that the proxy reads. VecturaDB returns at most 1,000.
const largestBatch = 1 << 20

// A narrowing removes the other databases from an answer of the server.
type narrowing func(own token.Scope, request *http.Request, status int, body []byte) (int, []byte)

// serveOwnDatabase answers a token for one database as if its tenant had no other.
func (p handler) serveOwnDatabase(response http.ResponseWriter, request *http.Request, own token.Scope, called call) {
	request = request.Clone(request.Context())
	request.Header.Del("Accept-Encoding")
	if request.Method == http.MethodHead { // Only the body says which database has an ID.
		request.Method = http.MethodGet
	}
	narrow := narrowing(narrowBatch)
	switch called.name {
	case "get_database_by_id":
		narrow = narrowOne
	case "count_databases":
		const tenants, databases = "/api/v2/tenants/", "/databases/"
		narrow, request.URL = countOwn, &url.URL{
			Path:    tenants + own.Tenant + databases + own.Database,
			RawPath: tenants + url.PathEscape(own.Tenant) + databases + url.PathEscape(own.Database),
		}
	}
	forward := *p.forward
	forward.ModifyResponse = func(answer *http.Response) error {
		body, err := io.ReadAll(io.LimitReader(answer.Body, largestBatch))
		if err != nil {
			return fmt.Errorf("cannot read the databases: %w", err)
		}
		status, body := narrow(own, request, answer.StatusCode, body)
		replace(answer, status, body)
		return nil
	}
	forward.ServeHTTP(response, request)
}

// countOwn turns the answer to get_database into a count.
func countOwn(_ token.Scope, _ *http.Request, status int, body []byte) (int, []byte) {
	switch status {
	case http.StatusOK:
		return http.StatusOK, []byte("1")
	case http.StatusNotFound:
		return http.StatusOK, []byte("0")
	}
	return status, body
}

// narrowOne gives the same answer for another database as for one that does not exist.
func narrowOne(own token.Scope, request *http.Request, status int, body []byte) (int, []byte) {
	if status == http.StatusNotFound || status == http.StatusOK && !describes(body, own) {
		message := fmt.Sprintf("Database [%s] does not exist.", path.Base(request.URL.Path))
		return http.StatusNotFound, errorBody(http.StatusNotFound, message)
	}
	return status, body
}

func narrowBatch(own token.Scope, _ *http.Request, status int, body []byte) (int, []byte) {
	if status != http.StatusOK {
		return status, body
	}
	var databases []json.RawMessage
	err := json.Unmarshal(body, &databases)
	if err == nil {
		body, err = json.Marshal(slices.DeleteFunc(databases, func(database json.RawMessage) bool { return !describes(database, own) }))
	}
	if err != nil {
		const message = "The agent cannot read the server's list of databases. Get your database by its name."
		return http.StatusInternalServerError, errorBody(http.StatusInternalServerError, message)
	}
	return status, body
}

// describes says whether the server's JSON is that of the database of a scope.
func describes(text []byte, own token.Scope) bool {
	var database struct {
		Tenant string `json:"tenant"`
		Name   string `json:"name"`
	}
	return json.Unmarshal(text, &database) == nil && database.Tenant == own.Tenant && database.Name == own.Database
}
