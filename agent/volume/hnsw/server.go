package hnsw

import (
	"math"
	"os"
	"path/filepath"
	"slices"
)

// A Server is what the agent knows about the program that loads an index.
type Server int

const (
	// ServerUnknown can have a format of its own, so a longer header or another size of the vectors is no damage.
	ServerUnknown Server = iota
	// ServerLenient loads what it finds, as Chroma does.
	ServerLenient
	// ServerStrict validates the files, as VecturaDB does, and fails each request to a collection whose files it refuses.
	ServerStrict
)

// Accepts says whether the server loads an index without damage, and continues at this position in the log. A strict server refuses some
// indexes that serve Chroma well.
func (s Server) Accepts(x *Index, position int64) bool {
	if s != ServerStrict {
		return true
	}
	// Without a position, Chroma reads the whole log. A strict server continues where Chroma 0.x says it was, but such an index can lack
	// earlier writes.
	if position == 0 && x.legacy {
		return false
	}
	sameDimension := x.dimension == 0 || 4*x.dimension == x.header.LabelOffset-x.header.VectorOffset
	return x.header.plausible() && sameDimension && !x.unpaired && !x.aboveEntry && x.At(position)
}

// plausible says whether a strict server takes the values that only new elements need.
func (h header) plausible() bool {
	const mostEF, firstCapacity, mostGrowth = 4096, 1000, 10
	return h.M == h.MaxLinks && math.Abs(h.LevelFactor-levelFactor(int(h.M))) <= 1e-12 && //nolint:gosec // readHeader limits the links.
		h.EFConstruction >= 1 && h.EFConstruction <= mostEF && h.Capacity <= max(firstCapacity, mostGrowth*h.Elements)
}

// Blank says whether a folder has no file of an index, or the whole files that a server creates for a new collection. A strict server
// validates even those, although it has not synced them.
func Blank(folder string, dimension int) bool {
	absent := slices.DeleteFunc(files(), func(file string) bool {
		_, err := os.Stat(filepath.Join(folder, file))
		return err == nil
	})
	if !slices.Equal(absent, []string{fileIDs}) {
		return len(absent) == len(files())
	}
	h, state, err := readHeader(folder, dimension, ServerStrict)
	return err == nil && state == headerWhole && h.plausible() && h.Elements == 0 && h.MaxLevel == -1 && h.EntryPoint == math.MaxUint32
}
