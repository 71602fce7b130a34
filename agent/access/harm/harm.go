// Package harm finds requests that Chroma accepts but can never apply. Such a request stays in Chroma's log or in the settings of a
// collection, and so breaks the collection or the whole server again after each restart.
package harm

import (
	"io"
	"net/http"
	"strings"
)

// An Error says why a request is harmful, and what the client must change.
type Error string

func (e Error) Error() string { return string(e) }

// Guard the body of a request to an escaped path. The last part of a harmful body is replaced by an Error, so Chroma cannot parse the body.
func Guard(method, path string, body io.Reader) io.Reader {
	// Only the end of the path counts: Chroma also serves paths that are in no table of routes, like those with an empty tenant.
	switch method + " " + path[strings.LastIndexByte(path, '/')+1:] {
	case "POST add", "POST update", "POST upsert":
		return &guarded{body: body, scanner: scanner{rules: &records{}}}
	case "POST commit":
		return &guarded{body: body, scanner: scanner{rules: &commit{}}}
	case "POST collections":
		return &guarded{body: body, scanner: scanner{rules: &settings{}}}
	}
	if method == http.MethodPut {
		return &guarded{body: body, scanner: scanner{rules: &settings{}}}
	}
	return body
}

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
