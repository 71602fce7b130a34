package hnsw

import (
	"encoding/binary"
	"os"
	"path/filepath"
)

// Measures of an index on disk. Sizes are in bytes.
type Measures struct {
	// Size of all files.
	Size int64
	// Elements that the server has written, including deleted ones. Vectors is their size, with the links of level 0.
	Elements, Vectors int64
}

// Measure an index whose dimension is unknown. It returns false for anything but a folder with only files of an index.
func Measure(folder string) (m Measures, isIndex bool) {
	entries, err := os.ReadDir(folder)
	if err != nil || len(entries) == 0 {
		return Measures{}, false
	}
	for _, entry := range entries {
		info, err := entry.Info()
		if err != nil || !IsFile(entry.Name()) {
			return Measures{}, false
		}
		m.Size += info.Size()
	}
	var h header
	text, _ := os.ReadFile(filepath.Join(folder, fileHeader)) // Without it, the elements are unknown.
	if _, err := binary.Decode(text, binary.LittleEndian, &h); err == nil && h.ElementSize > 0 && h.ElementSize < maxElements {
		m.Vectors = VectorsSize(folder)
		m.Elements = m.Vectors / int64(h.ElementSize)
	}
	return m, true
}
