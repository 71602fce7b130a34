package hnsw

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// A saved graph has the links of an index on level 0, without its vectors and its IDs. It has these fields for each element, in the order of
// the index: the key of its vector in 8 bytes, the number of its links, and the position of each linked element. The last two are varints.
// A deleted element has only zeros. The format needs no version and no checksum, because Build tests the links against the vectors.

// GraphsFolder is in a backup, and on a restored volume until its first start. It has a saved graph for some indexes, with the name of their folder.
const GraphsFolder = "function-chroma.graphs"

// SavedGraph returns the file for the index in a folder.
func SavedGraph(index string) string {
	return filepath.Join(filepath.Dir(index), GraphsFolder, filepath.Base(index))
}

// SaveGraph of the index in a folder. It needs little memory, and works while the server writes the index.
func SaveGraph(to io.Writer, folder string, dimension int) error {
	h, _, err := readHeader(folder, dimension, ServerUnknown)
	if err != nil {
		return err
	}
	file, err := os.Open(filepath.Join(folder, fileVectors))
	if err != nil {
		return fmt.Errorf("cannot read the index: %w", err)
	}
	defer file.Close()
	out, text := bufio.NewWriterSize(to, 1<<16), []byte(nil)
	//nolint:gosec // readHeader limits the elements and the links.
	elements, links := io.LimitReader(file, int64(h.Elements*h.ElementSize)), int(h.MaxLinks0)
	for old := range storedElements(elements, links, dimension) {
		if old.deleted {
			old = oldElement{}
		}
		text = binary.AppendUvarint(binary.LittleEndian.AppendUint64(text[:0], old.key), uint64(len(old.links)))
		for _, link := range old.links {
			text = binary.AppendUvarint(text, uint64(link))
		}
		if _, err := out.Write(text); err != nil {
			break // Flush returns it.
		}
	}
	if err := out.Flush(); err != nil {
		return fmt.Errorf("cannot write the graph: %w", err)
	}
	return nil
}

// savedElements reads a saved graph up to its end, or up to its first damage.
func savedElements(file io.Reader) oldElements {
	return func(yield func(oldElement) bool) {
		from, key, links := bufio.NewReaderSize(file, 1<<16), make([]byte, 8), []uint32(nil)
		for {
			_, err := io.ReadFull(from, key)
			count, countErr := binary.ReadUvarint(from)
			if errors.Join(err, countErr) != nil || count > maxLinks {
				return
			}
			for links = links[:0]; uint64(len(links)) < count; {
				link, err := binary.ReadUvarint(from)
				if err != nil || link >= maxElements {
					return
				}
				links = append(links, uint32(link))
			}
			if !yield(oldElement{key: binary.LittleEndian.Uint64(key), links: links}) {
				return
			}
		}
	}
}
