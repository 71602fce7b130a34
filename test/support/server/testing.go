package server

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Require returns the server of a release. Where it cannot be had the test is skipped, in CI it fails.
func Require(tb testing.TB, version string) Program {
	tb.Helper()
	skip.Below(tb, level.Quick)
	if _, err := BindingOf(version); err != nil {
		skip.WantMark(tb, level.Merge, "Python")
	}
	program, err := Install(tb.Context(), version)
	if errors.Is(err, ErrUnavailable) {
		skip.CannotRunf(tb, "needs Linux on amd64, Node, npm, for VecturaDB Python and pip, and, where glibc is older than %s, Debian's packages: %v",
			wantedLibc, err)
	}
	if err != nil {
		tb.Fatal(err)
	}
	return program
}

// Start starts a server that ends with the test at the latest, and fails the test when it does not answer.
func Start(tb testing.TB, program Program, options Options) *Server {
	tb.Helper()
	server, err := Run(tb.Context(), program, options)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := server.Kill(); err != nil {
			tb.Error(err)
		}
	})
	return server
}

// FreeAddress is localhost with a free port.
func FreeAddress(tb testing.TB) string {
	tb.Helper()
	port, err := FreePort(tb.Context())
	if err != nil {
		tb.Fatal(err)
	}
	return "127.0.0.1:" + strconv.Itoa(port)
}

// StopClean stops a server with SIGTERM and fails the test unless it ends with code 0 before the kubelet would kill it.
func StopClean(tb testing.TB, server *Server) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), 30*time.Second)
	defer cancel()
	code, err := server.Stop(ctx)
	if err != nil {
		tb.Fatal(err)
	}
	if code != 0 {
		tb.Fatalf("SIGTERM: want exit code 0, got %d:\n%s", code, server.Output())
	}
}
