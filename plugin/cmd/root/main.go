package root

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/plugin/cmd/restore"
)

// How long a command can take to end by itself after Ctrl-C or SIGTERM. A command that reads or computes does not notice them.
const (
	// lastWords is enough to close connections and to say what was interrupted.
	lastWords = 300 * time.Millisecond
	// cleanUp is for check, which tries for 5 seconds to delete its test collection.
	cleanUp = 6 * time.Second
	// removeFork is for copy, which tries for 15 seconds to remove its fork from the source, and then prints what it has done.
	removeFork = 17 * time.Second
)

// ballast is never written, so it takes no memory. The garbage collector counts it, and runs less often while the heap is small: a
// simulation creates much garbage and keeps little. A larger GOGC would instead multiply the memory for large files.
const ballast = 64 << 20

// Main runs the plugin as a process: with its arguments, streams and signals.
func Main() {
	var unused []byte
	if slices.Contains(os.Args, "lint") || slices.Contains(os.Args, "render") {
		unused = make([]byte, ballast)
	}
	if slices.Contains(os.Args, "copy") {
		if name, _ := named(os.Args[1:]); name == "copy" {
			transfer.LimitMemory()
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, func() {
		stop() // A second signal ends the process.
		time.Sleep(patience(os.Args[1:]))
		// The write blocks if nobody reads standard error.
		time.AfterFunc(lastWords, func() { os.Exit(int(exit.Error)) })
		_, _ = fmt.Fprintln(os.Stderr, "error: interrupted")
		os.Exit(int(exit.Error))
	})
	// The client logs errors that it also returns, and the warnings of the API server. Users need only the warnings.
	klog.SetLogger(logr.Discard())
	rest.SetDefaultWarningHandler(rest.NewWarningWriter(os.Stderr, rest.WarningWriterOptions{Deduplicate: true}))
	streams := genericiooptions.IOStreams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr}
	code := Execute(ctx, streams, os.Getenv, os.Args[1:])
	runtime.KeepAlive(unused)
	if code != exit.Fine {
		os.Exit(int(code))
	}
}

// patience with the command that the arguments name. With files, check writes nothing.
func patience(args []string) time.Duration {
	name, rest := named(args)
	has := func(flag string) bool {
		return slices.ContainsFunc(rest, func(arg string) bool { return strings.HasPrefix(arg, flag) })
	}
	switch {
	case name == "check" && !has("-f") && !has("--filename"):
		return cleanUp
	case name == "restore" && has("--at") && has("--into") && !has("--replace"):
		return restore.RemovalTime + lastWords
	case name == "copy":
		return removeFork
	}
	return lastWords
}

// named returns the command that the arguments name, like "upgrade check", and the other arguments.
func named(args []string) (name string, rest []string) {
	plugin := New(genericiooptions.NewTestIOStreamsDiscard(), os.Getenv, time.Now)
	found, rest, err := plugin.Find(args)
	if err != nil {
		return "", nil
	}
	return strings.TrimPrefix(found.CommandPath(), plugin.CommandPath()+" "), rest
}
