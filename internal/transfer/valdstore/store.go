// Package valdstore makes a Vald the source or the target of a transfer. It reads from each agent, because the gateway
// hides agents that fail. It writes through the gateway.
package valdstore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// Collection is the name of the only collection.
const Collection = "vectors"

// A timing has all durations, so that tests can shorten them.
type timing struct {
	// read and write limit the wait for a server that restarts. A backup can go on without an agent, but a restore cannot.
	read, write time.Duration
	// answer limits a call that does little work.
	answer time.Duration
	// pause is the time before a call is repeated. It exceeds the second that a waiting save of an agent needs to start.
	pause time.Duration
	// update is the longest time for which Vald is expected to lack a vector that it updates.
	update time.Duration
}

// A Store is one Vald.
type Store struct {
	// InUse says that clients may write meanwhile. A writer then waits for and guards only the vectors of the transfer.
	InUse bool

	addresses arguments.Vald
	timing    timing
	lookup    func(ctx context.Context, host string) ([]string, error)
	options   []grpc.DialOption

	lock    sync.Mutex
	clients map[string]*valdclient.Client
	// surveyed is what the last catalog has described.
	surveyed *fleet
	// compared is the last reader. A writer guards what it has listed, because a comparison counts that as written.
	compared *reader
}

var (
	_ transfer.Target  = (*Store)(nil)
	_ transfer.Counter = (*Store)(nil)
)

// Open connects at the first call.
func Open(addresses arguments.Vald) (*Store, error) {
	if addresses.Gateway == "" {
		return nil, errors.New("the gateway of Vald is missing: set --vald-gateway")
	}
	for _, address := range append([]string{addresses.Gateway}, addresses.Agents...) {
		if host, port, err := net.SplitHostPort(address); err != nil || host == "" || port == "" {
			return nil, fmt.Errorf("%q is not an address of Vald: write HOST:PORT", address)
		}
	}
	const attempt = 10 * time.Second
	return &Store{
		addresses: addresses, lookup: net.DefaultResolver.LookupHost, clients: map[string]*valdclient.Client{},
		timing: timing{read: time.Minute, write: 5 * time.Minute, answer: 30 * time.Second, pause: 1500 * time.Millisecond, update: time.Second / 10},
		// By default, gRPC waits up to two minutes before it connects again.
		options: []grpc.DialOption{grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{BaseDelay: time.Second / 10, Multiplier: 2, MaxDelay: time.Second}, MinConnectTimeout: attempt,
		})},
	}, nil
}

// Close ends all connections.
func (s *Store) Close() {
	s.lock.Lock()
	defer s.lock.Unlock()
	for _, client := range s.clients {
		client.Close()
	}
}

func (s *Store) client(address string) (client *valdclient.Client, err error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if client = s.clients[address]; client == nil {
		if client, err = valdclient.New(address, s.options...); err == nil {
			s.clients[address] = client
		}
	}
	return client, err
}

// settings are the Configuration of the collection, with the names of a ValdOperatorRelease.
type settings struct {
	DistanceType string `json:"distanceType"`
	ObjectType   string `json:"objectType"`
}

func settingsOf(index valdclient.Property) settings {
	return settings{DistanceType: index.Distance(), ObjectType: index.ObjectType}
}

// Catalog has the one collection, even if it is empty. Agents that do not answer are its gaps.
func (s *Store) Catalog(ctx context.Context, of transfer.Selection) (transfer.Catalog, error) {
	found, err := s.survey(ctx, s.timing.read)
	if err != nil {
		return transfer.Catalog{}, err
	}
	catalog := transfer.Catalog{AllTenants: true, Gaps: found.gaps}
	if path := (transfer.Path{Name: Collection}); of.Has(path) {
		configuration, err := json.Marshal(settingsOf(found.index))
		if err != nil {
			return transfer.Catalog{}, fmt.Errorf("cannot describe the index of Vald: %w", err)
		}
		catalog.Collections = []transfer.Collection{{Path: path, Dimension: int(found.index.Dimension), Configuration: configuration}}
	}
	return catalog, nil
}

// Count estimates the number of vectors, for the progress of a backup. It leaves the errors of servers to the reader.
func (s *Store) Count(ctx context.Context, _ transfer.Collection) (int, error) {
	layout, _ := s.layout(ctx)
	return int(layout.Copies / max(1, min(layout.Replicas, layout.Known))), nil
}

func (s *Store) layout(ctx context.Context) (valdclient.Layout, error) {
	gateway, err := s.client(s.addresses.Gateway)
	if err != nil {
		return valdclient.Layout{}, err
	}
	const brief = 3 * time.Second // The gateway waits for an agent that is down.
	ctx, cancel := context.WithTimeout(ctx, brief)
	defer cancel()
	return gateway.Layout(ctx)
}

// Read reads the agents that the catalog has found. If one fails later, Close says so.
func (s *Store) Read(context.Context, transfer.Collection) (transfer.Reader, error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.surveyed == nil {
		return nil, errors.New("cannot read Vald before its catalog")
	}
	s.compared = newReader(s.surveyed, s.timing, s.timing.read)
	if s.InUse {
		s.compared.asked = &idSet{}
	}
	return s.compared, nil
}

// Admit accepts only vectors of a Vald. All agents must answer.
func (s *Store) Admit(ctx context.Context, wanted transfer.Collection, _ *transfer.Collection) (transfer.Admission, error) {
	found, err := s.wholeFleet(ctx)
	if err != nil {
		return transfer.Admission{}, err
	}
	return admit(wanted, found.index), nil
}

// CreateDatabase fails: Vald has none.
func (s *Store) CreateDatabase(_ context.Context, database transfer.Database) error {
	if database == (transfer.Database{}) {
		return nil
	}
	return fmt.Errorf("cannot create the database %s/%s: Vald has no databases", database.Tenant, database.Name)
}

// Write opens the one collection.
func (s *Store) Write(ctx context.Context, wanted transfer.Collection, _ *transfer.Collection) (transfer.Writer, error) {
	found, err := s.wholeFleet(ctx)
	if err != nil {
		return nil, err
	}
	if refusal := admit(wanted, found.index).Refusal; refusal != "" {
		return nil, errors.New(refusal)
	}
	return s.newWriter(ctx, found)
}

// takeCompared returns what the last reader has listed, and frees its memory.
func (s *Store) takeCompared() (entries []entry) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.compared != nil && s.compared.listed.Load() != nil {
		entries = s.compared.listed.Load().entries
		if asked := s.compared.asked; asked != nil {
			entries = slices.DeleteFunc(entries, func(e entry) bool { return !asked.has(e.id) })
		}
	}
	s.compared = nil
	return entries
}

func (s *Store) wholeFleet(ctx context.Context) (*fleet, error) {
	found, err := s.survey(ctx, s.timing.write)
	if err == nil && len(found.gaps) > 0 {
		err = fmt.Errorf("cannot write to Vald without %s", strings.Join(found.gaps, ", "))
	}
	return found, err
}
