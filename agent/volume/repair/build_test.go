package repair

import (
	"errors"
	"fmt"
	"os"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// TestKilledBuildIsNotRepeated: a build that was killed because of the memory limit would be killed again.
func TestKilledBuildIsNotRepeated(t *testing.T) {
	limit, err := MemoryLimit()
	must(t, err)
	v, err := sqlite.Create(t.Context(), t.TempDir())
	must(t, err)
	defer v.Close()
	host := state.Host{Boot: "a"}
	c := &Check{VectorSegment: "index"}
	c.Parameters.Dimension = int(limit)
	c.records = recordSet{"record": &record{}}
	attempt := func(host state.Host) error { return Attempt(t.Context(), v, c, host) }
	if err := attempt(host); !errors.Is(err, hnsw.ErrParameters) {
		t.Fatalf("the first attempt: want %v, got %v", hnsw.ErrParameters, err)
	}
	if err := attempt(host); !errors.Is(err, hnsw.ErrParameters) {
		t.Errorf("after an attempt that ended: want another one, got %v", err)
	}
	must(t, os.WriteFile(chromadb.IndexFolder(v, &c.Collection)+".attempt", fmt.Appendf(nil, "boot a, memory limit %d", limit), 0o600))
	if err := attempt(host); !errors.Is(err, ErrKilled) {
		t.Errorf("after an attempt that was killed: want %v, got %v", ErrKilled, err)
	}
	if err := attempt(state.Host{Boot: "b"}); !errors.Is(err, hnsw.ErrParameters) {
		t.Errorf("after a reboot: want another attempt, got %v", err)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
