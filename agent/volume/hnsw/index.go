// Package hnsw reads the vector index of a Chroma collection from its files: those of hnswlib, and a pickle with the record IDs.
//
// Chroma writes these files in place and never syncs them. After a power failure, any of them can be old, torn or empty. The server checks
// almost nothing: it serves what it finds in a damaged index, or crashes.
package hnsw

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

var (
	// ErrNone says that the collection has no index on disk, or one without records. The server then reads the whole log. Chroma writes the
	// first index after 1,000 records.
	ErrNone = errors.New("no index")
	// ErrUnknown says that the files are not damaged, but of a format that no known release of Chroma writes.
	ErrUnknown = errors.New("unknown format of the index")
)

// Damage says what is wrong with the files of an index.
type Damage string

func (d Damage) Error() string { return string(d) }

func damaged(format string, arguments ...any) error { return Damage(fmt.Sprintf(format, arguments...)) }

// missing explains why a file cannot be read. If the folder has other files instead, a later release of Chroma may have written them.
func missing(folder, file string, err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot read %s: %w", file, err)
	}
	entries, _ := os.ReadDir(folder) // The folder can be missing too.
	for _, entry := range entries {
		if name := entry.Name(); !slices.Contains(files(), name) && !strings.HasPrefix(name, ".") {
			return fmt.Errorf("%w: it has %q, but no %s", ErrUnknown, name, file)
		}
	}
	return damaged("%s is missing", file)
}

// An Index whose vectors can be read. It can still be damaged.
type Index struct {
	// Labels of the records, by their IDs. A label names an element. Labels rise with the time of creation, and Chroma 0.x leaves gaps.
	Labels map[string]uint32
	// Position in the log that the index has reached at least.
	Position int64
	// Checkpoint is the exact position, which only VecturaDB notes with the IDs. 0: there is none.
	Checkpoint int64
	// Written is when the server wrote the IDs.
	Written time.Time

	folder      string
	header      header
	headerState headerState
	// dimension that the IDs name. 0: they name none.
	dimension uint64
	// legacy says that the IDs have a position of Chroma 0.x.
	legacy bool
	// unpaired says that the dictionary of the IDs is not the reverse of the dictionary of the labels.
	unpaired bool
	// total is the last label that the server has given away.
	total uint64
	// cut says that a file ends in the wrong place, and interrupted that the server was killed while it wrote them.
	cut, interrupted bool
	// missingFile is the Damage of an index without its file of links or of lengths.
	missingFile error
	// items is the number of labels in the file.
	items uint64

	// torn is what Verify has found.
	torn bool
	// aboveEntry says that Verify has found an element with more levels than the entry point.
	aboveEntry bool
	// elements and lengths are the files that Verify has mapped into memory.
	elements, lengths []byte
	// positions of the elements that are whole and not deleted, by their labels.
	positions map[uint32]uint32
	// links of each element on level 0.
	links []uint32
	// starts are the elements of the upper levels, in random order. A search on level 0 begins at one of them.
	starts []uint32
}

// Open reads the IDs and the header. That takes milliseconds. Damage says that nothing can read the index.
// written says whether the server has ever written this index. Before that, the folder has no IDs.
func Open(folder string, dimension int, written bool) (*Index, error) {
	return ServerUnknown.Open(folder, dimension, written)
}

// Open an index as this server reads it.
func (s Server) Open(folder string, dimension int, written bool) (*Index, error) {
	return s.load(folder, dimension, written, ids{})
}

