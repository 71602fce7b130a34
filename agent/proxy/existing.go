package proxy

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
)

// largestCreation of a collection that the proxy reads. Its schema has a few kilobytes.
const largestCreation = 128 << 10

// collectionName is wider than Chroma's rule, but no such name can be another part of a path.
var collectionName = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9._-]*$`)

// serveExisting turns get_or_create into a GET, for a client that may not write. The server never sees the body, so it
// cannot create or change a collection. Each other creation is refused with the status and the reason.
func (p handler) serveExisting(response http.ResponseWriter, request *http.Request, status int, reason string) {
	var creation struct {
		Name        string `json:"name"`
		GetOrCreate bool   `json:"get_or_create"` //nolint:tagliatelle // It is Chroma's name.
	}
	body, err := io.ReadAll(http.MaxBytesReader(response, request.Body, largestCreation))
	if _, isLarge := errors.AsType[*http.MaxBytesError](err); isLarge {
		Refuse(response, status, fmt.Sprintf(
			"Without writing, get_or_create_collection can send at most %d KiB. Use get_collection. %s",
			largestCreation>>10, reason))
		return
	}
	if err != nil || json.Unmarshal(body, &creation) != nil || !creation.GetOrCreate ||
		!collectionName.MatchString(creation.Name) {
		Refuse(response, status, reason)
		return
	}
	get := request.Clone(request.Context())
	get.Method, get.Body, get.ContentLength, get.TransferEncoding = http.MethodGet, http.NoBody, 0, nil
	get.URL = &url.URL{
		Path: request.URL.Path + "/" + creation.Name, RawPath: request.URL.EscapedPath() + "/" + creation.Name,
	}
	get.Header.Del("Expect")
	missing := errorBody(status, fmt.Sprintf("Collection [%s] does not exist. %s", creation.Name, reason))
	forward := p.replacing(http.StatusNotFound, status, missing)
	forward.ErrorHandler = func(response http.ResponseWriter, request *http.Request, err error) {
		response.Header().Set(HeaderUnchanged, "true") // To a gateway, this request is a write whose body was read.
		p.forward.ErrorHandler(response, request, err)
	}
	forward.ServeHTTP(response, get)
}
