//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/releases"
	"github.com/function-chroma/function-chroma/test/support/graphs"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// startWith one tuning after the other, so that the agent parks the full-text index, or brings it back.
func (t *trial) startWith(ctx context.Context, folder string, tunings ...v1alpha1.Tuning) error {
	for _, tuning := range tunings {
		if _, err := t.prepare(ctx, folder, prepare.Options{Tuning: tuning}); err != nil {
			return err
		}
	}
	return nil
}

// cutRestored cuts the power while the agent builds the indexes from their graphs, as after a restore, and then changes the tuning twice.
func (t *trial) cutRestored(ctx context.Context, disk string, times int) ([]clone, error) {
	return t.cutAgent(ctx, disk, times, workStart, func(folder string, begin func()) error {
		saved := graphs.Read(ctx, folder)
		if len(saved) == 0 {
			return errors.New("the trial proves too little: the volume has no graph")
		}
		err := graphs.Write(folder, saved)
		for segment := range saved {
			err = errors.Join(err, os.RemoveAll(filepath.Join(folder, segment)))
		}
		if err != nil {
			return err
		}
		syscall.Sync()
		begin()
		return t.startWith(ctx, folder, v1alpha1.TuningNone, v1alpha1.TuningStandard)
	})
}

// recordings cuts the power while the agent starts on the volume of each earlier release, and returns a line with the result.
func (d *disks) recordings(ctx context.Context, version string, filesystems []string, times int) (string, error) {
	if version != releases.ChromaVersion {
		return "", nil
	}
	archives, _ := filepath.Glob("test/releases/testdata/*/data.tar.gz")
	if len(archives) == 0 {
		return "", errors.New("found no recorded volumes: run the trial at the top of the project")
	}
	total := result{}
	for i, archive := range archives {
		found, err := d.recording(ctx, archive, filesystems[i%len(filesystems)], times)
		if total = total.plus(found); err != nil || found.lost > 0 {
			return "", errors.Join(err, fmt.Errorf("the volume in %s has not survived", archive))
		}
	}
	return fmt.Sprintf("On the volumes of %d earlier releases: %s\n", len(archives), total), nil
}

func (d *disks) recording(ctx context.Context, archive, filesystem string, times int) (result, error) {
	t, err := d.newTrial(ctx, releases.ChromaVersion, filesystem, setupProtected)
	if err != nil {
		return result{}, err
	}
	var recorded releases.Volume
	t.compare = func(ctx context.Context, server string, _ clone) (int, string) {
		return 0, recorded.Differ(ctx, client.New(server))
	}
	cutFirstStart := func(ctx context.Context, disk string, times int) ([]clone, error) {
		return t.cutAgent(ctx, disk, times, workStart, func(folder string, begin func()) (err error) {
			if recorded, err = releases.UnpackVolume(ctx, archive, folder); err != nil {
				return err
			}
			syscall.Sync()
			begin()
			return t.startWith(ctx, folder, v1alpha1.TuningStandard)
		})
	}
	return t.run(ctx, 2*times, phase{cutFirstStart, times}, phase{t.cutRestored, times})
}
