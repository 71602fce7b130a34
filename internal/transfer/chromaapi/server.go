// Package chromaapi makes any server with Chroma's API a source and a target of package transfer.
package chromaapi

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/internal/intake"
	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Config says how to reach a server.
type Config struct {
	// URL is the part before /api/v2.
	URL   string
	Token string
	// Restores marks the requests as those of a restore.
	Restores bool
	// Transport can be nil.
	Transport http.RoundTripper
	// Tenants lists all tenants, which the API cannot. Nil: only that of the token is read, unless others are chosen.
	Tenants func(ctx context.Context) ([]string, error)
	// KnownTenants must be chosen if they have collections. A catalog without a chosen tenant otherwise fails with transfer.UnchosenError.
	KnownTenants []string
	// RetryTimeout is how long a request is repeated, for example while the server restarts. 0: five minutes.
	RetryTimeout time.Duration
	// Waiting can be nil. It gets the cause every few seconds while a request is repeated, from several goroutines.
	Waiting func(cause error)
	// Loading can be nil. It gets the number of chosen collections of a single node, before the first is read. Such a
	// server keeps the index of each in memory from then on. An error ends the work.
	Loading func(collections int) error
	// FirstContact is the timeout before the first answer, when the address can be wrong. 0: five seconds.
	FirstContact time.Duration
	// Backlog is how many bytes of large records may wait for the compactor in one collection. 0: no limit.
	Backlog int
	// CompactorMemory is the limit of the compactors in bytes. 0: it is unknown.
	CompactorMemory int64
}

// A Server is a Chroma in any mode, or a VecturaDB.
type Server struct {
	config   Config
	client   *http.Client
	backlogs intake.Collections
	// admitting is locked while a write waits for the compactor, so that no later write overtakes it for minutes.
	admitting sync.Mutex
	paces     map[string]pace

	mutex sync.Mutex
	known *abilities
	// probed is nil until the first collection is admitted.
	probed *abilities
	// witnesses are some collections, which show whether the server works while another one fails.
	witnesses []transfer.Collection
}

// New returns a server. It connects at the first call.
func New(config Config) *Server {
	config.URL = strings.TrimSuffix(strings.TrimRight(config.URL, "/"), "/api/v2")
	config.RetryTimeout = cmp.Or(config.RetryTimeout, 5*time.Minute)
	config.FirstContact = cmp.Or(config.FirstContact, 5*time.Second)
	// A redirect would take the token to another server.
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &Server{
		config: config, client: &http.Client{Transport: config.Transport, CheckRedirect: stay},
		backlogs: intake.Collections{Backlog: config.Backlog}, paces: map[string]pace{},
	}
}

// abilities are what a server says about itself.
type abilities struct {
	MaxBatchSize int  `json:"max_batch_size"`
	Base64       bool `json:"supports_base64_encoding"`
	// Server is missing in Chroma, and before preview 3 of VecturaDB.
	Server struct {
		Name     string   `json:"name"`
		Features []string `json:"features"`
	} `json:"server"`

	// Only probe knows whether the server has lists in metadata and schemas, and accepts any key in metadata.
	lists, schemas, anyKey bool
	// legacy says that probe has found a Chroma 0.x.
	legacy bool
}

// distributed Chroma advises at most 1,000 records for a write. A single node names the limit of SQLite, which is higher.
func (a abilities) distributed() bool { return a.MaxBatchSize <= 1000 && a.Server.Name == "" }

func (a abilities) sparse() bool {
	return a.distributed() || slices.Contains(a.Server.Features, "sparse_vector_index")
}

func (s *Server) abilities(ctx context.Context) (abilities, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.known != nil {
		return *s.known, nil
	}
	var answer abilities
	err := s.callWithin(ctx, s.config.FirstContact, get("/pre-flight-checks"), &answer)
	if statusOf(err) == http.StatusNotFound || err == nil && answer.MaxBatchSize == 0 {
		return answer, cmp.Or(s.tooOld(ctx), fmt.Errorf("%s does not have the API v2 of Chroma", s.config.URL))
	}
	if err == nil {
		s.known = &answer
	}
	return answer, err
}

var firstVersions = regexp.MustCompile(`^"(0\.\d+\.\d+)"$`)

// tooOld returns advice if the server is a Chroma 0.x, for a caller that has missed a part of the API.
func (s *Server) tooOld(ctx context.Context) error {
	answer, _ := s.send(ctx, request{method: http.MethodGet, api: "/api/v1", path: "/version", most: 100})
	version := firstVersions.FindSubmatch(answer)
	if version == nil {
		return nil
	}
	return fmt.Errorf("the server is Chroma %s, whose API is too old for a copy. "+
		"Stop it, and move its files instead, as docs/guides/copy.md says in \"Move the files of another server\"", version[1])
}

// probe finds out what the server does not say about itself. Neither request can change anything: one names no record and
// no existing collection, and the other has no name. A server answers 422 if it cannot decode a request.
func (s *Server) probe(ctx context.Context, database transfer.Path) (abilities, error) {
	can, err := s.abilities(ctx)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if err != nil {
		return can, err
	}
	if s.probed != nil {
		return *s.probed, nil
	}
	const none = "00000000-0000-0000-0000-000000000000"
	withList := map[string]any{"ids": []string{}, "metadatas": []any{map[string]any{"list": []int{1}}}}
	err = s.call(ctx, post(collectionsPath(database)+pathOf(none, "update"), withList), nil)
	can.lists, can.schemas = statusOf(err) != http.StatusUnprocessableEntity, true
	if can.legacy = !can.Base64 && s.tooOld(ctx) != nil; !can.lists { // Schemas are older than lists. A server without them ignores even an invalid one.
		invalid := map[string]any{"name": "", "schema": map[string]any{}, "metadata": map[string]int{"": 0}}
		err = s.call(ctx, post(collectionsPath(database), invalid), nil)
		can.anyKey = statusOf(err) == http.StatusBadRequest && !strings.Contains(err.Error(), "metadata")
		can.schemas = statusOf(err) == http.StatusUnprocessableEntity
	}
	if isTransient(err) {
		return can, err
	}
	s.probed = &can
	return can, nil
}

func databasesPath(tenant string) string { return pathOf("tenants", tenant, "databases") }

func collectionsPath(of transfer.Path) string {
	return databasesPath(of.Tenant) + pathOf(of.Database, "collections")
}

// pathByID is that of the records of a collection.
func pathByID(of transfer.Collection) string { return collectionsPath(of.Path) + pathOf(of.ID) }

func pathByName(of transfer.Path) string { return collectionsPath(of) + pathOf(of.Name) }
