package volume

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/test/server"
	"github.com/function-chroma/function-chroma/test/server/client"
	"github.com/function-chroma/function-chroma/test/skip"
)

// TestServersUseBuiltIndex writes to collections whose indexes this package has built.
func TestServersUseBuiltIndex(t *testing.T) {
	t.Parallel()
	skip.Slow(t)
	for _, version := range []string{"1.1.1", "1.4.1", testVersion} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			program := server.Require(t, version)
			names := []string{"plain", "cosine", "product"}
			folder, _, want := writeData(t, program, true, names)
			v, err := Open(t.Context(), folder)
			must(t, err)
			for _, c := range check(t, v) {
				must(t, os.Truncate(filepath.Join(v.indexFolder(&c.Collection), "header.bin"), 0))
			}
			for name, c := range check(t, v) {
				must(t, v.BuildIndex(t.Context(), c))
				if c := check(t, v)[name]; c.Index != IndexIntact {
					t.Errorf("%s: want an intact index, got %s: %s", name, c.Index, c.Damage)
				}
			}
			must(t, v.Close())
			compareContent(t, program, folder, want)

			running := server.Start(t, program, server.Options{Volume: folder})
			for name := range want {
				// These write the index again, and change and delete old records.
				fill(t, client.New(running.URL), name, 600)
				fill(t, client.New(running.URL), name, 2400)
				want[name] = contentOf(t, client.New(running.URL), name)
			}
			server.StopClean(t, running)
			v, err = Open(t.Context(), folder)
			must(t, err)
			for name, c := range check(t, v) {
				if c.Index != IndexIntact || c.Records != len(want[name]) {
					t.Errorf("%s: want an intact index for %d records, got %s for %d: %s", name, len(want[name]), c.Index, c.Records, c.Damage)
				}
			}
			must(t, v.Close())
			compareContent(t, program, folder, want)
		})
	}
}

// TestKilledBuildIsNotRepeated: a build that was killed because of the memory limit would be killed again.
func TestKilledBuildIsNotRepeated(t *testing.T) {
	limit, err := memoryLimit()
	must(t, err)
	v, host := &Volume{folder: t.TempDir()}, Host{Boot: "a"}
	c := &Check{Collection: Collection{segment: "index"}}
	c.parameters.Dimension = int(limit)
	c.records = recordSet{"record": &record{}}
	attempt := func(host Host) error { return v.attempt(t.Context(), c, host) }
	if err := attempt(host); !errors.Is(err, hnsw.ErrParameters) {
		t.Fatalf("the first attempt: want %v, got %v", hnsw.ErrParameters, err)
	}
	if err := attempt(host); !errors.Is(err, hnsw.ErrParameters) {
		t.Errorf("after an attempt that ended: want another one, got %v", err)
	}
	must(t, os.WriteFile(v.indexFolder(&c.Collection)+".attempt", fmt.Appendf(nil, "boot a, memory limit %d", limit), 0o600))
	if err := attempt(host); !errors.Is(err, errKilled) {
		t.Errorf("after an attempt that was killed: want %v, got %v", errKilled, err)
	}
	if err := attempt(Host{Boot: "b"}); !errors.Is(err, hnsw.ErrParameters) {
		t.Errorf("after a reboot: want another attempt, got %v", err)
	}
}
