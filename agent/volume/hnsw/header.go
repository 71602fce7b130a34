package hnsw

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// The files of an index, in the folder that has the ID of the collection's vector segment.
const (
	fileHeader  = "header.bin"
	fileVectors = "data_level0.bin"
	fileLengths = "length.bin"
	fileLinks   = "link_lists.bin"
	fileIDs     = "index_metadata.pickle"
)

// files of an index. The server writes them in this order.
func files() []string { return []string{fileHeader, fileVectors, fileLengths, fileLinks, fileIDs} }

// header is header.bin: 100 bytes, little endian, without padding. Chroma's fork of hnswlib writes it.
type header struct {
	Version        int32
	OffsetLevel0   uint64
	Capacity       uint64
	Elements       uint64 // In the files, including deleted ones.
	ElementSize    uint64 // Bytes of an element in data_level0.bin.
	LabelOffset    uint64 // Of the label in an element.
	VectorOffset   uint64 // Of the vector in an element.
	MaxLevel       int32
	EntryPoint     uint32
	MaxLinks       uint64 // Of an element on the upper levels.
	MaxLinks0      uint64 // Of an element on level 0.
	M              uint64
	LevelFactor    float64
	EFConstruction uint64
}

const (
	headerSize = 100
	labelSize  = 8
	// maxElements of an index. Chroma counts them with 32 bits.
	maxElements = 1 << 32
	// maxLinks is far above the links that Chroma allows, and keeps sums of offsets small.
	maxLinks = 1 << 16
)

// A headerState says what is wrong with a header that still describes the elements.
type headerState int

const (
	headerWhole headerState = iota
	// headerTorn has only the sizes of the elements right.
	headerTorn
	// headerLong has bytes after its end, which the known servers ignore.
	headerLong
)

// readHeader checks that the header describes elements with the dimension of the collection. The server needs no more to return vectors.
func readHeader(folder string, dimension int, server Server) (h header, state headerState, err error) {
	text, err := os.ReadFile(filepath.Join(folder, fileHeader))
	if err != nil {
		return h, state, missing(folder, fileHeader, err)
	}
	// A power failure leaves zeros or old bytes, but no other version.
	const laterVersions = 256
	version := littleEndian(text[:min(4, len(text))])
	if version > 1 && version < laterVersions || version == 1 && len(text) > headerSize && server == ServerUnknown {
		return h, state, fmt.Errorf("%w: %s has version %d and %d bytes", ErrUnknown, fileHeader, version, len(text))
	}
	_, _ = binary.Decode(append(text, make([]byte, headerSize)...), binary.LittleEndian, &h) // There are enough bytes.
	links := h.VectorOffset/4 - 1
	if h.Version != 1 || h.Elements > maxElements || h.VectorOffset%4 != 0 || links > maxLinks ||
		h.LabelOffset < h.VectorOffset || h.ElementSize != h.LabelOffset+labelSize {
		return h, state, damaged("%s has impossible values in its %d bytes", fileHeader, len(text))
	}
	// The server crashes on an index without links, so that counts as torn too.
	if len(text) < headerSize || h.OffsetLevel0 != 0 || h.MaxLinks0 != links || h.MaxLinks0 != 2*h.MaxLinks || links == 0 {
		state = headerTorn
	} else if len(text) > headerSize {
		state = headerLong
	}
	h.MaxLinks0, h.MaxLinks = links, links/2
	if size := h.LabelOffset - h.VectorOffset; size != 4*uint64(dimension) { //nolint:gosec // A dimension is positive.
		if server != ServerUnknown {
			return h, state, damaged("%s has vectors of %d dimensions instead of %d", fileHeader, size/4, dimension)
		}
		return h, state, fmt.Errorf("%w: a vector of %d dimensions has %d bytes", ErrUnknown, dimension, size)
	}
	return h, state, nil
}

// KnownFormat says whether an index could be of a format that this package reads. It reads only the beginnings of files, and works while the
// server writes them.
func KnownFormat(folder string, dimension int) bool {
	if _, _, err := readHeader(folder, dimension, ServerUnknown); errors.Is(err, ErrUnknown) {
		return false
	}
	file, err := os.Open(filepath.Join(folder, fileIDs))
	if err != nil {
		return !errors.Is(missing(folder, fileIDs, err), ErrUnknown)
	}
	defer file.Close()
	beginning := make([]byte, 256)
	if _, err := io.ReadFull(file, beginning); err != nil || zeros(beginning) {
		return true
	}
	return beginning[0] == opProtocol && bytes.Contains(beginning, []byte("id_to_label"))
}
