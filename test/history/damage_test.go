package history

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
)

// damage an index as a power failure, or a copy of single files, does. The folder old has the index of an earlier time, if there was one.
func damage(t *testing.T, random *rand.Rand, folder, old string) {
	t.Helper()
	files := []string{"header.bin", "data_level0.bin", "length.bin", "link_lists.bin", "index_metadata.pickle"}
	kind := pick(random, "empty", "truncated", "truncated", "zeros", "zeros", "old", "old", "missing", "no-folder")
	switch random.IntN(4) {
	case 0:
	case 1:
		files = files[random.IntN(len(files)):] // The server was interrupted.
	default:
		files = []string{pick(random, append(files, files[1])...)}
	}
	t.Log("damage", filepath.Base(folder), kind, files)
	if kind == "no-folder" {
		must(t, os.RemoveAll(folder))
		return
	}
	for _, name := range files {
		path := filepath.Join(folder, name)
		text, err := os.ReadFile(path)
		must(t, err)
		switch kind {
		case "empty":
			text = nil
		case "truncated":
			text = text[:random.IntN(len(text)+1)]
		case "zeros":
			for page := 0; page < len(text); page += 4096 {
				if random.IntN(4) == 0 {
					clear(text[page:min(page+4096, len(text))])
				}
			}
		case "old":
			if text, err = os.ReadFile(filepath.Join(old, name)); !errors.Is(err, fs.ErrNotExist) {
				must(t, err)
			}
		case "missing":
			must(t, os.Remove(path))
			continue
		}
		must(t, os.WriteFile(path, text, 0o600))
	}
}
