package filesystem

import (
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

const (
	// mostEntries limits the search, which runs several times a second.
	mostEntries = 1000
	// rounding is what a file can occupy beyond its size for good.
	rounding = 64 << 10
)

// preallocated returns the bytes that XFS has set aside behind the database and the vectors of the indexes. XFS doubles
// the space of a growing file at once, and takes it back when another write would fail. What cannot be read counts as
// used.
func preallocated(folder string) (total int64) {
	opened, err := os.Open(folder)
	if err != nil {
		return 0
	}
	defer opened.Close()
	entries, _ := opened.ReadDir(mostEntries)
	for _, entry := range entries {
		if entry.IsDir() {
			total += beyondEnd(filepath.Join(folder, entry.Name(), "data_level0.bin"))
		}
	}
	return total + beyondEnd(filepath.Join(folder, "chroma.sqlite3")) + beyondEnd(filepath.Join(folder, "chroma.sqlite3-wal"))
}

func beyondEnd(path string) int64 {
	file := unix.Stat_t{}
	if unix.Lstat(path, &file) != nil {
		return 0
	}
	return max(0, file.Blocks*512-file.Size-rounding)
}
