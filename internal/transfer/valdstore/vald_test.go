package valdstore

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
	"github.com/function-chroma/function-chroma/test/support/valdagent"
)

// A vald runs on this machine.
type vald struct {
	*testing.T
	real    bool
	agents  []*server
	gateway *server
	// inMemory has the listeners by their addresses. It is nil if the servers use the network.
	inMemory map[string]*bufconn.Listener
}

// A server is an agent or a gateway.
type server struct {
	*valdclient.Client
	address string
	// start runs the server with what it has saved, and sets kill.
	start, kill func()
	// fault replaces answers of a stand-in.
	fault atomic.Pointer[fault]
}

type fault func(method string, normal func() ([][]byte, error)) ([][]byte, error)

func (s *server) fails(f fault) { s.fault.Store(&f) }

func (s *server) crash() {
	s.kill()
	s.start()
}

var plain = standin.Config{Dimension: 3, DistanceType: "l2", ObjectType: "float"}

// newVald runs Vald's own programs if VALD_PROGRAMS names their folder, and otherwise the stand-in.
func newVald(t *testing.T, agents, replicas int, config standin.Config) *vald {
	t.Helper()
	if folder := os.Getenv("VALD_PROGRAMS"); folder != "" {
		return newRealVald(t, folder, agents, replicas, config)
	}
	return newStandIn(t, replicas, slices.Repeat([]standin.Config{config}, agents)...)
}

func newStandIn(t *testing.T, replicas int, agents ...standin.Config) *vald {
	t.Helper()
	v := &vald{T: t}
	v.startStandIn(replicas, agents)
	return v
}

// withFakeClock runs a test with two agents of the stand-in. Time passes only while all goroutines wait, so the number
// of retries does not depend on the machine.
func withFakeClock(t *testing.T, replicas int, test func(v *vald)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		v := &vald{T: t, inMemory: map[string]*bufconn.Listener{}}
		v.startStandIn(replicas, []standin.Config{plain, plain})
		test(v)
	})
}

func (v *vald) startStandIn(replicas int, agents []standin.Config) {
	for i, config := range agents {
		config.IndexPath = v.TempDir()
		v.agents = append(v.agents, v.serve(func() standin.Answer {
			agent, err := standin.NewAgent(fmt.Sprint("agent-", i), config)
			v.must(err)
			return agent.Answer
		}))
	}
	gateway := standin.Gateway{
		Replicas: replicas, DialOptions: v.dialOptions(),
		Discover: func(context.Context) ([]string, error) { return v.addresses(), nil },
	}
	v.gateway = v.serve(func() standin.Answer { return gateway.Answer })
}

func (v *vald) listen() (_ net.Listener, address string) {
	if v.inMemory != nil {
		address = fmt.Sprintf("agent-%d.invalid:8081", len(v.inMemory))
		v.inMemory[address] = bufconn.Listen(64 << 10)
		return v.inMemory[address], address
	}
	listener, err := (&net.ListenConfig{}).Listen(v.Context(), "tcp", "127.0.0.1:0")
	v.must(err)
	return listener, listener.Addr().String()
}

func (v *vald) dialOptions() []grpc.DialOption {
	if v.inMemory == nil {
		return nil
	}
	return []grpc.DialOption{grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		return v.inMemory[address].DialContext(ctx)
	})}
}

// serve keeps its port while the server is dead, so that no other test gets it.
func (v *vald) serve(load func() standin.Answer) *server {
	listener, address := v.listen()
	s := v.connect(address)
	var running atomic.Pointer[standin.Answer]
	s.start = func() { running.Store(new(load())) }
	s.kill = func() { running.Store(nil) }
	s.start()
	go standin.Serve(v.Context(), listener, func(ctx context.Context, method string, request []byte) ([][]byte, error) {
		normal := func() ([][]byte, error) {
			if answer := running.Load(); answer != nil {
				return (*answer)(ctx, method, request)
			}
			return nil, errDead
		}
		if f := s.fault.Load(); f != nil {
			return (*f)(method, normal)
		}
		return normal()
	})
	return s
}

func (v *vald) connect(address string) *server {
	store, err := Open(arguments.Vald{Gateway: address})
	v.must(err)
	v.Cleanup(store.Close)
	store.options = append(store.options, v.dialOptions()...)
	client, err := store.client(address)
	v.must(err)
	return &server{Client: client, address: address}
}

