package twin

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// diskSize is the least that XFS accepts.
const diskSize = 320 << 20

// A disk has the volume and a neighbour. With ext4 or XFS, it is a loop device, whose image is in a pool in memory.
type disk struct {
	t                    *testing.T
	fileSystem           string
	pool, mounted, image string
}

func newDisk(t *testing.T, fileSystem string) disk {
	t.Helper()
	if os.Getuid() != 0 {
		skip.CannotRunf(t, "needs root to mount a disk")
	}
	d := disk{t: t, fileSystem: fileSystem, pool: t.TempDir(), mounted: t.TempDir()}
	if fileSystem == "tmpfs" {
		d.mount("-t", "tmpfs", "-o", fmt.Sprint("size=", diskSize), "tmpfs", d.mounted)
	} else {
		d.image = filepath.Join(d.pool, "image")
		d.mount("-t", "tmpfs", "-o", fmt.Sprint("size=", 2*diskSize), "tmpfs", d.pool)
		must(t, os.WriteFile(d.image, nil, 0o600))
		must(t, os.Truncate(d.image, diskSize))
		// The blocks that ext4 reserves for root would give this test's server more space than a Pod's.
		d.run("mkfs."+fileSystem, append(map[string][]string{"ext4": {"-m0", "-b4096"}}[fileSystem], "-q", d.image)...)
		d.run("fallocate", fmt.Sprint("--length=", diskSize), d.image)
		d.mount("-o", map[string]string{"ext4": "loop,noinit_itable", "xfs": "loop"}[fileSystem], d.image, d.mounted)
	}
	must(t, os.Mkdir(d.volume(), 0o750))
	return d
}

func (d disk) volume() string { return filepath.Join(d.mounted, "data") }

func (d disk) run(name string, arguments ...string) {
	if output, err := exec.Command(name, arguments...).CombinedOutput(); err != nil { //nolint:noctx // It also cleans up.
		d.t.Errorf("%s: %v: %s", name, err, output)
	}
}

func (d disk) mount(arguments ...string) {
	d.run("mount", arguments...)
	d.t.Cleanup(func() { d.run("umount", "--lazy", arguments[len(arguments)-1]) })
}

// fill the disk as a neighbour does, except for some bytes. Unless it leaves some, it also takes what becomes free.
func (d disk) fill(left int64) (free func()) {
	file, err := os.Create(filepath.Join(d.mounted, "neighbour"))
	if err != nil {
		d.t.Error(err)
		return func() {}
	}
	size := int64(0)
	take := func() {
		for step := int64(diskSize); step >= 4096; step /= 2 {
			for unix.Fallocate(int(file.Fd()), 0, size, step) == nil {
				size += step
			}
		}
	}
	take()
	ended, taking := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(taking)
		if left > 0 {
			file.Truncate(max(0, size-left))
			return
		}
		for !isClosed(ended) {
			take()
			pause(20)
		}
	}()
	return func() {
		close(ended)
		<-taking
		if err := errors.Join(file.Close(), os.Remove(file.Name())); err != nil {
			d.t.Error(err)
		}
	}
}

// exhaustPool lets each write to a new block fail, as thin provisioning does. The file system still shows free space,
// and the error comes only with the sync.
func (d disk) exhaustPool() (extend func()) {
	d.run("fstrim", d.mounted)
	filler := filepath.Join(d.pool, "filler")
	space := unix.Statfs_t{}
	unix.Statfs(d.pool, &space)
	d.run("fallocate", fmt.Sprint("--length=", int64(space.Bavail)*space.Bsize-1<<20), filler)
	if file, err := os.OpenFile(filler, os.O_APPEND|os.O_WRONLY, 0); err == nil {
		file.Write(make([]byte, 2<<20))
		file.Close()
	}
	return func() { os.Remove(filler) }
}

// failWrites of some processes to any file, which also works with tmpfs.
func failWrites(processes ...int) (end func()) {
	limit := func(bytes uint64) {
		for _, process := range processes {
			unix.Prlimit(process, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: bytes, Max: unix.RLIM_INFINITY}, nil) // It can have ended.
		}
	}
	limit(0)
	return func() { limit(unix.RLIM_INFINITY) }
}
