package hnsw

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"
)

// Temporary is the suffix of the folders that an interrupted Build leaves.
const Temporary = ".tmp"

// Parameters of an index, from the configuration of its collection.
type Parameters struct {
	// Space is the distance between two vectors: l2, cosine or ip.
	Space string
	// Dimension of the vectors.
	Dimension int
	// M is the number of links of a new element.
	M int
	// EFConstruction is the number of near elements from which the links are chosen.
	EFConstruction int
}

// Memory that Build needs for this number of records, in bytes.
func (p Parameters) Memory(records int) int64 {
	const each = 150 // For the ID, the marks of the searches, and links above level 0.
	return int64(records) * int64(rowWidth(p.Dimension)+4*(1+2*p.M)+each)
}

// ElementSize is the space that one record takes in the largest file of an index, in bytes.
func (p Parameters) ElementSize() int { return 4*(1+2*p.M) + 4*p.Dimension + labelSize }

// ErrParameters says that this package cannot build an index with the parameters.
var ErrParameters = errors.New("unsupported parameters")

// Build an index, and put it in the place of the one in the folder. The function records must add each record once.
//
// The function progress can be nil. Build calls it with the number of linked elements: first with 0, and last with the total. Only one
// goroutine calls it at a time.
//
// Build uses all processors, and about a third of the memory that the server needs for the index. It can be interrupted at any time.
func Build(
	ctx context.Context, folder string, p Parameters, records func(add func(id string, vector []byte) error) error, progress func(done, total int),
) error {
	if p.M < 2 || p.M > maxLinks/2 || p.Dimension < 1 {
		return fmt.Errorf("cannot build an index with %+v: %w", p, ErrParameters)
	}
	b := builder{Parameters: p, folder: folder + Temporary, progress: progress}
	if err := errors.Join(Remove(b.folder), os.Mkdir(b.folder, 0o750)); err != nil {
		return fmt.Errorf("cannot build an index: %w", err)
	}
	for _, step := range []func() error{
		func() error { return b.writeVectors(records) },
		func() error { return b.link(ctx, folder) },
		b.writeLinks,
		b.writeUpperLinks,
		b.writeHeader,
		b.writeIDs,
		func() error { return replace(folder, b.folder) },
	} {
		if err := step(); err != nil {
			return fmt.Errorf("cannot build an index: %w", errors.Join(err, Remove(b.folder)))
		}
	}
	return nil
}

type builder struct {
	Parameters

	folder   string
	progress func(done, total int)
	// ids of the elements.
	ids   []string
	graph *graph
}

// write a file, and sync it unless writeLinks will change each of its pages again.
func (b *builder) write(name string, content func(to *bufio.Writer) error) error {
	file, err := os.Create(filepath.Join(b.folder, name))
	if err != nil {
		return err
	}
	to := bufio.NewWriterSize(file, 1<<20)
	if err = errors.Join(content(to), to.Flush()); name != fileVectors {
		err = errors.Join(err, file.Sync())
	}
	return errors.Join(err, file.Close())
}

// sizes of the parts of an element in data_level0.bin: the links, the vector and the label.
func (b *builder) sizes() (links, vector, element int) {
	links, vector = 4*(1+2*b.M), 4*b.Dimension
	return links, vector, b.ElementSize()
}

// writeVectors writes the elements without their links. An index for cosine has normalized vectors, and their lengths in length.bin.
func (b *builder) writeVectors(records func(add func(id string, vector []byte) error) error) error {
	links, vector, size := b.sizes()
	return b.write(fileLengths, func(lengths *bufio.Writer) error {
		return b.write(fileVectors, func(elements *bufio.Writer) error {
			element := make([]byte, size)
			return records(func(id string, text []byte) error {
				if len(text) != vector {
					return fmt.Errorf("the vector of %q has %d bytes instead of %d", id, len(text), vector)
				}
				length := float32(0)
				if copy(element[links:], text); b.Space == "cosine" {
					values := Decode(text)
					length = normalize(values)
					encode(element[links:links], values)
				}
				b.ids = append(b.ids, id)
				binary.LittleEndian.PutUint64(element[links+vector:], uint64(len(b.ids)))
				_, err := elements.Write(element)
				return errors.Join(err, binary.Write(lengths, binary.LittleEndian, length))
			})
		})
	})
}

