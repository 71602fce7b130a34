//go:build linux

// The command power cuts the power of Chroma servers. It clones the disk below a server that is writing, or below the agent while it
// compacts or starts. It prepares the clone as the agent does, starts a server on it, and compares every acknowledged write.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"syscall"

	"github.com/function-chroma/function-chroma/test/support/server"
)

const (
	// failuresOfDisk is the number of power failures before the next version and a new disk. The default number then tries all three versions.
	failuresOfDisk = failuresOfServer + failuresOfErasure + failuresOfStart
	// failuresOfControl is the number of power failures of a control. If they lost nothing, the others would prove nothing.
	failuresOfControl = 3
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("power", flag.ExitOnError)
	failures := flags.Int("failures", 20, "number of power failures")
	version := flags.String("version", "", "version of Chroma or VecturaDB (default: 1.1.1, 1.4.1 and 1.5.9 in turn)")
	filesystem := flags.String("filesystem", "", "ext4 or xfs (default: both in turn)")
	seed := flags.Uint64("seed", rand.Uint64(), "seed of the first trial")
	if err := flags.Parse(arguments); err != nil {
		return fmt.Errorf("cannot read the flags: %w", err)
	}
	versions, filesystems := []string{"1.5.9", "1.1.1", "1.4.1"}, []string{"ext4", "xfs"}
	if *version != "" {
		versions = []string{*version}
	}
	if *filesystem != "" {
		filesystems = []string{*filesystem}
	}
	disks, err := newDisks(ctx)
	if err != nil {
		return err
	}
	disks.seed = *seed
	fmt.Fprintf(os.Stdout, "POWER_SEED=%d\n", *seed)
	total := result{}
	for i := 0; total.failures < *failures; i++ {
		count := min(failuresOfDisk, *failures-total.failures)
		found, err := disks.trial(ctx, versions[i%len(versions)], filesystems[i%len(filesystems)], count, setupProtected)
		if err != nil {
			return errors.Join(err, disks.remove())
		}
		total = total.plus(found)
		if found.lost > 0 {
			disks.unmountAll()
			return fmt.Errorf("acknowledged writes were lost: the disks of the clones are in the XFS image %s", disks.host())
		}
	}
	recorded, err := disks.recordings(ctx, versions[0], filesystems, max(1, *failures/50))
	if err != nil {
		disks.unmountAll()
		return fmt.Errorf("%w: the disks of the clones are in the XFS image %s", err, disks.host())
	}
	controls, err := disks.controls(ctx, versions[0], filesystems[0], max(*failures, 4*failuresOfControl))
	fmt.Printf("\n%s\n%s%s", total, recorded, controls) //nolint:forbidigo // The result of this command.
	if err := errors.Join(err, disks.remove()); err != nil {
		return err
	}
	if *failures >= 2*failuresOfDisk && (total.compactions == 0 || total.erasures == 0) {
		return errors.New("the trial proves too little: it never cut the power during a compaction, or never during compact")
	}
	return nil
}

// controls repeats each setup that must lose writes until it does, and returns a line for each.
func (d *disks) controls(ctx context.Context, version, filesystem string, most int) (lines string, err error) {
	type control struct {
		version string
		with    setup
	}
	all := []control{{version, setupWithoutLog}}
	if server.IsVecturaDB(version) {
		all = []control{{version, setupEarlyClone}, {"1.5.9", setupWithoutLog}}
		lines = "VecturaDB syncs its indexes, so this trial does not show that it needs the log.\n"
	}
	for _, c := range all {
		total := result{}
		for total.lost == 0 && total.failures < most {
			found, err := d.trial(ctx, c.version, filesystem, failuresOfControl, c.with)
			if err != nil {
				return lines, err
			}
			total = total.plus(found)
		}
		if lines += fmt.Sprintf("Control, %s %s: %s\n", c.version, c.with, total); total.lost == 0 {
			return lines, fmt.Errorf("the trial proves nothing: it found no loss %s", c.with)
		}
	}
	return lines, nil
}

// result of some power failures.
type result struct{ failures, compactions, erasures, starts, repaired, lost int }

func (r result) plus(other result) result {
	return result{
		r.failures + other.failures, r.compactions + other.compactions, r.erasures + other.erasures, r.starts + other.starts,
		r.repaired + other.repaired, r.lost + other.lost,
	}
}

func (r result) String() string {
	return fmt.Sprintf("%d simulated power failures (%d during a compaction, %d during compact, %d during a start), "+
		"%d with damaged indexes, %d with lost writes.",
		r.failures, r.compactions, r.erasures, r.starts, r.repaired, r.lost)
}
