//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/server"
)

// The power fails several times while a server runs. The last clone is then compacted, and its last clone is started like a restored volume.
const failuresOfServer, failuresOfErasure, failuresOfStart = 5, 2, 2

// lostWrites is the number of writes that the server acknowledges in setupEarlyClone after the clone was made.
const lostWrites = 3

// A setup of a trial. All but the first one are controls, which must lose writes.
type setup string

const (
	setupProtected setup = "with the log"
	// setupWithoutLog shows that a clone lacks what the server has not synced.
	setupWithoutLog setup = "without the log"
	// setupEarlyClone shows that the comparison finds lost writes, also of a server that syncs all its files.
	setupEarlyClone setup = "with a clone from before its last writes"
)

// trial of a version with a new disk.
type trial struct {
	*disks

	program    server.Program
	wanted     compatibility.Version
	filesystem string
	setup      setup
	keepLog    bool
	random     *rand.Rand
	writer     writer
	// compare returns the number of writes that a server has after a power failure, and what it has lost.
	compare func(ctx context.Context, server string, c clone) (writes int, difference string)
	// boot counts the power failures.
	boot int
}

const firstDisk = "disk"

func (d *disks) newTrial(ctx context.Context, version, filesystem string, with setup) (t *trial, err error) {
	t = &trial{disks: d, filesystem: filesystem, setup: with, keepLog: with != setupWithoutLog}
	t.random, t.compare = rand.New(rand.NewPCG(d.seed, 0)), t.writer.compare
	d.seed++
	t.program, err = server.Install(ctx, version)
	if err != nil {
		return nil, err
	}
	product := v1alpha1.ProductChroma
	if server.IsVecturaDB(version) {
		product = v1alpha1.ProductVecturaDB
	}
	t.wanted, err = compatibility.ParseVersion(product, version)
	if err != nil {
		return nil, err
	}
	migrations := t.wanted.Format().Migrations
	t.writer.sparse, t.writer.forks = migrations.Sparse, migrations.System >= migrationOfForks
	return t, makeImage(ctx, d.image(firstDisk), filesystem, diskSize)
}

// A phase of a trial cuts the power some times.
type phase struct {
	cut   func(ctx context.Context, disk string, times int) ([]clone, error)
	times int
}

func (d *disks) trial(ctx context.Context, version, filesystem string, failures int, with setup) (result, error) {
	t, err := d.newTrial(ctx, version, filesystem, with)
	if err != nil {
		return result{}, err
	}
	return t.run(ctx, failures, phase{t.cut, failuresOfServer}, phase{t.cutErasure, failuresOfErasure}, phase{t.cutRestored, failuresOfStart})
}

// run phases up to a number of failures, or up to the first loss. Each phase continues with the last clone of the one before it.
func (t *trial) run(ctx context.Context, failures int, phases ...phase) (found result, err error) {
	for _, p := range phases {
		if found.failures == failures {
			break
		}
		clones, err := p.cut(ctx, firstDisk, min(p.times, failures-found.failures))
		if err != nil {
			return found, err
		}
		writes := 0
		for _, c := range clones {
			var one result
			if one, writes, err = t.check(ctx, c); err != nil {
				return found, err
			}
			found = found.plus(one)
		}
		if found.lost > 0 {
			break
		}
		t.writer.writes = t.writer.writes[:writes]
		if err := os.Rename(t.image(clones[len(clones)-1].disk), t.image(firstDisk)); err != nil {
			return found, fmt.Errorf("cannot continue with the last clone: %w", err)
		}
	}
	return found, nil
}

// A clone of a disk, with the number of writes that were acknowledged before it was made, and of those begun until then.
type clone struct {
	disk                string
	acknowledged, begun int
	during              work
}

// work that the agent did when the power failed.
type work string

const (
	workNone       work = "writes"
	workCompaction work = "a compaction"
	workErasure    work = "compact"
	workStart      work = "a start"
)