func (v *vald) must(err error) {
	v.Helper()
	if err != nil {
		v.Fatal(err)
	}
}

func (v *vald) addresses() (all []string) {
	for _, agent := range v.agents {
		all = append(all, agent.address)
	}
	return all
}

// open returns an impatient store for the named agents.
func (v *vald) open(agents ...string) *Store {
	store, err := Open(arguments.Vald{Gateway: v.gateway.address, Agents: agents})
	v.must(err)
	v.Cleanup(store.Close)
	store.options = append(store.options, v.dialOptions()...)
	store.timing = timing{read: time.Second / 5, write: time.Second / 2, answer: 20 * time.Second, pause: 10 * time.Millisecond, update: time.Millisecond}
	if v.real {
		store.timing.read, store.timing.write, store.timing.pause = 3*time.Second, time.Minute, time.Second/10
	}
	store.lookup = func(context.Context, string) ([]string, error) { return nil, errDead }
	return store
}

func (v *vald) store() *Store { return v.open(v.addresses()...) }

func (v *vald) insert(into *server, records ...transfer.Record) {
	v.Helper()
	for _, record := range records {
		_, err := into.Insert(v.Context(), valdclient.Vector{ID: record.ID, Values: record.Vector, Timestamp: record.Timestamp})
		v.must(err)
	}
}

// A reading is all that a source delivers.
type reading struct {
	Gaps    []string
	Records []transfer.Record
	// Failed has the IDs that end in a RecordError.
	Failed []string
	// Closed is the error of Close.
	Closed string
}

// read calls between after the IDs are listed.
func (v *vald) read(store *Store, between ...func()) (out reading) {
	v.Helper()
	catalog, err := store.Catalog(v.Context(), transfer.Selection{})
	v.must(err)
	reader, err := store.Read(v.Context(), catalog.Collections[0])
	v.must(err)
	var ids []string
	v.must(reader.IDs(v.Context(), func(page []string) error {
		ids = append(ids, page...)
		return nil
	}))
	for _, do := range between {
		do()
	}
	out.Gaps = catalog.Gaps
	v.get(reader, ids, &out)
	if err := reader.Close(v.Context()); err != nil {
		out.Closed = err.Error()
	}
	return out
}

func (v *vald) get(reader transfer.Reader, ids []string, into *reading) {
	v.Helper()
	records, err := reader.Get(v.Context(), ids)
	switch {
	case !isRecordError(err):
		v.must(err)
		into.Records = append(into.Records, records...)
	case len(ids) == 1:
		into.Failed = append(into.Failed, ids...)
	default:
		v.get(reader, ids[:len(ids)/2], into)
		v.get(reader, ids[len(ids)/2:], into)
	}
}

// writer opens the collection of a store with its own settings.
func (v *vald) writer(store *Store) transfer.Writer {
	v.Helper()
	catalog, err := store.Catalog(v.Context(), transfer.Selection{})
	v.must(err)
	writer, err := store.Write(v.Context(), catalog.Collections[0], &catalog.Collections[0])
	v.must(err)
	return writer
}

// savedCopies counts the agents that have each ID after a crash of all of them.
func (v *vald) savedCopies() map[string]int {
	v.Helper()
	copies := map[string]int{}
	for _, agent := range v.agents {
		agent.crash()
		vectors, err := valdagent.Vectors(v.Context(), agent.Client)
		v.must(err)
		for _, vector := range vectors {
			copies[vector.ID]++
		}
	}
	return copies
}

// vectors are in the order of their IDs.
func vectors(count int) []transfer.Record {
	random := rand.New(rand.NewPCG(1, 2))
	records := make([]transfer.Record, count)
	for i := range records {
		records[i] = transfer.Record{ID: fmt.Sprintf("v%07d", i), Timestamp: int64(1000 + i), Vector: make([]float32, plain.Dimension)}
		for j := range records[i].Vector {
			records[i].Vector[j] = 200 * random.Float32()
		}
	}
	return records
}

func each(records []transfer.Record, copies int) map[string]int {
	out := map[string]int{}
	for _, record := range records {
		out[record.ID] = copies
	}
	return out
}

// once runs a function before the first call of a method.
func once(at string, do func()) fault {
	do = sync.OnceFunc(do)
	return func(method string, normal func() ([][]byte, error)) ([][]byte, error) {
		if method == at {
			do()
		}
		return normal()
	}
}
