//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// disks are files on a file system that can clone files: at one moment, and without copying them.
type disks struct {
	// seed is that of the next trial.
	seed   uint64
	folder string
}

const (
	hostSize = 40 << 30
	diskSize = 1 << 30
)

func newDisks(ctx context.Context) (*disks, error) {
	folder, err := os.MkdirTemp("", "chroma-power-")
	if err != nil {
		return nil, fmt.Errorf("cannot create a folder for the disks: %w", err)
	}
	d := &disks{folder: folder}
	if err := errors.Join(
		makeImage(ctx, d.host(), "xfs", hostSize), os.Mkdir(d.path("host"), 0o750), os.Mkdir(d.path("mounted"), 0o750),
		command(ctx, "mount", "-o", "loop,discard", d.host(), d.path("host")),
	); err != nil {
		return nil, errors.Join(err, d.remove())
	}
	return d, nil
}

func (d *disks) path(name string) string { return filepath.Join(d.folder, name) }

func (d *disks) image(name string) string { return filepath.Join(d.folder, "host", name) }

func (d *disks) host() string { return d.path("host.img") }

func (d *disks) unmountAll() {
	for _, name := range []string{"mounted", "host"} {
		_ = unix.Unmount(d.path(name), unix.MNT_DETACH) // It may not be mounted.
	}
}

func (d *disks) remove() error {
	d.unmountAll()
	return os.RemoveAll(d.folder)
}

func makeImage(ctx context.Context, file, filesystem string, size int64) error {
	image, err := os.Create(file)
	if err != nil {
		return fmt.Errorf("cannot create a disk: %w", err)
	}
	if err := errors.Join(image.Truncate(size), image.Close()); err != nil {
		return fmt.Errorf("cannot create a disk: %w", err)
	}
	return command(ctx, "mkfs."+filesystem, "-q", file)
}

// mount a disk, and return the folder of its volume.
func (d *disks) mount(ctx context.Context, name, filesystem string) (volume string, err error) {
	options := "loop"
	if filesystem == "xfs" {
		options += ",nouuid" // A clone has the same ID.
	}
	volume = filepath.Join(d.path("mounted"), "data")
	return volume, errors.Join(command(ctx, "mount", "-o", options, d.image(name), d.path("mounted")), os.MkdirAll(volume, 0o750))
}

func (d *disks) unmount() error {
	if err := unix.Unmount(d.path("mounted"), 0); err != nil {
		return fmt.Errorf("cannot unmount the disk: %w", err)
	}
	return nil
}

// clone a disk as a power failure would leave it: without what only the page cache has.
func (d *disks) clone(from, to string) error {
	source, err := os.Open(d.image(from))
	if err != nil {
		return fmt.Errorf("cannot clone the disk: %w", err)
	}
	defer source.Close()
	target, err := os.Create(d.image(to))
	if err != nil {
		return fmt.Errorf("cannot clone the disk: %w", err)
	}
	if err := errors.Join(unix.IoctlFileClone(int(target.Fd()), int(source.Fd())), target.Close()); err != nil {
		return fmt.Errorf("cannot clone the disk: %w", err)
	}
	return nil
}

func command(ctx context.Context, name string, arguments ...string) error {
	if output, err := exec.CommandContext(ctx, name, arguments...).CombinedOutput(); err != nil {
		return fmt.Errorf("cannot run %s: %w: %s", name, err, output)
	}
	return nil
}
