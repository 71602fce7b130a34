package keeper

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestSyncedIndexesHaveNoDirtyPages(t *testing.T) {
	folder := t.TempDir()
	must(t, state.Write(folder, state.State{Host: state.Host{Boot: "a"}}))
	must(t, os.Mkdir(filepath.Join(folder, "index"), 0o750))
	file, err := os.Create(filepath.Join(folder, "index", "data_level0.bin"))
	must(t, err)
	defer file.Close()
	dirtyPages := func() uint64 {
		var pages unix.Cachestat_t
		if err := unix.Cachestat(uint(file.Fd()), &unix.CachestatRange{}, &pages, 0); err != nil {
			skip.CannotRunf(t, "it needs cachestat of Linux 6.5: %v", err)
		}
		return pages.Dirty + pages.Writeback
	}
	// Another program can sync the disk at any time.
	for attempt := 0; dirtyPages() == 0; attempt++ {
		if attempt == 10 {
			skip.CannotRunf(t, "the kernel counts no dirty pages in %s: set TMPDIR to a folder on a disk", folder)
		}
		_, err = file.Write(make([]byte, 1<<20))
		must(t, err)
	}
	must(t, SyncIndexes(t.Context(), folder, "a"))
	if left := dirtyPages(); left != 0 {
		t.Errorf("a power failure would lose %d pages", left)
	}
}
