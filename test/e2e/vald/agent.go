package main

import (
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

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// An agent has its vectors in memory. It saves them only on request, and when it stops cleanly.
type agent struct {
	config struct {
		Dimension    int64  `json:"dimension"`
		DistanceType string `json:"distance_type"`
		ObjectType   string `json:"object_type"`
		IndexPath    string `json:"index_path"`
		InMemory     bool   `json:"enable_in_memory_mode"`
	}
	lock    sync.Mutex
	vectors map[string][]float32
	// property has the dimension of the saved index, even if the configuration differs.
	property valdclient.Property
}

// A savedIndex has its count where Vald has it, because the tests read it.
type savedIndex struct {
	NGT       map[string]int       `json:"ngt"`
	Vectors   map[string][]float32 `json:"vectors"`
	Dimension *int64               `json:"dimension"`
}

func runAgent(ctx context.Context) error {
	a := &agent{vectors: map[string][]float32{}}
	if err := readJSON("/etc/server/ngt.json", &a.config); err != nil {
		return err
	}
	if a.config.Dimension > math.MaxUint32 {
		return fmt.Errorf("cannot create an index of dimension %d", a.config.Dimension)
	}
	a.property = valdclient.Property{Dimension: a.config.Dimension, DistanceType: a.config.DistanceType, ObjectType: a.config.ObjectType}
	if a.property.DistanceType == "cos" {
		a.property.DistanceType = "cosine"
	}
	saved := &savedIndex{Vectors: a.vectors, Dimension: &a.property.Dimension}
	if err := readJSON(a.file(), saved); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	maps.DeleteFunc(a.vectors, func(_ string, values []float32) bool { return int64(len(values)) != a.config.Dimension })
	err := serve(ctx, a.answer)
	a.lock.Lock()
	defer a.lock.Unlock()
	return errors.Join(err, a.save())
}

func readJSON(file string, into any) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(content, into)
}

func (a *agent) file() string { return filepath.Join(a.config.IndexPath, "origin", "metadata.json") }

func (a *agent) save() error {
	if a.config.InMemory {
		return nil
	}
	count := map[string]int{"index_count": len(a.vectors)}
	content, err := json.Marshal(savedIndex{NGT: count, Vectors: a.vectors, Dimension: &a.property.Dimension})
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(a.file()), 0o755), os.WriteFile(a.file()+".new", content, 0o644)); err != nil {
		return err
	}
	return os.Rename(a.file()+".new", a.file())
}

func (a *agent) answer(_ context.Context, method string, request []byte) (answers [][]byte, err error) {
	a.lock.Lock()
	defer a.lock.Unlock()
	vector, name := vectorOf(request), os.Getenv("HOSTNAME")
	values, exists := a.vectors[vector.ID]
	if !exists && (method == "GetObject" || method == "Remove") {
		return nil, status.Error(codes.NotFound, "there is no such vector")
	}
	switch method {
	case "Insert", "Upsert":
		if int64(len(vector.Values)) != a.config.Dimension {
			return nil, status.Error(codes.InvalidArgument, "the vector has another dimension")
		}
		a.vectors[vector.ID] = vector.Values
		return one(text(3, name)), nil
	case "GetObject":
		return one(encodeVector(vector.ID, values)), nil
	case "Remove":
		delete(a.vectors, vector.ID)
		return one(), nil
	case "StreamListObject":
		for id, values := range a.vectors {
			answers = append(answers, nested(1, encodeVector(id, values)))
		}
		return answers, nil
	case "IndexInfo":
		return one(integer(1, int64(len(a.vectors)))), nil
	case "IndexProperty":
		return one(ofAgent(name, encodeProperty(a.property))), nil
	case "CreateAndSaveIndex":
		return one(), a.save()
	}
	return nil, status.Error(codes.Unimplemented, method)
}
