package job

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// Run a Job: create it, and print its log as progress until it has ended. The line about its creation goes to a writer.
// The document is the last line of JSON in the log of the last Pod, if any.
func Run(ctx context.Context, o *change.Options, to io.Writer, object *unstructured.Unstructured, container string) (end End, document string, err error) {
	err = o.Write(to, object, "created", "", func(dryRun bool) error { return o.Cluster.Create(ctx, object, dryRun) })
	if err != nil || o.Dry() {
		return End{}, "", err
	}
	reference := fmt.Sprintf("-n %s job/%s", object.GetNamespace(), object.GetName())
	fmt.Fprintf(o.Streams.ErrOut, "The Job goes on if you leave. To see its log later: kubectl logs %s -f\n", reference)
	f := follower{Options: o, job: object, container: container}
	if err := o.Watch(ctx, o.Timeout, "Job "+object.GetName(), f.look); err != nil {
		return End{}, "", fmt.Errorf("%w\nThe Job goes on unless it was deleted. To stop it: kubectl delete %s", err, reference)
	}
	return f.end, f.document, nil
}

// A follower prints the log of each Pod of a Job once.
type follower struct {
	*change.Options

	job       *unstructured.Unstructured
	container string
	end       End

	// pod whose log is read, how many of its lines are printed, and whether that was all.
	pod      string
	printed  int
	finished bool
	document string
	// omitsSuccess leaves out the last lines of a successful restore, which the caller prints as its result.
	omitsSuccess bool
	// lastLine that was printed.
	lastLine string
	// unread counts the failures to read a log that has ended.
	unread int
}

// look at the Job once. While a Pod runs, this follows its log for a while.
func (f *follower) look(ctx context.Context) (state string, done bool, err error) {
	now, err := read(ctx, f.Cluster, f.job, f.container)
	if err != nil {
		return "", false, err
	}
	f.end, done = now.end()
	if len(now.attempts) == 0 {
		return "waiting for the Pod of the Job" + now.startNote(ctx, f.Cluster), done, nil
	}
	last := now.attempts[len(now.attempts)-1]
	if name := last.object.GetName(); name != f.pod {
		f.pod, f.printed, f.finished, f.document, f.unread = name, 0, false, "", 0
	}
	if last.isLost() {
		return last.lostState(), done, nil
	}
	if !last.started() {
		return "waiting for Pod " + f.pod + last.startNote(ctx, f.Cluster), done, nil
	}
	if err := f.print(ctx, last, done); err != nil {
		return "", false, err
	}
	if last.ended() != nil && last.ended().ExitCode != 0 {
		return fmt.Sprintf("Pod %s has failed: %s", f.pod, last.cause()), done, nil
	}
	return "waiting for the end of the Job", done, nil
}

// print the new lines of a log. The error says to try again.
func (f *follower) print(ctx context.Context, of attempt, done bool) error {
	if f.finished {
		return nil
	}
	const logRetries = 5
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // The log on a lost node is silent, and does not end.
	defer cancel()
	err := f.copyLog(ctx, of)
	if of.ended() != nil && err != nil {
		f.unread++
	}
	switch {
	case err == nil:
		f.finished = of.ended() != nil
	case of.ended() == nil && (ctx.Err() != nil || done): // The Pod still runs, or its node is lost.
	case apierrors.IsForbidden(err), f.unread >= logRetries: // The node of the Pod can be gone.
		f.finished = true
		fmt.Fprintf(f.Streams.ErrOut, "note: cannot read the log of Pod %s: %v\n", f.pod, err)
	default:
		return fmt.Errorf("cannot read the log of Pod %s: %s", f.pod, err.Error()) // Unwrapped, so that each cause is tried again.
	}
	return nil
}

func (f *follower) copyLog(ctx context.Context, of attempt) error {
	log, err := f.Cluster.Read(ctx, cluster.Log{Pod: of.object, Container: f.container, Follow: of.ended() == nil, Tail: -1})
	if err != nil {
		return err
	}
	defer log.Close()
	isResult := false
	for number, lines := 1, bufio.NewReader(log); ; number++ {
		line, err := lines.ReadString('\n')
		switch {
		case errors.Is(err, io.EOF) && (line == "" || of.ended() == nil):
			return nil
		case err != nil && !errors.Is(err, io.EOF):
			return err //nolint:wrapcheck // The caller names the log.
		}
		if progress := report.LastProgress(line); progress != nil {
			line = status.DescribeProgress(progress)
		}
		isResult = isResult || f.omitsSuccess && finding.SaysRestored.Begins(line)
		switch text := strings.TrimSuffix(line, "\n"); {
		case strings.HasPrefix(line, "{"):
			f.document = line
		case isResult:
		case number > f.printed:
			f.printed = number
			f.lastLine = text
			fmt.Fprintln(f.Streams.ErrOut, text)
		}
	}
}

// Limits of the wait for a Job: until a Pod has started, and until its end. Zero: none.
type Limits struct{ Start, End time.Duration }

// Await the end of a Job, without its log. What it does is a part of messages.
func Await(
	ctx context.Context, o *change.Options, object *unstructured.Unstructured, container string, limits Limits, what string,
) (end End, err error) {
	began, isLate := time.Now(), false
	err = o.Watch(ctx, limits.End, what, func(ctx context.Context) (state string, done bool, err error) {
		now, err := read(ctx, o.Cluster, object, container)
		if err != nil {
			return "", false, err
		}
		end, done = now.end()
		if !done && limits.Start > 0 && !slices.ContainsFunc(now.attempts, attempt.started) {
			isLate = time.Since(began) > limits.Start
			done = isLate
		}
		if last := len(now.attempts) - 1; last >= 0 && now.attempts[last].isLost() {
			return now.attempts[last].lostState(), done, nil
		}
		return "waiting for " + what + now.startNote(ctx, o.Cluster) + now.retryNote(), done, nil
	})
	if isLate {
		return End{}, exit.Errorf(exit.TimedOut, "timed out waiting for %s, whose Pod has not started", what)
	}
	return end, err
}
