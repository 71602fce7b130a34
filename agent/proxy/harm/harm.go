// Package harm finds requests that break a collection or the whole server. Chroma accepts some writes that it can never apply, and which
// then break it again after each restart. And a filter with very many conditions crashes a single node.
package harm

import (
	"cmp"
	"io"
)

// An Error says why a request is harmful, and what the client must change.
type Error string

func (e Error) Error() string { return string(e) }

// A Server is a kind of Chroma.
type Server int

// The kinds.
const (
	SingleNode Server = iota
	// Distributed runs filters without SQLite, and so has other limits.
	Distributed
)

// Guard the body of a request, given the name of its operation in Chroma's OpenAPI document. The last part of a harmful
// body is replaced by an Error, so Chroma cannot parse the body.
func (s Server) Guard(operation string, body io.Reader) io.Reader {
	var apply rules
	switch operation {
	case "collection_add", "collection_update", "collection_upsert":
		apply = &records{}
	case "collection_conditional_commit":
		if apply = (&commit{}); s == SingleNode {
			apply = both{apply, &filters{}}
		}
	case "collection_get", "collection_conditional_get", "collection_query", "collection_delete", "collection_search":
		if s == SingleNode {
			apply = &filters{}
		}
	case "create_collection", "update_collection":
		apply = &settings{}
	}
	if apply == nil {
		return body
	}
	return &guarded{body: body, scanner: scanner{rules: apply}}
}

// both rules apply to a body.
type both [2]rules

func (b both) see(path []step, token []byte) (skip bool) {
	first, second := b[0].see(path, token), b[1].see(path, token)
	return first || second
}

func (b both) harm() error { return cmp.Or(b[0].harm(), b[1].harm()) }

// A guarded body fails only at its end. By then the client has sent everything, and so reads the answer.
type guarded struct {
	body    io.Reader
	scanner scanner
	harm    error
}

func (g *guarded) Read(part []byte) (n int, err error) {
	if g.harm == nil {
		n, err = g.body.Read(part)
		if g.scanner.state != ended && g.scanner.scan(part[:n]) == ended {
			g.harm = g.scanner.rules.harm()
		}
	}
	if g.harm != nil {
		return 0, g.harm
	}
	return n, err //nolint:wrapcheck // It is the error of the client.
}