// link all elements, on all processors, with the good links of a saved graph or of an old index.
func (b *builder) link(ctx context.Context, old string) (err error) {
	file, err := os.Open(filepath.Join(b.folder, fileVectors))
	if err != nil {
		return err
	}
	defer file.Close()
	// The kernel reads only the pages that are used, and can free them again. Mmap refuses the length 0.
	links, _, size := b.sizes()
	mapped, err := unix.Mmap(int(file.Fd()), 0, max(1, len(b.ids)*size), unix.PROT_READ, unix.MAP_PRIVATE)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unix.Munmap(mapped)) }()
	exact := func(element uint32) []float32 {
		//nolint:gosec // The file has aligned floats in the byte order of amd64 and arm64.
		return unsafe.Slice((*float32)(unsafe.Pointer(&mapped[int(element)*size+links])), b.Dimension)
	}
	b.graph = newGraph(newPoints(b.Space, len(b.ids), b.Dimension, exact), b.M, b.EFConstruction)
	_ = unix.Madvise(mapped, unix.MADV_RANDOM) // From now on, reading ahead would only displace the pages in use.
	b.reuse(old)
	order, next := b.graph.insertionOrder(), atomic.Int64{}
	linked := newCounter(len(order), b.progress)
	workers := errgroup.Group{}
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() error {
			s := b.graph.searcher()
			for i := next.Add(1) - 1; i < int64(len(order)); i = next.Add(1) - 1 {
				if err := ctx.Err(); err != nil {
					return err
				}
				s.insert(order[i])
				linked.add()
			}
			return nil
		})
	}
	if err := workers.Wait(); err != nil {
		return err
	}
	s := b.graph.searcher()
	s.bridge()
	if err := s.connect(ctx); err != nil {
		return err
	}
	s.chainGroups()
	return nil
}

// writeLinks writes the links on level 0 into the elements.
func (b *builder) writeLinks() error {
	file, err := os.OpenFile(filepath.Join(b.folder, fileVectors), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	links, _, size := b.sizes()
	text := make([]byte, 0, links)
	for i := range b.ids {
		text = appendList(text[:0], b.graph.list(uint32(i), 0))
		if _, err := file.WriteAt(text, int64(i)*int64(size)); err != nil {
			return errors.Join(err, file.Close())
		}
	}
	return errors.Join(file.Sync(), file.Close())
}

// writeUpperLinks writes the size of the upper lists of each element, and the lists.
func (b *builder) writeUpperLinks() error {
	return b.write(fileLinks, func(to *bufio.Writer) error {
		text := []byte(nil)
		for i := range b.ids {
			lists := b.graph.upper[uint32(i)]
			text = binary.LittleEndian.AppendUint32(text[:0], uint32(4*(1+b.M)*len(lists))) //nolint:gosec // An element has few levels.
			for _, list := range lists {
				text = appendList(text, list)
			}
			if _, err := to.Write(text); err != nil {
				return err
			}
		}
		return nil
	})
}

func appendList(text []byte, list []uint32) []byte {
	for _, value := range list {
		text = binary.LittleEndian.AppendUint32(text, value)
	}
	return text
}

func (b *builder) writeHeader() error {
	links, vector, size := b.sizes()
	return b.write(fileHeader, func(to *bufio.Writer) error {
		//nolint:gosec // All numbers are positive and small.
		return binary.Write(to, binary.LittleEndian, header{
			Version: 1, Capacity: uint64(len(b.ids)), Elements: uint64(len(b.ids)),
			ElementSize: uint64(size), LabelOffset: uint64(links + vector), VectorOffset: uint64(links),
			MaxLevel: int32(b.graph.levels(b.graph.entry)), EntryPoint: b.graph.entry,
			MaxLinks: uint64(b.M), MaxLinks0: uint64(2 * b.M), M: uint64(b.M), LevelFactor: levelFactor(b.M), EFConstruction: uint64(max(b.M, b.EFConstruction)),
		})
	})
}

// replace an index by a new one. Between the two steps there is no index, which the server and the next check understand.
func replace(folder, by string) error {
	old := folder + replaced
	if err := errors.Join(syncFolder(by), Remove(old)); err != nil {
		return err
	}
	if err := os.Rename(folder, old); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return errors.Join(os.Rename(by, folder), syncFolder(filepath.Dir(folder)), Remove(old))
}

// replaced is the suffix of an index until the new one is in its place.
const replaced = ".old" + Temporary

// Clean removes what an interrupted Build has left. If the old index was not replaced yet, it gets its name back.
func Clean(folder string) error {
	if _, err := os.Stat(folder); errors.Is(err, os.ErrNotExist) {
		if err := os.Rename(folder+replaced, folder); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("cannot restore an index: %w", err)
		}
	}
	if err := errors.Join(Remove(folder+replaced), Remove(folder+Temporary)); err != nil {
		return fmt.Errorf("cannot remove an old index: %w", err)
	}
	return nil
}

func syncFolder(path string) error {
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
