// Package matching finds the records that match a filter, in the database of a running server.
//
// Chroma computes each condition in full, over all collections, even for a single record. This package starts at the index of the
// narrowest condition, and tests only those candidates with package filter. A record is known by its row in the table embeddings.
package matching

import (
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// A Volume keeps its connections, because opening one takes longer than a search.
type Volume struct {
	folder string
	// lookups are for statements that read a few rows, so that no request without a filter waits for the scans of others.
	lookups, scans *pool

	mutex       sync.Mutex
	collections map[string]description
	server      Server
	serverRead  time.Time
}

// Open the volume in a folder. It need not have a database yet. The pages that SQLite keeps for scans take at most cache bytes.
func Open(folder string, cache int64) *Volume {
	return &Volume{folder: folder, lookups: newPool(folder, 2, 1<<20), scans: newPool(folder, 3, cache), collections: map[string]description{}}
}

// Close the idle connections.
func (v *Volume) Close() {
	v.lookups.close()
	v.scans.close()
}

// A Server is what the state file says about the server of a volume.
type Server struct {
	Version compatibility.Version
	// Damaged says that the database is damaged, so that two statements can disagree about a record.
	Damaged bool
}

// Server of the volume. It is the zero value if the state file cannot be read.
func (v *Volume) Server() Server {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	if time.Since(v.serverRead) > time.Second {
		if s, err := state.Read(v.folder); err == nil {
			v.server, v.serverRead = Server{Version: s.Record.Running(), Damaged: s.IsDamaged()}, time.Now()
		}
	}
	return v.server
}
