// Package standin replaces the servers of Vald in tests. It keeps and loses vectors like v1.8.0, with which the same tests pass.
package standin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// A Config is the section ngt of an agent's configuration.
type Config struct {
	Dimension    int64  `json:"dimension"`
	DistanceType string `json:"distance_type"`
	ObjectType   string `json:"object_type"`
	IndexPath    string `json:"index_path"`
	InMemory     bool   `json:"enable_in_memory_mode"`
	Edges
}

// Edges of the graph. The stand-in has none, and only reports them.
type Edges struct {
	Creation int64 `json:"creation_edge_size,omitempty"`
	Search   int64 `json:"search_edge_size,omitempty"`
}

// An Agent has its vectors in memory. It indexes and saves them only on request, and when it stops cleanly.
type Agent struct {
	name   string
	config Config
	lock   sync.Mutex
	// inserts and removals wait for the next indexing. A removal has a timestamp.
	indexed, inserts map[string]valdclient.Vector
	removals         map[string]int64
	// unsaved says that no save was tried since the last indexing.
	unsaved bool
	// dimension is that of the saved index, even if the configuration differs.
	dimension int64
}

// A savedIndex has its count where Vald has it, because the tests read it.
type savedIndex struct {
	NGT       map[string]int               `json:"ngt"`
	Vectors   map[string]valdclient.Vector `json:"vectors"`
	Dimension *int64                       `json:"dimension"`
	Edges     *Edges                       `json:"edges"`
}

// NewAgent loads the saved index, if there is one.
func NewAgent(name string, config Config) (*Agent, error) {
	if config.Dimension > math.MaxUint32 {
		return nil, fmt.Errorf("cannot create an index of dimension %d", config.Dimension)
	}
	a := &Agent{
		name: name, config: config, dimension: config.Dimension, unsaved: true,
		indexed: map[string]valdclient.Vector{}, inserts: map[string]valdclient.Vector{}, removals: map[string]int64{},
	}
	content, err := os.ReadFile(a.file())
	if err == nil {
		err = json.Unmarshal(content, &savedIndex{Vectors: a.indexed, Dimension: &a.dimension, Edges: &a.config.Edges})
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	maps.DeleteFunc(a.indexed, func(_ string, vector valdclient.Vector) bool { return int64(len(vector.Values)) != config.Dimension })
	return a, nil
}

// LogWithoutIndex has the phrases that an agent logs when it starts on an empty volume.
const LogWithoutIndex = "failed to load vald primary index: " +
	"index path exists but no file does not exists in the directory\n" +
	"vald agent couldn't find any index from agent volume"

// LacksSave says whether the agent has a volume without an index.
func (a *Agent) LacksSave() bool {
	_, err := os.Stat(a.file())
	return !a.config.InMemory && err != nil
}

// Stop indexes and saves.
func (a *Agent) Stop() error {
	a.lock.Lock()
	defer a.lock.Unlock()
	_ = a.index() // It fails only if there is nothing to index.
	return a.save()
}

func (a *Agent) file() string { return filepath.Join(a.config.IndexPath, "origin", "metadata.json") }

func (a *Agent) save() error {
	if a.config.InMemory || !a.unsaved {
		return nil
	}
	a.unsaved = false
	count := map[string]int{"index_count": len(a.indexed)}
	content, err := json.Marshal(savedIndex{NGT: count, Vectors: a.indexed, Dimension: &a.dimension, Edges: &a.config.Edges})
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(a.file()), 0o755), os.WriteFile(a.file()+".new", content, 0o644)); err != nil {
		return status.Error(codes.Internal, err.Error())
	}
	return os.Rename(a.file()+".new", a.file())
}

func (a *Agent) index() error {
	if len(a.inserts)+len(a.removals) == 0 {
		return status.Error(codes.FailedPrecondition, "there is nothing to index")
	}
	maps.DeleteFunc(a.indexed, func(id string, _ valdclient.Vector) bool { return a.removals[id] != 0 })
	for id, vector := range a.inserts {
		if vector.Timestamp > time.Now().UnixNano() {
			continue
		}
		if vector.Values = a.config.convert(vector.Values); vector.Values != nil && vector.Timestamp >= a.removals[id] {
			a.indexed[id] = vector
		}
		delete(a.inserts, id)
	}
	clear(a.removals)
	a.unsaved = true
	return nil
}

func (a *Agent) find(id string) (valdclient.Vector, bool) {
	if vector, queued := a.inserts[id]; queued && vector.Timestamp > a.removals[id] {
		return vector, true
	}
	vector, indexed := a.indexed[id]
	return vector, indexed && a.removals[id] == 0
}

// Answer is the Answer of the agent.
func (a *Agent) Answer(_ context.Context, method string, request []byte) (answers [][]byte, err error) {
	a.lock.Lock()
	defer a.lock.Unlock()
	switch method {
	case "StreamListObject":
		all := maps.Clone(a.indexed)
		maps.Copy(all, a.inserts)
		for id := range all {
			if vector, exists := a.find(id); exists {
				answers = append(answers, nested(1, encodeVector(vector)))
			}
		}
		return answers, nil
	case "Search", "LinearSearch":
		found, err := a.config.search(a.indexed, floats(field(request, 1)))
		return one(encodeNeighbors(closest(found, limitOf(request)))), err
	case "IndexInfo":
		return one(encodeCount(valdclient.Count{Stored: int64(len(a.indexed)), Uncommitted: int64(len(a.inserts) + len(a.removals))})), nil
	case "IndexProperty":
		return one(ofAgent(a.name, integer(1, a.dimension), text(3, a.config.ObjectType), text(4, a.config.reportedDistance()),
			integer(21, a.config.Creation), integer(22, a.config.Search))), nil
	case "CreateIndex":
		return one(), a.index()
	case "SaveIndex":
		return one(), a.save()
	case "CreateAndSaveIndex":
		_, _ = a.index(), a.save() // Vald hides these errors.
		return one(), nil
	}
	return a.answerAbout(method, vectorOf(method, request))
}

func (a *Agent) answerAbout(method string, vector valdclient.Vector) ([][]byte, error) {
	stored, exists := a.find(vector.ID)
	vector.Timestamp = cmp.Or(vector.Timestamp, time.Now().UnixNano())
	switch {
	case method == "Insert" && int64(len(vector.Values)) != a.config.Dimension:
		return nil, status.Error(codes.InvalidArgument, "the vector has another dimension")
	case method == "Insert" && exists:
		return nil, status.Error(codes.AlreadyExists, "the vector exists")
	case method == "Insert":
		if vector.Timestamp > max(a.removals[vector.ID], a.inserts[vector.ID].Timestamp) { // Vald ignores an older vector.
			a.inserts[vector.ID] = vector
		}
		return one(text(3, a.name)), nil
	case method == "StreamGetObject" && exists:
		return one(nested(1, encodeVector(stored))), nil
	case method == "StreamGetObject":
		return one(Unreadable("there is no such vector")), nil
	case method != "GetObject" && method != "Exists" && method != "Remove":
		return nil, status.Error(codes.Unimplemented, method)
	case !exists:
		return nil, status.Error(codes.NotFound, "there is no such vector")
	case method == "Remove":
		a.removals[vector.ID] = vector.Timestamp
		return one(), nil
	}
	return one(encodeVector(stored)), nil
}