func (s Server) load(folder string, dimension int, written bool, wanted ids) (*Index, error) {
	found, err := readIDs(folder, wanted)
	if errors.Is(err, fs.ErrNotExist) {
		if err = missing(folder, fileIDs, err); !written && !errors.Is(err, ErrUnknown) {
			err = ErrNone
		}
	}
	if err != nil {
		return nil, err
	}
	if found.items == 0 {
		return nil, ErrNone
	}
	h, state, err := readHeader(folder, dimension, s)
	if err != nil {
		return nil, err
	}
	//nolint:gosec // Numbers of writes are far below 2^63.
	x := &Index{
		Labels: found.labels, Position: int64(max(found.position, found.total)), Checkpoint: int64(found.checkpoint), folder: folder,
		header: h, headerState: state, cut: state != headerWhole,
		total: found.total, items: found.items, dimension: found.dimension, unpaired: found.pairs != 0, legacy: found.legacy != 0,
	}
	least := map[string]uint64{fileVectors: h.Elements * h.ElementSize, fileLengths: 4 * h.Elements, fileLinks: 4 * h.Elements}
	for _, file := range slices.Backward(files()) {
		info, err := os.Stat(filepath.Join(folder, file))
		if err != nil {
			err = missing(folder, file, err)
			// The vectors are in another file. Only normalized ones need their lengths.
			if _, isDamage := errors.AsType[Damage](err); isDamage && (file == fileLinks || file == fileLengths) {
				x.cut, x.missingFile = true, err
				continue
			}
			return nil, err
		}
		if file == fileIDs {
			x.Written = info.ModTime()
		}
		x.cut = x.cut || uint64(info.Size()) < least[file] //nolint:gosec // A size is positive.
		x.interrupted = x.interrupted || info.ModTime().After(x.Written)
	}
	return x, nil
}

func readIDs(folder string, wanted ids) (ids, error) {
	file, err := os.Open(filepath.Join(folder, fileIDs))
	if err != nil {
		return ids{}, fmt.Errorf("cannot read %s: %w", fileIDs, err)
	}
	defer file.Close()
	found, err := parseIDs(file, wanted)
	switch {
	case errors.Is(err, errPickle), errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return ids{}, damaged("%s cannot be read: %v", fileIDs, err)
	case err != nil:
		return ids{}, fmt.Errorf("cannot read %s: %w", fileIDs, err)
	}
	return found, nil
}

// Finished says whether the server wrote all files. It writes the IDs last, so they are older than the others after it was killed.
func (x *Index) Finished() bool {
	return !x.cut && !x.interrupted && x.items <= x.header.Elements && x.header.Elements <= x.total
}

// At says whether the IDs can be those that the server wrote at a position in the log.
func (x *Index) At(position int64) bool { return x.Checkpoint == 0 || x.Checkpoint == position }

// Cut says whether a file ends in the wrong place. Chroma does not need each of these ends, but VecturaDB refuses a short file.
func (x *Index) Cut() bool { return x.cut }

// PadLengths with zeros, so that length.bin has a value for each element. Only a cosine index uses the values, but VecturaDB refuses each index
// whose file is shorter. The file keeps its time, which shows whether the server has finished the index.
func (x *Index) PadLengths() error {
	file, size := filepath.Join(x.folder, fileLengths), 4*int64(x.header.Elements) //nolint:gosec // readHeader limits the elements.
	info, err := os.Stat(file)
	if err == nil && info.Size() < size {
		err = errors.Join(os.Truncate(file, size), os.Chtimes(file, time.Time{}, info.ModTime()))
	}
	if err != nil {
		return fmt.Errorf("cannot extend %s: %w", fileLengths, err)
	}
	return nil
}

// mapFile into memory. The kernel reads only the pages that are used, and can free them again.
func (x *Index) mapFile(name string) ([]byte, error) {
	file, err := os.Open(filepath.Join(x.folder, name))
	if x.missingFile != nil && errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", name, err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil || info.Size() == 0 {
		return nil, err
	}
	text, err := unix.Mmap(int(file.Fd()), 0, int(info.Size()), unix.PROT_READ, unix.MAP_PRIVATE)
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", name, err)
	}
	return text, nil
}

// Close the files that Verify has opened.
func (x *Index) Close() {
	unmap(x.elements)
	unmap(x.lengths)
	x.elements, x.lengths, x.positions, x.links, x.starts = nil, nil, nil, nil, nil
}

func unmap(text []byte) {
	_ = unix.Munmap(text) // It fails only for an empty file, which was not mapped.
}

// VectorsSize is the size of the largest file of an index. It is 0 until the server has written the index: a new folder has a file
// without records.
func VectorsSize(folder string) int64 {
	_, unwritten := os.Stat(filepath.Join(folder, fileIDs))
	info, err := os.Stat(filepath.Join(folder, fileVectors))
	if unwritten != nil || err != nil {
		return 0
	}
	return info.Size()
}