// cut the power several times while a server writes.
func (t *trial) cut(ctx context.Context, disk string, times int) (clones []clone, err error) {
	folder, err := t.mount(ctx, disk, t.filesystem)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, t.unmount()) }()
	running, _, err := t.start(ctx, folder, erase.Erasure{})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, running.Kill()) }()
	ctx, stop := context.WithCancel(ctx)
	ended := make(chan error, 2)
	go func() { ended <- t.writer.write(ctx, running.URL, rand.New(rand.NewPCG(t.random.Uint64(), 0))) }()
	go func() { ended <- writeBack(ctx, folder) }()
	logKeeper := &keeper.Keeper{Folder: folder}
	defer func() { stop(); err = errors.Join(err, <-ended, <-ended, logKeeper.Close()) }()
	for i := range times {
		// The server writes the first indexes after 1,000 records.
		for t.writer.acknowledged() < 40 && len(ended) == 0 {
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(time.Duration(300+t.random.IntN(1700)) * time.Millisecond)
		c, err := t.cutCompaction(ctx, logKeeper, disk, fmt.Sprint("clone-", i))
		if err != nil {
			return nil, err
		}
		if t.setup == setupEarlyClone {
			for t.writer.acknowledged() < c.begun+lostWrites && len(ended) == 0 {
				time.Sleep(10 * time.Millisecond)
			}
			c.acknowledged, c.begun = c.begun+lostWrites, c.begun+lostWrites
		}
		clones = append(clones, c)
	}
	return clones, nil
}

// start a server as the Pod does: after prepare, and with the agent, which keeps the log.
func (t *trial) start(ctx context.Context, folder string, erasure erase.Erasure) (*server.Server, v1alpha1.VolumeStatus, error) {
	status, err := t.prepare(ctx, folder, prepare.Options{Erase: erasure})
	if err != nil {
		return nil, status, err
	}
	running, err := server.Run(ctx, t.program, server.Options{Volume: folder})
	if err != nil {
		return nil, status, err
	}
	for err = chromadb.ErrEmpty; errors.Is(err, chromadb.ErrEmpty); {
		err = keeper.Keep(ctx, folder)
	}
	return running, status, err
}

// prepare a volume after a reboot. A request to compact it must succeed.
func (t *trial) prepare(ctx context.Context, folder string, options prepare.Options) (v1alpha1.VolumeStatus, error) {
	t.boot++
	options.Wanted, options.KeepLog, options.Host = t.wanted, t.keepLog, state.Host{Boot: strconv.Itoa(t.boot)}
	status, err := prepare.Run(ctx, folder, options)
	if err == nil && options.Erase.Request != "" && (status.Compact == nil || status.Compact.State != v1alpha1.CompactErased) {
		err = fmt.Errorf("compact has not erased the data: %s", report.Message(status))
	}
	return status, err
}

// writeBack syncs some files of the indexes now and then, as the kernel does after half a minute.
func writeBack(ctx context.Context, folder string) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Duration(rand.IntN(1000)) * time.Millisecond):
		}
		files, err := filepath.Glob(filepath.Join(folder, "*", "*"))
		if err != nil {
			return err
		}
		for _, name := range files {
			if rand.IntN(3) > 0 {
				continue
			}
			file, err := os.Open(name)
			if err != nil {
				continue // The server has just deleted it.
			}
			if err := errors.Join(file.Sync(), file.Close()); err != nil {
				return fmt.Errorf("cannot sync %s: %w", name, err)
			}
		}
	}
}

// check what a server finds after a power failure.
func (t *trial) check(ctx context.Context, c clone) (found result, writes int, err error) {
	folder, err := t.mount(ctx, c.disk, t.filesystem)
	if err != nil {
		return found, 0, err
	}
	defer func() { err = errors.Join(err, t.unmount()) }()
	began := time.Now()
	erasure := erase.Erasure{}
	if c.during == workErasure && t.random.IntN(2) == 0 { // A user can also have withdrawn the request.
		erasure.Request = request
	}
	running, status, err := t.start(ctx, folder, erasure)
	if err != nil {
		return found, 0, err
	}
	took := time.Since(began)
	defer func() { err = errors.Join(err, running.Kill()) }()
	found.failures = 1
	switch c.during {
	case workCompaction:
		found.compactions = 1
	case workErasure:
		found.erasures = 1
	case workStart:
		found.starts = 1
	case workNone:
	}
	if len(status.Collections) > 0 {
		found.repaired = 1
	}
	writes, difference := t.compare(ctx, running.URL, c)
	if t.keepLog && difference == "" && (!report.Protected(status.State) || status.Message != "") {
		difference = "the data is no longer protected: " + status.Message
	}
	if difference != "" {
		found.lost = 1
	} else {
		difference = "all there"
	}
	//nolint:forbidigo // The progress of this command.
	fmt.Printf("%s, %s, %s, during %s: started in %.1f s, %s %v, after %d writes%s: %s\n",
		t.program, t.filesystem, t.setup, c.during, took.Seconds(), status.State, status.Collections,
		c.acknowledged, t.writer.summary(c.acknowledged), difference)
	return found, writes, nil
}
