package filesystem

import (
	"errors"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// mountXFS returns a folder with the smallest file system that XFS allows.
func mountXFS(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("mkfs.xfs"); err != nil || os.Getuid() != 0 {
		skip.CannotRunf(t, "needs root and mkfs.xfs")
	}
	folder := t.TempDir()
	const script = `truncate -s 300M "$0"; mkfs.xfs -q "$0"; mount -o loop "$0" "$1"`
	image := filepath.Join(t.TempDir(), "disk")
	if output, err := exec.CommandContext(t.Context(), "sh", "-ec", script, image, folder).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	t.Cleanup(func() { must(t, unix.Unmount(folder, unix.MNT_DETACH)) })
	return folder
}

// TestFreeSpaceOfXFS grows two files beyond 64 MiB, where df loses a quarter of the disk at once.
func TestFreeSpaceOfXFS(t *testing.T) {
	skip.Below(t, level.All)
	folder, page := mountXFS(t), make([]byte, 4096)
	create := func(name string) *os.File {
		path := filepath.Join(folder, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o700))
		file, err := os.Create(path)
		must(t, err)
		t.Cleanup(func() { _ = file.Close() })
		return file
	}
	database, index, other := create("chroma.sqlite3"), create("index/data_level0.bin"), create("other")
	for range 70 << 20 / len(page) {
		for _, file := range []*os.File{database, index} {
			_, err := file.Write(page)
			must(t, err)
		}
	}
	must(t, errors.Join(database.Sync(), index.Sync()))
	df := unix.Statfs_t{}
	must(t, unix.Statfs(folder, &df))
	disk, err := Read(folder)
	must(t, err)

	fits := 0.0
	for ; err == nil; fits += float64(len(page)) {
		_, err = other.Write(page)
	}
	if !errors.Is(err, unix.ENOSPC) {
		t.Fatal(err)
	}
	if shown := float64(df.Bavail) * float64(df.Bsize); shown > fits/2 {
		t.Fatalf("XFS has set too little aside for this test: df showed %.0f bytes, and %.0f fitted", shown, fits)
	}
	if math.Abs(disk.Free-fits) > disk.Size/100 {
		t.Errorf("%.0f bytes counted as free, but %.0f fitted", disk.Free, fits)
	}
}
