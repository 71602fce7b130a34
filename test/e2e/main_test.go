//go:build e2e && linux

// Package e2e tests the packages of this project on a real cluster, with real Chroma servers. `make e2e` starts a new cluster. With
// E2E_CONTEXT, the tests use the cluster of that context, never the current context.
//
//	E2E_KEEP=1 E2E_DIR=/tmp/e2e make e2e RUN=TestUpgrade
//
// keeps the cluster, so that the next run starts in seconds. To stop the cluster, end the process in /tmp/e2e/supervisor.pid.
package e2e

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"testing"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/e2e/retry"
)

// world is the cluster that all tests share, because starting one takes longer than most tests.
var world *environment

func TestMain(m *testing.M) {
	cluster.Main()
	os.Exit(run(m))
}

func run(m *testing.M) int {
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer cancel()
	var err error
	if world, err = newEnvironment(ctx); err != nil {
		fmt.Fprintln(os.Stderr, err)
		if retry.Schedule(retry.All, err) {
			return 0
		}
		return 1
	}
	// An interrupt now ends this process. The supervisor then stops the cluster.
	cancel()
	// overlap limits the tests itself. With Go's limit, tests that wait for a lock would use up the places.
	flag.Parse()
	if err := flag.Set("test.parallel", "100"); err != nil {
		panic(err)
	}
	code := m.Run()
	defer failures.print(os.Stderr)
	if err := world.close(ctx); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}
