// The command newformat finds out what the tables of package compatibility must say about a release. It probes the server, tries it with
// its neighbours, runs the histories as if the tables had the release, and prints the rows. Run it in the root of the repository.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/trial"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("newformat", flag.ExitOnError)
	version := flags.String("version", "", "version of a package, like 1.5.10 or 1.0.0-preview.4")
	image := flags.String("image", "", "container image, instead of a package")
	runtime := flags.String("runtime", "", "container runtime for the image: docker, podman or nerdctl")
	count := flags.Int("histories", 50, "number of histories, and of timelines")
	if err := flags.Parse(arguments); err != nil {
		return fmt.Errorf("cannot read the flags: %w", err)
	}
	if (*version == "") == (*image == "") || (*image == "") != (*runtime == "") || *count < 1 {
		return errors.New("set VERSION, or IMAGE and RUNTIME, and at least one history: make new-format VERSION=1.5.10")
	}
	release, err := trial.Resolve(ctx, *version+*image, *runtime)
	if err != nil {
		return err
	}
	folder, err := os.MkdirTemp("", "chroma-format-")
	if err != nil {
		return fmt.Errorf("cannot create a folder for the data: %w", err)
	}
	defer os.RemoveAll(folder)
	c := candidate{version: release.Version, date: time.Now().Format(time.DateOnly)}
	if err := c.examine(ctx, release, folder); err != nil {
		return err
	}
	variable := release.Version.String()
	if *image != "" {
		variable += "=" + *runtime + ":" + *image
	}
	known := compatibility.Formats()
	failed := histories(ctx, c.table(known), variable, *count, folder)
	if failed == nil {
		c.histories = *count
	}
	fmt.Fprint(os.Stdout, c.text(known))
	return errors.Join(append(c.problems(known), failed)...)
}

// examine a release alone, and with each neighbour in both directions.
func (c *candidate) examine(ctx context.Context, release trial.Release, folder string) error {
	own, err := in(folder, func(empty string) (*trial.Data, error) { return trial.Write(ctx, release, empty) })
	if err != nil {
		return err
	}
	c.traits, err = in(folder, func(empty string) (trial.Traits, error) { return own.Probe(ctx, empty) })
	if err != nil {
		return err
	}
	if err := c.try(ctx, own, release, folder); err != nil {
		return err
	}
	for _, version := range neighbours(compatibility.Formats(), c.version) {
		other, err := trial.Resolve(ctx, version.String(), "")
		if errors.Is(err, server.ErrUnavailable) {
			fmt.Fprintf(os.Stderr, "Not tried with %s: %v\n", version.Title(), err)
			continue
		}
		if err != nil {
			return err
		}
		theirs, err := in(folder, func(empty string) (*trial.Data, error) { return trial.Write(ctx, other, empty) })
		if err != nil {
			return err
		}
		if err := errors.Join(c.try(ctx, theirs, release, folder), c.try(ctx, own, other, folder)); err != nil {
			return err
		}
	}
	return nil
}

func (c *candidate) try(ctx context.Context, data *trial.Data, to trial.Release, folder string) error {
	report, err := in(folder, func(empty string) (trial.Report, error) { return data.Open(ctx, to, empty) })
	if err != nil {
		return err
	}
	verdict := trial.Judge(report, compatibility.Steps(), compatibility.Passages())
	lines := append([]string{string(report.Opened.Result)}, report.Opened.Details...)
	fmt.Fprintf(os.Stderr, "%s -> %s: %s\n", report.From.Title(), report.To.Title(), strings.Join(lines, "\n    "))
	c.reports = append(c.reports, report)
	if c.version.Known() { // Otherwise the tables have nothing to contradict.
		c.contradictions = append(c.contradictions, verdict.Contradictions...)
	}
	return nil
}

// in a new folder below another one.
func in[T any](parent string, do func(empty string) (T, error)) (none T, _ error) {
	empty, err := os.MkdirTemp(parent, "")
	if err != nil {
		return none, fmt.Errorf("cannot create a folder for the data: %w", err)
	}
	return do(empty)
}
